import { expect, it, onTestFinished } from "vitest";
import { createBlankState, encodeIdentityMeta } from "./encoding/durable-state.ts";
import { createMemoryDisk, createMemoryStore } from "./memory/index.ts";
import { toTargets } from "./test-support/cluster.test-support.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";
import type { StoreId } from "@quorate/synod";

/** Starts three nodes on copies of one blank store. */
async function startClones(formattedBy: string | undefined) {
  const cluster = await startVirtualCluster([], 1);
  onTestFinished(() => cluster.close());
  for (const name of ["n1", "n2", "n3"]) {
    const disk = createMemoryDisk();
    const image = createMemoryStore(disk);
    await image.open();
    const { identity } = createBlankState("0123456789abcdef01234567" as StoreId, formattedBy);
    await image.write({ registers: [], meta: [encodeIdentityMeta(identity)], counter: 0, registersTotal: 0 });
    await image.close();
    const node = await cluster.start(name);
    node.crash();
    node.disk = disk;
    await node.restart();
  }
  const initial = { members: toTargets(cluster.nodes), token: "" };
  await Promise.all(cluster.nodes.map(async ({ replica }) => await replica.tryBootstrap(initial)));
  return cluster;
}

it.each(["image", "n2"])("copies of a blank store that %s has formatted form a cluster", async (formattedBy) => {
  const cluster = await startClones(formattedBy);
  await cluster.put(cluster.node("n1"), "k", "v");
  expect(new Set(cluster.nodes.map(({ replica }) => replica.status().store)).size).toBe(3);
});

it("every node reports copies of a store that does not name its node, with the remedy", async () => {
  const cluster = await startClones(undefined);
  for (const { replica } of cluster.nodes)
    expect(replica.status().bootstrapProblem).toMatch(/have the same store, .* empty their data directories/);
});
