import type { NodeId, Target } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import type { RequestContext } from "../assembly/services.ts";
import type { StreamOperation } from "../api/operation.ts";
import { Cluster, listMembers } from "../api/operations/cluster.ts";
import { rankOf } from "../store/leases/lease.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import { checkFullyHealthy } from "./health/checks.ts";
import { checkReady } from "./health/readiness.ts";
import { buildNodeStatus } from "./status.ts";

const deadlineOf = ({ clock }: RequestContext): number => clock.now() + 5_000;
const listMembersAt = (node: RequestContext) => listMembers.run(node, undefined, undefined as never);

/** Calls a membership RPC, and resolves with the phases that it streamed. */
async function call(node: RequestContext, rpc: keyof typeof Cluster, request: object): Promise<readonly string[]> {
  const phases: string[] = [];
  const stream = { timeoutMs: 60_000, unsent: 0, write: ({ phase }: { phase: string }) => void phases.push(phase) };
  await (Cluster[rpc] as StreamOperation<object, never, never>).serve(node, request, stream as never);
  return phases;
}

async function startClusterWithWitness(): Promise<VirtualCluster> {
  const cluster = await VirtualCluster.of(["a", "b"]);
  await cluster.start("w");
  const target = ["a", "b", "w"].map(
    (name): Target => ({ node: name as NodeId, address: name, role: name === "w" ? "witness" : "voter" }),
  );
  await cluster.reconfigure("a", ["a", "b", "w"], { target });
  return cluster;
}

/** Isolates b, and resolves when a has failed over. */
async function suspendB(cluster: VirtualCluster): Promise<void> {
  for (const other of ["a", "w"]) cluster.network.cut("b", other);
  await cluster.waitUntil(() => buildNodeStatus(cluster.node("a")).degraded);
}

describe("a cluster with a witness", () => {
  it("assigns lease expiry and alarms only to voters", async () => {
    const cluster = await startClusterWithWitness();
    const registers = Array.from({ length: 32 }, (_, index) => `time/lease/${index}`);
    const ranksOf = (name: string) => new Set(registers.map((register) => rankOf(cluster.node(name), register)));
    expect(["a", "b", "w"].map(ranksOf)).toEqual([new Set([0, 1]), new Set([0, 1]), new Set([undefined])]);
    await suspendB(cluster);
    expect(ranksOf("a")).toEqual(new Set([0]));
    cluster.network.heal();
    await cluster.waitUntil(() => buildNodeStatus(cluster.node("b")).role === "suspended");
    expect(ranksOf("b")).toEqual(new Set([undefined]));
  });

  it("is ready but not healthy while a voter is suspended", async () => {
    const cluster = await startClusterWithWitness();
    const a = cluster.node("a");
    expect(buildNodeStatus(a)).toMatchObject({ role: "voter", members: 3, failuresTolerated: 1, degraded: false });
    expect(buildNodeStatus(cluster.node("w"))).toMatchObject({ role: "witness", failuresTolerated: 1 });
    await suspendB(cluster);
    expect(await listMembersAt(a)).toMatchObject({
      members: [{ role: "voter" }, { role: "suspended" }, { role: "witness" }],
      failuresTolerated: 0,
    });
    await checkReady(a, deadlineOf(a));
    await expect(checkFullyHealthy(a, deadlineOf(a))).rejects.toThrow("degraded: b is suspended");
    cluster.network.heal();
    await cluster.waitUntil(() =>
      checkFullyHealthy(a, deadlineOf(a)).then(
        () => true,
        () => false,
      ),
    );
    expect(buildNodeStatus(a)).toMatchObject({ failuresTolerated: 1, degraded: false });
  });

  it("reports that it tolerates no failure while the witness is down", async () => {
    const cluster = await startClusterWithWitness();
    await cluster.stop("w");
    await cluster.waitUntil(() => buildNodeStatus(cluster.node("a")).failuresTolerated === 0);
    expect(buildNodeStatus(cluster.node("a")).degraded).toBe(false);
  });
});

describe("a membership request with a role or zone", () => {
  const requestedMember = (name: string, fields: object = {}) => ({
    name,
    peerUrl: `http://${name}:1`,
    role: "",
    zone: "",
    ...fields,
  });
  const witness = { role: "witness" };

  it.each([
    ["Reconfigure", { members: [requestedMember("a"), requestedMember("x", witness)] }, "use MemberChange"],
    ["Reconfigure", { members: [requestedMember("a", { zone: "z" })] }, "start the node with --zone"],
    ["MemberChange", { add: requestedMember("x", { zone: "z" }) }, "start the node with --zone"],
    ["MemberChange", { add: requestedMember("x", { role: "learner" }) }, 'must be "voter" or "witness", got "learner"'],
    ["MemberChange", { add: requestedMember("x", witness) }, "at most one witness"],
    ["MemberChange", { add: requestedMember("x") }, "at most two voters"],
    ["MemberChange", { replace: { oldName: "a", member: requestedMember("x", witness) } }, "at most one witness"],
    ["MemberChange", { set: { members: [requestedMember("w", witness)] } }, "at least one voter"],
    [
      "MemberChange",
      { set: { members: [requestedMember("a"), requestedMember("w", { role: "voter" })] } },
      "needs a new store",
    ],
    ["MemberChange", {}, "one of `add`, `replace` and `set` is required"],
  ] as const)("%s %j is rejected before anything changes", async (rpc, request, message) => {
    const a = (await startClusterWithWitness()).node("a");
    const { epoch } = buildNodeStatus(a);
    const rejection = { reason: "INVALID_ARGUMENT", message: expect.stringContaining(message) };
    await expect(call(a, rpc, request)).rejects.toMatchObject(rejection);
    expect(buildNodeStatus(a).epoch).toBe(epoch);
  });
});

describe("a standby", () => {
  it("is listed separately from the members, and MemberRemove unregisters it without a new epoch", async () => {
    const cluster = await VirtualCluster.of(["a", "b", "c"], {
      optionsOf: (name) => (name === "a" ? { zone: "z1" } : {}),
    });
    const [a, b] = [cluster.node("a"), cluster.node("b")];
    await cluster.waitUntil(() => b.role.current === "voter");
    const { epoch, storeId } = buildNodeStatus(a);
    await a.directory.register({ name: "a", url: "a", store: storeId, zone: "z1" }, deadlineOf(a));
    await a.directory.register({ name: "s", url: "http://s:1", store: "store-s", zone: "z2" }, deadlineOf(a));
    const stale = { name: "s", options: { expectedEpoch: epoch + 1 } };
    await expect(call(b, "MemberRemove", stale)).rejects.toMatchObject({ reason: "EPOCH_MISMATCH" });
    expect(await call(b, "MemberRemove", { name: "s", options: { dryRun: true } })).toEqual(["DONE"]);
    expect(await listMembersAt(b)).toMatchObject({
      members: [{ name: "a", zone: "z1" }, { name: "b" }, { name: "c" }],
      standbys: [{ name: "s", role: "standby", zone: "z2" }],
    });
    expect(await call(b, "MemberRemove", { name: "s" })).toEqual(["DONE"]);
    expect(await listMembersAt(b)).toMatchObject({ epoch, standbys: [] });
    await expect(call(b, "MemberRemove", { name: "s" })).rejects.toMatchObject({ reason: "MEMBER_NOT_FOUND" });
  });
});
