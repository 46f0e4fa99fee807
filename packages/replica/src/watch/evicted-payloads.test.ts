// @isolated: replaces a method of a class
import { expect, it, onTestFinished, vi } from "vitest";
import { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { recordWatch } from "./watching.test-support.ts";

it("R22: overlapping watches get values that the local store lacked and that evict each other from the cache", async () => {
  const cluster = await startVirtualCluster(["b"], 1, {
    transport: (inner, clock) => withOneWayLatency(inner, clock, "", () => 5),
  });
  onTestFinished(() => cluster.close());
  // The cache of payloads holds only one of these values.
  const node = await cluster.start("a", { watchBytesMax: () => 100_000 });
  await reconfigure(cluster.node("b"), [cluster.node("b"), node]);
  const keys = ["k/1", "k/2", "k/3", "k/4"];
  for (const key of keys) await cluster.put(node, key, "x".repeat(3_000));
  // A value reaches the store only after the watcher has looked for it.
  const load = vi.spyOn(AcceptorHost.prototype, "loadRegister").mockResolvedValue(undefined);
  onTestFinished(() => load.mockRestore());
  const watches = ["k", "k/"].map((prefix) => recordWatch(node, prefix));
  await cluster.until("all values", () => watches.every(({ state }) => state.size === keys.length), 3_000);
  expect(load).toHaveBeenCalled();
});
