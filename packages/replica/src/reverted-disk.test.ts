import { describe, expect, it, onTestFinished } from "vitest";
import { LostDataError } from "./api/error.ts";
import type { TestNode } from "./test-support/cluster.test-support.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

/** Members poll as rarely as in production, so that a poll does not carry the batch numbers in time by chance. */
async function startIdleCluster() {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, { limits: { watchMs: 1_000 } });
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  await cluster.put(n1, "k", "old");
  await cluster.pause(10_000);
  return { cluster, n1, n2, n3 };
}

function hasLostData({ events }: TestNode): boolean {
  return events.some((event) => event.kind === "fatal" && event.error instanceof LostDataError);
}

/** Unlike `crash`, this leaves the node no time for a last write. */
function cutPower(node: TestNode): void {
  const disk = node.disk.clone();
  node.crash();
  node.disk = disk;
}

describe("a member that is reverted to just before a write", () => {
  it.each([
    ["n1", "n1", "n3"],
    ["n1", "n3", "n1"],
    ["n3", "n1", "n3"],
    ["n3", "n3", "n1"],
  ])("is detected after a write through %s and graceful stops of %s and %s", async (proposer, ...order) => {
    const { cluster, n1, n2, n3 } = await startIdleCluster();
    n2.crash();
    // The proposer then has a promise, so that the next write is a single batch.
    await cluster.put(cluster.node(proposer), "k", "older");
    await cluster.pause(50);
    const snapshot = n3.disk.clone();
    await cluster.put(cluster.node(proposer), "k", "new");
    for (const node of order.map((name) => cluster.node(name))) {
      await node.replica.drain(cluster.now() + 3_000);
      node.crash();
    }
    n3.disk = snapshot;
    await Promise.all([n1.restart(), n3.restart()]);
    await cluster.until("n3 refuses to vote", () => hasLostData(n3), 5_000);
    await n2.restart();
    expect(await cluster.get(n2, "k")).toBe("new");
  });

  it.each(["n1", "n3"])(
    "is detected after a write through %s and a power loss in an idle cluster",
    async (proposer) => {
      const { cluster, n1, n2, n3 } = await startIdleCluster();
      n2.crash();
      const snapshot = n3.disk.clone();
      await cluster.put(cluster.node(proposer), "k", "new");
      await cluster.pause(3_000);
      for (const node of [n1, n3]) cutPower(node);
      n3.disk = snapshot;
      await Promise.all([n1.restart(), n3.restart()]);
      await cluster.until("n3 refuses to vote", () => hasLostData(n3), 5_000);
      expect(hasLostData(n1)).toBe(false);
    },
  );
});

it("serves from snapshots of an idle cluster that were taken at different times", async () => {
  const { cluster, n1 } = await startIdleCluster();
  await cluster.put(n1, "k", "new");
  const snapshots = [];
  for (const node of cluster.nodes) {
    await cluster.pause(700);
    snapshots.push([node, node.disk.clone()] as const);
  }
  await cluster.pause(5_000);
  const last = cluster.node("n3").disk.clone();
  for (const [node, snapshot] of snapshots) {
    node.crash();
    node.disk = node.node === "n3" ? last : snapshot;
  }
  await Promise.all(cluster.nodes.map((node) => node.restart()));
  expect(await cluster.get(n1, "k")).toBe("new");
  await cluster.pause(3_000);
  expect(cluster.nodes.filter(hasLostData)).toEqual([]);
});
