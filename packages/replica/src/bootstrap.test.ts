import type { NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { memberOf } from "./test-support/acceptor.test-support.ts";
import { type TestNode, toTargets } from "./test-support/cluster.test-support.ts";
import type { ControlBody, Frame } from "./api/frame.ts";
import { configurationKey } from "./encoding/keys.ts";
import { startScriptedReplica } from "./test-support/scripted.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`birth tests: SEED=${seed}`);

describe("bootstrapping a single-member cluster", () => {
  it("writes the cluster id, first configuration and configuration register in one batch", async () => {
    const { replica, store, clock } = await startScriptedReplica();
    store.batches.length = 0;
    const forming = replica.form();
    await clock.settle();
    const id = await forming;
    expect(store.batches).toHaveLength(1);
    expect(store.batches[0]?.registers.map(([key]) => key)).toEqual([configurationKey]);
    expect(store.batches[0]?.meta.map(([name]) => name)).toEqual(["link/0000000000000001", "identity"]);
    expect(replica.status()).toMatchObject({ cluster: id, stage: { kind: "member" }, configuration: { epoch: 1 } });
    await replica.close();
  });

  it("succeeds only once if it is requested twice concurrently", async () => {
    const { replica, clock } = await startScriptedReplica();
    const [first, second] = [replica.form(), replica.form().catch((error: unknown) => error)];
    await clock.settle();
    const id = await first;
    expect(await second).toMatchObject({ reason: "STORE_MISMATCH", outcome: "not-applied" });
    const again = replica.form().catch((error: unknown) => error);
    await clock.settle();
    expect(await again).toMatchObject({ reason: "STORE_MISMATCH" });
    expect(replica.status().cluster).toBe(id);
    await replica.close();
  });
});

describe("a store's reservation for a cluster bootstrap", () => {
  const former = memberOf("former");
  const buildReserveRequest = (change: Partial<ControlBody & { readonly kind: "reserve" }> = {}): ControlBody => ({
    kind: "reserve",
    token: "token",
    list: ["former=x", "self=y"],
    former: former.store,
    ...change,
  });
  const anyone: Partial<Frame> = { cluster: "", to: "", epoch: 0, configuration: "" };
  const noConfiguration = { configuration: { epoch: 0, id: "" } } as never;

  async function startReservedNode() {
    const scripted = await startScriptedReplica();
    const responses = scripted.request(former, noConfiguration, buildReserveRequest(), anyone);
    await scripted.clock.settle();
    expect(responses).toEqual([{ kind: "reserved" }]);
    return scripted;
  }

  it("is acknowledged only after it is durable", async () => {
    const { request, clock, store, replica } = await startScriptedReplica();
    const release = store.block("write");
    const responses = request(former, noConfiguration, buildReserveRequest(), anyone);
    await clock.settle();
    expect(responses).toEqual([]);
    release();
    await clock.settle();
    expect(responses).toEqual([{ kind: "reserved" }]);
    await replica.close();
  });

  it("prevents the store from forming a cluster itself", async () => {
    const { replica, clock } = await startReservedNode();
    const refused = replica.form().catch((error: unknown) => error);
    await clock.settle();
    expect(await refused).toMatchObject({ reason: "STORE_MISMATCH", outcome: "not-applied" });
    expect(replica.status().stage).toEqual({ kind: "blank" });
    await replica.close();
  });

  it("can be repeated by the same bootstrapping node", async () => {
    const { request, clock, replica } = await startReservedNode();
    const responses = request(former, noConfiguration, buildReserveRequest(), anyone);
    await clock.settle();
    expect(responses).toEqual([{ kind: "reserved" }]);
    await replica.close();
  });

  it.each([
    ["token", buildReserveRequest({ token: "other" })],
    ["list", buildReserveRequest({ list: ["former=x", "self=y", "third=z"] })],
    ["former", buildReserveRequest({ former: "store-other" as StoreId })],
  ])("is replaced by a request that differs only in its %s", async (_, body) => {
    const { request, clock, replica } = await startReservedNode();
    const responses = request(former, noConfiguration, body, anyone);
    await clock.settle();
    expect(responses).toEqual([{ kind: "reserved" }]);
    await replica.close();
  });

  it("rejects another founder with another token", async () => {
    const { request, clock, replica } = await startReservedNode();
    const body = buildReserveRequest({ token: "other", former: "store-other" as StoreId });
    const responses = request(former, noConfiguration, body, anyone);
    await clock.settle();
    expect(responses).toMatchObject([{ kind: "refused", why: "reserved" }]);
    await replica.close();
  });
});

describe("bootstrapping from an initial member list", () => {
  let cluster: VirtualCluster;
  beforeEach(async () => {
    cluster = await startVirtualCluster([], seed);
  });
  afterEach(() => cluster.close());

  const initialCluster = (names: readonly string[], token = "token") => ({
    members: toTargets(names.map((name) => ({ node: name as NodeId, address: `memory://${name}` }))),
    token,
  });
  const names = ["a", "b", "c"];
  const startThreeNodes = async (): Promise<readonly [TestNode, TestNode, TestNode]> => [
    await cluster.add("a"),
    await cluster.add("b"),
    await cluster.add("c"),
  ];
  const notAppliedError = (reason: string) => ({ reason, outcome: "not-applied" });
  /** Cuts the network as soon as the founder has written the first configuration. */
  const interruptFounder = (founder: TestNode) =>
    cluster.network.filter(() => (stageOf(founder) === "forming" ? "drop" : "deliver"));
  const stageOf = ({ replica }: TestNode) => replica.status().stage.kind;

  it("creates one cluster of all listed nodes", async () => {
    const [a, b, c] = await startThreeNodes();
    const id = await a.replica.formWith(initialCluster(names));
    for (const node of [a, b, c]) {
      expect(node.replica.status()).toMatchObject({
        cluster: id,
        stage: { kind: "member" },
        configuration: { epoch: 3 },
      });
    }
    await cluster.put(b, "k", "v");
    expect(await cluster.get(c, "k")).toBe("v");
  });

  it("keeps a change that the other members made right after the commit", async () => {
    const [a, b, c] = await startThreeNodes();
    void a.replica.formWith(initialCluster(names)).catch(() => undefined);
    await cluster.until("b has the initial members", () => b.replica.status().configuration?.epoch === 3);
    const target = toTargets([a, b, c, await cluster.add("d")]);
    const request = { target, replace: [], expectedEpoch: undefined, dryRun: false, allowDegraded: true };
    await b.replica.reconfigure(request, () => {}, cluster.now() + 30_000);
    await cluster.until("a is a member", () => stageOf(a) === "member");
    await cluster.put(a, "k", "v");
    expect(a.replica.status().configuration).toMatchObject({ epoch: 5, members: { length: 4 } });
  });

  it("waits for nodes that start later", async () => {
    const a = await cluster.add("a");
    const forming = a.replica.formWith(initialCluster(names));
    await cluster.add("b");
    await cluster.until("a misses c", () => /c does not respond/.test(a.replica.status().bootstrapProblem ?? ""));
    expect(stageOf(a)).toBe("blank");
    await cluster.add("c");
    await forming;
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 3 });
  });

  it("serves no clients until it commits, and resumes after the bootstrapping node restarts", async () => {
    const [a, b, c] = await startThreeNodes();
    interruptFounder(a);
    const first = a.replica.formWith(initialCluster(names)).catch((error: unknown) => error);
    await cluster.until("the bootstrapping node wrote the first configuration", () => stageOf(a) === "forming");
    await expect(cluster.put(a, "k", "early")).rejects.toMatchObject(notAppliedError("NOT_READY"));
    a.crash();
    expect(await first).toMatchObject({ reason: "NOT_READY" });
    await a.restart();
    expect(stageOf(a)).toBe("forming");
    await expect(cluster.put(a, "k", "early")).rejects.toMatchObject(notAppliedError("NOT_READY"));
    cluster.network.filter(undefined);
    await cluster.until("all are members", () => [a, b, c].every((node) => stageOf(node) === "member"));
    await cluster.put(a, "k", "v");
    expect(await cluster.get(b, "k")).toBe("v");
    a.crash();
    await a.restart();
    expect(stageOf(a)).toBe("member");
  });

  it("can be repeated after a restart, with a corrected list and token", async () => {
    const [a] = await startThreeNodes();
    interruptFounder(a);
    void a.replica.formWith(initialCluster(names)).catch(() => undefined);
    await cluster.until("the bootstrapping node wrote the first configuration", () => stageOf(a) === "forming");
    a.crash();
    await a.restart();
    const again = a.replica.formWith(initialCluster(["a", "b"], "other"));
    cluster.network.filter(undefined);
    await again;
    expect(a.replica.status()).toMatchObject({ stage: { kind: "member" }, configuration: { members: { length: 2 } } });
  });

  it("fails if a node is reserved for another bootstrap", async () => {
    const [a] = await startThreeNodes();
    interruptFounder(a);
    void a.replica.formWith(initialCluster(["a", "b"], "other")).catch(() => undefined);
    await cluster.until("b is reserved", () => stageOf(a) === "forming");
    a.crash();
    cluster.network.filter(undefined);
    const other = cluster.node("c").replica.formWith(initialCluster(["c", "b"]));
    await expect(other).rejects.toMatchObject({
      ...notAppliedError("STORE_MISMATCH"),
      message: expect.stringContaining("b at"),
    });
    expect(stageOf(cluster.node("c"))).toBe("blank");
  });

  it("fails if a node already belongs to a cluster", async () => {
    const [a, b] = await startThreeNodes();
    await b.replica.form();
    await expect(a.replica.formWith(initialCluster(["a", "b"]))).rejects.toMatchObject(
      notAppliedError("STORE_MISMATCH"),
    );
    expect(stageOf(a)).toBe("blank");
  });

  it("never resets an existing cluster to its initial members", async () => {
    const [a, b] = await startThreeNodes();
    await a.replica.formWith(initialCluster(["a", "b"]));
    const request = { target: toTargets([a]), replace: [], expectedEpoch: undefined, dryRun: false };
    await a.replica.reconfigure(request, () => {}, cluster.now() + 5_000);
    await expect(a.replica.formWith(initialCluster(["a", "b"]))).rejects.toMatchObject(
      notAppliedError("STORE_MISMATCH"),
    );
    await cluster.until("b was removed", () => stageOf(b) === "retired");
    expect(a.replica.status().configuration).toMatchObject({ members: [{ node: "a" }] });
  });

  it.each([
    ["omits the bootstrapping node", initialCluster(["b", "c"])],
    ["contains a node twice", initialCluster(["a", "b", "b"])],
  ])("rejects a list that %s, without changing the store", async (_, initial) => {
    const [a] = await startThreeNodes();
    await expect(a.replica.formWith(initial)).rejects.toMatchObject(notAppliedError("INVALID_ARGUMENT"));
    expect(stageOf(a)).toBe("blank");
  });
});
