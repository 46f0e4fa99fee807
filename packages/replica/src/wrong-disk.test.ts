import { describe, expect, it } from "vitest";
import type { MemoryDisk } from "./memory/index.ts";
import type { TestNode } from "./test-support/cluster.test-support.ts";
import { type WitnessCluster, failoverMs, startWitnessCluster } from "./test-support/witness.test-support.ts";

function countDataLossErrors({ events }: TestNode): number {
  return events.filter((event) => event.kind === "fatal" && event.error.message.includes("lost durable data")).length;
}

/** Stops b, writes on the sole voter a, and stops a. `old` is a copy of a's disk from before or after the failover. */
async function setUpOldCopy(seed: number, copied: "before" | "after") {
  const cluster = await startWitnessCluster(seed);
  const { a, b } = cluster;
  await cluster.put(a, "k", "old");
  const before = a.disk.clone();
  b.crash();
  await cluster.put(a, "k", "old");
  const old = copied === "before" ? before : a.disk.clone();
  for (let write = 0; write < 5; write++) await cluster.put(a, "k", "new");
  await cluster.pause(failoverMs);
  a.crash();
  return { cluster, old, intact: a.disk };
}

async function startFrom({ a }: WitnessCluster, disk: MemoryDisk): Promise<void> {
  a.crash();
  a.disk = disk;
  await a.restart();
}

async function expectRejected(cluster: WitnessCluster, count: number): Promise<void> {
  await cluster.until("the old copy is rejected", () => countDataLossErrors(cluster.a) === count);
  await expect(cluster.get(cluster.a, "k")).rejects.toMatchObject({ reason: "NOT_READY" });
}

async function expectServing(cluster: WitnessCluster, intact: MemoryDisk): Promise<void> {
  const before = countDataLossErrors(cluster.a);
  await startFrom(cluster, intact);
  await cluster.pause(3 * failoverMs);
  expect(countDataLossErrors(cluster.a)).toBe(before);
  expect(await cluster.get(cluster.a, "k")).toBe("new");
}

describe("R19: a sole voter that was started from an old copy of its disk", () => {
  it("rejects the copy at every start, and serves from the intact disk in between", async () => {
    const { cluster, old, intact } = await setUpOldCopy(1, "after");
    // The node restarts more times than the start history keeps separate entries for.
    for (let start = 1; start <= 10; start++) {
      await startFrom(cluster, old);
      await expectRejected(cluster, start);
      if (start % 5 === 0) await expectServing(cluster, intact);
    }
  });

  it("serves from the intact disk even after the copy ran while the witness was unreachable", async () => {
    const { cluster, old, intact } = await setUpOldCopy(2, "before");
    const { a, w } = cluster;
    cluster.isolate(a);
    await startFrom(cluster, old);
    await cluster.pause(3 * failoverMs);
    await expect(a.replica.read("k", cluster.now() + failoverMs)).rejects.toMatchObject({ reason: "NO_QUORUM" });
    cluster.network.filter((_, from) => (from === w.address ? "drop" : "deliver"));
    cluster.network.heal();
    await cluster.pause(failoverMs);
    cluster.network.filter(undefined);
    await expectRejected(cluster, 1);
    await expectServing(cluster, intact);
  });

  it("serves from the intact disk even if the copy first reached a member that could not detect it", async () => {
    const { cluster, old, intact } = await setUpOldCopy(3, "after");
    const { a, b, w } = cluster;
    await b.restart();
    cluster.network.cut(a.address, w.address);
    await startFrom(cluster, old);
    await cluster.pause(failoverMs);
    cluster.network.heal();
    await expectRejected(cluster, 1);
    await expectServing(cluster, intact);
  });

  it("rejects the original disk once a clone of it has acknowledged a write", async () => {
    const { cluster, intact } = await setUpOldCopy(4, "after");
    await startFrom(cluster, intact.clone());
    await cluster.put(cluster.a, "k", "newer");
    await cluster.pause(failoverMs);
    await startFrom(cluster, intact);
    await expectRejected(cluster, 1);
  });
});
