import { afterEach, describe, expect, it } from "vitest";
import { reconfigure, seededRandom } from "./test-support/cluster.test-support.ts";
import type { Change } from "./api/change.ts";
import { OperationError } from "./api/error.ts";
import { withOneWayLatency } from "./test-support/latency.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`replica tests: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

const increment: Change<number> = (current) => {
  const next = (current === undefined ? 0 : new DataView(current.payload.buffer).getUint32(0)) + 1;
  const payload = new Uint8Array(4);
  new DataView(payload.buffer).setUint32(0, next);
  return { kind: "write", payload, output: next };
};

describe("a replicated register", () => {
  it("returns the latest write on every node, whichever node wrote it", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    await cluster.put(cluster.node("a"), "k", "one");
    for (const name of ["a", "b", "c"]) expect(await cluster.get(cluster.node(name), "k")).toBe("one");
    await cluster.put(cluster.node("b"), "k", "two");
    for (const name of ["c", "a", "b"]) expect(await cluster.get(cluster.node(name), "k")).toBe("two");
  });

  it("applies every increment exactly once when all nodes increment concurrently", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const perNode = 50;
    await Promise.all(
      cluster.nodes.flatMap((node) =>
        Array.from({ length: perNode }, () => node.replica.change("counter", increment, cluster.now() + 20_000)),
      ),
    );
    const { output } = await cluster.node("a").replica.change("counter", increment, cluster.now() + 5_000);
    expect(output).toBe(3 * perNode + 1);
  });

  it("is unaffected if the caller modifies the payload after writing it", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const { replica } = cluster.node("a");
    const payload = Uint8Array.of(1, 2, 3);
    await replica.change("k", () => ({ kind: "write", payload, output: undefined }), cluster.now() + 5_000);
    payload.fill(9);
    // The first change gets the content that the last round left in memory, the second the stored one.
    const seen = await replica.change(
      "k",
      (current) => ({ kind: "keep", output: [...(current?.payload ?? [])] }),
      cluster.now() + 5_000,
    );
    expect(seen.output).toEqual([1, 2, 3]);
    expect((await replica.read("k", cluster.now() + 5_000))?.payload).toEqual(Uint8Array.of(1, 2, 3));
  });

  it("batches 500 queued changes into fewer than ten rounds", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const ballots = new Set<number>();
    cluster.network.filter(({ messages }) => {
      for (const { body } of messages) if (body.kind === "accept") ballots.add(body.ballot.counter);
      return "deliver";
    });
    const node = cluster.node("a");
    const changes = Array.from({ length: 500 }, () =>
      node.replica.change("counter", increment, cluster.now() + 20_000),
    );
    expect((await Promise.all(changes)).at(-1)?.output).toBe(500);
    expect(ballots.size).toBeLessThan(10);
  });

  it("reads a missing key as absent without creating a register", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    await cluster.put(cluster.node("a"), "there", "x");
    const before = cluster.nodes.map(({ replica }) => replica.status().registers);
    for (let index = 0; index < 20; index++)
      expect(await cluster.get(cluster.node("b"), `missing-${index}`)).toBeUndefined();
    expect(cluster.nodes.map(({ replica }) => replica.status().registers)).toEqual(before);
  });

  it("serves with a minority down, and fails with NO_QUORUM or OUTCOME_UNKNOWN with a majority down", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    await cluster.put(cluster.node("a"), "k", "one");
    cluster.node("c").crash();
    await cluster.put(cluster.node("a"), "k", "two");
    cluster.node("b").crash();
    const failed = await cluster
      .node("a")
      .replica.change("k", () => ({ kind: "delete", output: undefined }), cluster.now() + 500)
      .catch((error: unknown) => error);
    expect(failed).toBeInstanceOf(OperationError);
    expect(failed).toMatchObject({ outcome: "unknown", reason: "OUTCOME_UNKNOWN" });
    const unsent = await cluster
      .node("a")
      .replica.change("other", increment, cluster.now() + 500)
      .catch((error: unknown) => error);
    expect(unsent).toMatchObject({ outcome: "not-applied", reason: "NO_QUORUM" });
  });

  it("keeps acknowledged writes across a restart of every node", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    for (let index = 0; index < 30; index++) await cluster.put(cluster.node("a"), `k${index}`, `v${index}`);
    for (const node of cluster.nodes) node.crash();
    for (const node of cluster.nodes) await node.restart();
    for (let index = 0; index < 30; index++)
      expect(await cluster.get(cluster.node("b"), `k${index}`)).toBe(`v${index}`);
  });
});

describe("membership changes", () => {
  it("loses no write while the cluster grows, shrinks and replaces every node", async () => {
    // Without latency, virtual time would stand still while any writer is busy, and no backoff would end.
    cluster = await startVirtualCluster(["a", "b", "c"], seed, {
      transport: (transport, clock) => withOneWayLatency(transport, clock, "", () => 0.1),
    });
    const random = seededRandom(seed);
    let writing = true;
    let acknowledged = 0;
    const runWriter = async () => {
      while (writing) {
        const serving = cluster.nodes.filter(({ replica }) => replica.status().stage.kind === "member");
        const node = serving[random.uint32() % serving.length];
        if (node === undefined) continue;
        const result = await node.replica
          .change("counter", increment, cluster.now() + 10_000)
          .catch((error: unknown) => error);
        if (result instanceof OperationError) expect(result.outcome).toBe("not-applied");
        else acknowledged++;
      }
    };
    const writers = [runWriter(), runWriter(), runWriter()];
    for (let index = 0; index < 250; index++) await cluster.put(cluster.node("a"), `k${index}`, `v${index}`);
    const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
    const [d, e, f] = [await cluster.add("d"), await cluster.add("e"), await cluster.add("f")];
    await reconfigure(a, [a, b, c, d, e]);
    await reconfigure(b, [a, d, e]);
    await reconfigure(e, [d, e, f]);
    writing = false;
    await Promise.all(writers);
    for (const node of [a, b, c]) node.crash();
    for (let index = 0; index < 250; index++) expect(await cluster.get(f, `k${index}`)).toBe(`v${index}`);
    const { output } = await d.replica.change("counter", increment, cluster.now() + 5_000);
    expect(output).toBe(acknowledged + 1);
    expect(acknowledged).toBeGreaterThan(100);
  });

  it("retires a removed node, which then rejects reads with NOT_A_MEMBER", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
    await reconfigure(a, [a, b]);
    await cluster.until("c is retired", () => c.replica.status().stage.kind === "retired");
    expect(c.events).toContainEqual({ kind: "retired", reason: "removed" });
    await expect(cluster.get(c, "k")).rejects.toMatchObject({ reason: "NOT_A_MEMBER", outcome: "not-applied" });
  });

  it("retires a node that removes itself before its reconfigure call resolves", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
    await reconfigure(c, [a, b]);
    const members = [{ node: "a" }, { node: "b" }];
    expect(c.replica.status()).toMatchObject({ configuration: { members }, stage: { kind: "retired" } });
  });
});
