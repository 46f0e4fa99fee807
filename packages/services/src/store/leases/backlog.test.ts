import { expect, it } from "vitest";
import { putKey } from "../kv/kv.ts";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";

it("R47: a backlog of expiries does not wait for a dead voter in every window", async () => {
  const cluster = await startStoreCluster(["a", "b", "c"], { windowEntriesMax: 8 });
  const node = cluster.node("a");
  const keys = Array.from({ length: 300 }, (_, index) => `k${index}`);
  await Promise.all(keys.map((key) => putKey(node, key, new Uint8Array(1), Infinity, 5_000)));
  const dueAt = cluster.now() + 5_000;
  await cluster.stop("c");
  await cluster.waitUntil(() => node.ttlExpiry.size === 0);
  expect(cluster.now() - dueAt).toBeLessThan(2_000);
});
