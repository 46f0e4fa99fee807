import { expect, it, onTestFinished } from "vitest";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

it("a backup pauses between its pages only while the store has other requests", async () => {
  const cluster = await startVirtualCluster(["a"], 1, { limits: { pageEntriesMax: 10 } });
  onTestFinished(() => cluster.close());
  const [node] = cluster.nodes as [TestNode];
  await Promise.all(Array.from({ length: 400 }, (_, index) => cluster.put(node, `k${index}`, "v")));
  const backupMs = async (afterPage: () => unknown): Promise<number> => {
    const snapshot = await node.replica.cut(cluster.now() + 20_000, () => true);
    const startedAtMs = cluster.now();
    for await (const _ of snapshot.pages()) await afterPage();
    await snapshot.close();
    return cluster.now() - startedAtMs;
  };
  const idleMs = await backupMs(() => undefined);
  const busyMs = await backupMs(() => cluster.get(node, "k0"));
  expect(idleMs).toBeLessThan(busyMs / 4);
});
