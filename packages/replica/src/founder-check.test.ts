import { expect, it, onTestFinished } from "vitest";
import { createMemoryDisk, createMemoryStore } from "./memory/index.ts";
import { restoreCluster } from "./restore/restore.ts";
import { type TestNode, reconfigure, seededRandom, toTargets } from "./test-support/cluster.test-support.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

const foundingWaitMs = 1_000;

/** A cluster of three that has lost n1. */
async function loseFounder() {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1);
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = [cluster.node("n1"), cluster.node("n2"), cluster.node("n3")];
  const { cluster: id = "", store } = n1.replica.status();
  n1.crash();
  const startBlank = (name = "n1") => cluster.start(name, { address: n1.address, foundingWaitMs });
  const startRestored = async (origin: string | undefined): Promise<TestNode> => {
    const node = await startBlank();
    node.crash();
    node.disk = createMemoryDisk();
    const target = { ...node, store: createMemoryStore(node.disk), random: seededRandom(99) };
    const source = { firstEpoch: async () => 5_000, origin: () => (origin ? { cluster: origin } : undefined) };
    await restoreCluster({ ...target, ...source }, (async function* () {})());
    await node.restart();
    return node;
  };
  const expectServing = async (node: TestNode): Promise<void> => {
    await cluster.pause(5_000);
    await cluster.put(node, "k", "v");
    expect(failuresOf(node)).toEqual([]);
  };
  return { cluster, id, store, n2, n3, startBlank, startRestored, expectServing };
}

function failuresOf({ events }: TestNode): readonly Error[] {
  return events.flatMap((event) => (event.kind === "fatal" ? [event.error] : []));
}

it.each(["form", "formWith", "tryBootstrap"] as const)(
  "%s creates no cluster while a single member of another one calls",
  async (method) => {
    const { id, store, n2, n3, startBlank } = await loseFounder();
    n3.crash();
    const blank = await startBlank();
    const metadata = { claimedBy: id, store, member: "n1", others: `${n2.address},${n3.address}`, hasFormed: "false" };
    await expect(blank.replica[method]?.({ members: toTargets([blank]), token: "" })).rejects.toMatchObject({
      reason: "STORE_MISMATCH",
      metadata,
    });
    expect(blank.replica.status().stage.kind).toBe("blank");
    await n3.restart();
    await reconfigure(n2, [blank, n2, n3], [blank.node]);
  },
);

it("a second cluster stops when a member of the first returns, and does not open again", async () => {
  const { cluster, n2, n3, startBlank } = await loseFounder();
  for (const node of [n2, n3]) node.crash();
  const second = await startBlank();
  await second.replica.form();
  await cluster.put(second, "k", "v");
  await n2.restart();
  await cluster.until("the second cluster stops", () => failuresOf(second).length > 0, 2_000);
  await expect(cluster.get(second, "k")).rejects.toMatchObject({ reason: "NOT_READY" });
  for (const node of [second, n2]) node.crash();
  await expect(second.restart()).rejects.toMatchObject({ reason: "STORE_MISMATCH", metadata: { hasFormed: "true" } });
});

it("a cluster that reuses the address under another name is not stopped", async () => {
  const { n2, n3, startBlank, expectServing } = await loseFounder();
  for (const node of [n2, n3]) node.crash();
  const other = await startBlank("other");
  await other.replica.form();
  await Promise.all([n2.restart(), n3.restart()]);
  await expectServing(other);
});

it("a cluster with the same node name at another URL is not stopped by calls that reach it", async () => {
  const { cluster, n2, n3, expectServing } = await loseFounder();
  for (const node of [n2, n3]) node.crash();
  const namesake = await cluster.start("n1", { address: "memory://elsewhere" });
  await namesake.replica.form();
  namesake.crash();
  await namesake.restart("memory://n1");
  await Promise.all([n2.restart(), n3.restart()]);
  await expectServing(namesake);
});

it("a cluster that has had other members is not stopped by a stray one", async () => {
  const { cluster, n2, n3, startBlank, expectServing } = await loseFounder();
  for (const node of [n2, n3]) node.crash();
  const again = await startBlank();
  await again.replica.form();
  await reconfigure(again, [again, await cluster.start("n4")]);
  await reconfigure(again, [again]);
  await n3.restart();
  await expectServing(again);
});

it.each([true, false])(
  "a restored cluster is not stopped by the one that it replaces (origin recorded: %s)",
  async (isRecorded) => {
    const { id, startRestored, expectServing } = await loseFounder();
    await expectServing(await startRestored(isRecorded ? id : undefined));
  },
);

it("a cluster that is restored from other data is stopped by a single member", async () => {
  const { cluster, n3, startRestored } = await loseFounder();
  n3.crash();
  const restored = await startRestored("an earlier cluster");
  await cluster.until("the restored cluster stops", () => failuresOf(restored).length > 0, 2_000);
});

it("a member calls a lost one while its poll waits for a quorum", async () => {
  const cluster = await startVirtualCluster(["n1", "n2"], 1, { limits: { roundMs: 60_000 } });
  onTestFinished(() => cluster.close());
  cluster.node("n1").crash();
  await cluster.pause(1_000);
  const blank = await cluster.start("n1", { foundingWaitMs: 200 });
  // From its first frame on, the network reports that the address leads to another store.
  await blank.replica.probe(cluster.node("n2").address, cluster.now() + 1_000);
  await cluster.pause(1_000);
  await expect(blank.replica.form()).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
});

it.each([true, false])(
  "a cluster that is created for a restore is not stopped by its origin (origin recorded: %s)",
  async (isRecorded) => {
    const { cluster, id, expectServing } = await loseFounder();
    const restoring = await cluster.start("n1", { foundingWaitMs, restoresFrom: isRecorded ? { cluster: id } : {} });
    await restoring.replica.form();
    await expectServing(restoring);
  },
);

it("no cluster is created for a restore while the members of any other than its origin call", async () => {
  const { cluster } = await loseFounder();
  const restoring = await cluster.start("n1", { foundingWaitMs, restoresFrom: { cluster: "an earlier cluster" } });
  await expect(restoring.replica.form()).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
});
