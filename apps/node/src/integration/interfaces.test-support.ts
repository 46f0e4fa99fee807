import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { createRoutes } from "../http/server.ts";
import { createIdleMetrics } from "../telemetry/metrics.test-support.ts";
import { MemoryReplica, type NodeChanges, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import type { Certificates } from "../net/tls/certificates.ts";
import { hashOf } from "@quorate/services/store/auth/caller";
import { type UsersChange, changeUsers, operator } from "@quorate/services/store/auth/change";
import { accessRegister, decodeUsers } from "@quorate/services/store/auth/content";
import { updateUsers } from "@quorate/services/store/auth/update-users";
import type { Grant } from "@quorate/services/store/auth/rights";
import { startGrpcServer } from "../grpc/server.test-support.ts";

/** Returns the token of a user that {@link startTestServers} created. */
export const tokenOf = (user: string): string => `token-of-${user}`;

/**
 * Starts the gRPC and HTTP servers of one node with an in-memory replica, with a user and a role for each list of
 * grants.
 */
export async function startTestServers(
  users: Readonly<Record<string, readonly Grant[]>>,
  changes: NodeChanges = {},
  certificates?: Certificates,
) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, changes);
  const applyUsersChange = (usersChange: UsersChange): Promise<void> =>
    updateUsers(node, usersChange, operator, node.clock.now() + hangMs);
  const root: Grant = { right: "admin", on: "", isPrefix: true };
  for (const [user, grants] of Object.entries({ root: [root], ...users })) {
    await applyUsersChange({ kind: "addUser", user, id: `id-of-${user}` });
    await applyUsersChange({
      kind: "addToken",
      user,
      token: { id: `${user}-1`, hash: hashOf(tokenOf(user)), createdMs: 0 },
    });
    await applyUsersChange({ kind: "addRole", role: user });
    for (const grant of grants) await applyUsersChange({ kind: "grant", role: user, grant });
    await applyUsersChange({ kind: "giveRole", user, role: user });
  }
  const before = decodeUsers(replica.registers.get(accessRegister)?.payload);
  const enabled = changeUsers(before, { kind: "enable" }, { user: "id-of-root", token: hashOf(tokenOf("root")) });
  const enableAuth = async (): Promise<void> => {
    const payload = Buffer.from(JSON.stringify(enabled));
    await replica.write(accessRegister, payload);
    await node.access.ask(node.clock.now() + hangMs);
  };
  const { limiter, port } = await startGrpcServer(node, certificates);
  const metrics = createIdleMetrics({ status: () => replica.status() });
  const http = createRoutes(node, { metrics, draining: () => false, pageFolder: "/there/is/no/page", limiter });
  onTestFinished(async () => {
    node.stop();
    const closed = http.close();
    http.server.closeAllConnections();
    await closed;
  });
  return { replica, node, http, port, url: `http://127.0.0.1:${port}`, change: applyUsersChange, enable: enableAuth };
}
