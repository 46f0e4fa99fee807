import { existsSync } from "node:fs";
import { services } from "@quorate/protos/contract";
import { expect, it } from "vitest";
import { allRoutes } from "../../apps/node/src/http/routes/all.ts";
import { cases, casesByUser } from "./cases.ts";
import { drivers, whyUnsupported } from "./suite.ts";

/** The endpoints that have no conformance case, by the file that tests them instead. */
const testedElsewhere: Readonly<Record<string, readonly string[]>> = {
  // These endpoints change the membership of the cluster that all cases share.
  "test/cluster/resize.e2e.test.ts": [
    "Cluster/MemberAdd",
    "Cluster/MemberRemove",
    "Cluster/MemberReplace",
    "Cluster/Reconfigure",
    "Cluster/ReconfigurationStatus",
    "Cluster/Abort",
  ],
  "apps/node/src/integration/autopilot.io.test.ts": [
    "Autopilot/Status",
    "Autopilot/Set",
    "Autopilot/Pause",
    "Autopilot/Resume",
    "Autopilot/Disable",
    "GET /v1/autopilot",
  ],
  // These endpoints need background work that has failed or is still pending.
  "apps/node/src/integration/failures.io.test.ts": [
    "Machine/Pending",
    "Failure/List",
    "Failure/Retry",
    "Failure/Discard",
    "GET /v1/machines/:machine/:id/pending",
    "GET /v1/failures",
    "POST /v1/failures/:failureId/retry",
    "DELETE /v1/failures/:failureId",
  ],
  "test/cluster/deploy.e2e.test.ts": [
    "Deployment/Deploy",
    "Deployment/Rollback",
    "Deployment/Fetch",
    "PUT /v1/deployment",
    "POST /v1/deployment/rollback",
  ],
  "apps/node/src/integration/instances.io.test.ts": [
    "Instance/Describe",
    "Instance/History",
    "Instance/List",
    "Instance/RetryEffect",
    "Instance/CancelEffect",
    "Instance/Pause",
    "Instance/Resume",
    "Instance/ReplaceState",
    "GET /v1/instances",
    "GET /v1/instances/:machine/:id",
    "GET /v1/instances/:machine/:id/history",
    "POST /v1/instances/:machine/:id/retry-effect",
    "POST /v1/instances/:machine/:id/cancel-effect",
    "POST /v1/instances/:machine/:id/pause",
    "POST /v1/instances/:machine/:id/resume",
    "POST /v1/instances/:machine/:id/replace-state",
  ],
  "test/cluster/reload.e2e.test.ts": [
    "Deployment/Status",
    "Deployment/Stage",
    "Deployment/Activate",
    "Deployment/Discard",
    "GET /v1/deployment",
  ],
  "apps/node/src/integration/delete-prefix.io.test.ts": ["KV/DeletePrefix", "DELETE /v1/kv"],
  "apps/node/src/cli/commands/transfer/transfer.io.test.ts": ["KV/Import"],
  "apps/node/src/integration/results.io.test.ts": ["GET /v1/machines/:machine/:id/wait"],
  "test/cluster/witness/operations.e2e.test.ts": ["Cluster/MemberChange"],
  "test/released/upgrade.e2e.test.ts": ["Cluster/Upgrade"],
  "test/cluster/cluster-identity.e2e.test.ts": ["Cluster/MemberWatch"],
  "apps/node/src/http/routes/whoami.io.test.ts": ["GET /v1/whoami"],
  "test/browser/console-shop.e2e.test.ts": ["GET /v1/backlog"],
  "apps/node/src/integration/effects.io.test.ts": [
    "Effect/Poll",
    "Effect/Complete",
    "Effect/Fail",
    "POST /v1/effects/:machine/poll",
    "POST /v1/effects/:machine/complete",
    "POST /v1/effects/:machine/fail",
  ],
  // These endpoints stream their responses.
  "test/cluster/watches.e2e.test.ts": ["Watch/Watch"],
  "apps/node/src/http/routes/watch.io.test.ts": ["GET /v1/watch"],
  "apps/node/src/embedded/backup.io.test.ts": ["Maintenance/SaveBackup"],
  "apps/node/src/grpc/backup.io.test.ts": ["Maintenance/Backup", "Maintenance/PutState"],
  // These endpoints administer or describe a node and do not touch keys.
  "test/cluster/access.e2e.test.ts": ["Auth/Change", "Auth/List", "Auth/Status", "Auth/WhoAmI"],
  "apps/node/src/integration/permission-table.io.test.ts": [
    "Maintenance/Status",
    "Maintenance/Examine",
    "Maintenance/Inspect",
    "GET /v1/openapi.json",
  ],
  "apps/node/src/http/server.io.test.ts": [
    "GET /livez",
    "GET /readyz",
    "GET /healthz",
    "GET /metrics",
    "GET /v1/status",
  ],
  "apps/node/src/http/routes/registers.io.test.ts": ["GET /v1/registers"],
};

const allCases = [cases, casesByUser].flatMap((groups) => Object.values(groups).flat());
const shortEndpointName = (endpoint: string): string => endpoint.replace("/quorate.v1.", "");

/** Declares the tests that check that the conformance suite covers every endpoint. */
export function declareCoverageTests(): void {
  it("every RPC and REST route has a conformance case or a named test file", () => {
    // Peer and Standby are internal, and Session carries the operations of the client driver.
    const { Peer: _peer, Standby: _standby, Session: _session, ...clientServices } = services;
    const rpcs = Object.values(clientServices).flatMap((service) =>
      Object.values<{ path: string }>({ ...service }).map(({ path }) => path),
    );
    const routes = allRoutes({} as never).map(({ method, path }) => `${method} ${path}`);
    const called = drivers.flatMap((driver) =>
      allCases
        .filter((one) => whyUnsupported(driver, one) === undefined)
        .flatMap(({ requests }) => requests.map((request) => driver.prepare(request)))
        .flatMap((call) => (typeof call === "string" ? [] : (call.endpoints ?? []))),
    );
    const covered = [...new Set(called.map(shortEndpointName)), ...Object.values(testedElsewhere).flat()];
    expect(covered.toSorted()).toEqual([...rpcs, ...routes].map(shortEndpointName).toSorted());
    expect(
      Object.keys(testedElsewhere).filter((file) => !existsSync(new URL(`../../${file}`, import.meta.url))),
    ).toEqual([]);
  });

  it("the conformance cases that each interface cannot express are listed", async () => {
    const lines = drivers.flatMap((driver) =>
      [...Map.groupBy(allCases, (one) => whyUnsupported(driver, one))].map(
        ([why, { length }]) => `${driver.name}: ${length} ${why === undefined ? "supported" : `unsupported: ${why}`}\n`,
      ),
    );
    await expect(lines.join("")).toMatchFileSnapshot("./supported.txt");
  });
}
