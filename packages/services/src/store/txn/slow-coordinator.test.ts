import { describe, expect, it, vi } from "vitest";
import {
  type RoutedStoreCluster,
  type StoreNode,
  startRoutedStoreCluster,
} from "../../testing/store-nodes.test-support.ts";
import { makeBusy } from "./busy-cluster.test-support.ts";

const storeOf = (node: StoreNode) => node.replica().status().store;

const startBusyCluster = async () => await makeBusy(await startRoutedStoreCluster());

/** `begin` injects a fault and returns a function that ends it. The senders must react within `withinMs`. */
const faults: readonly { what: string; withinMs: number; begin: (cluster: RoutedStoreCluster) => () => void }[] = [
  {
    what: "becomes distant",
    // The shortest round trip is remembered for up to 20 s, and the voters exchange it every second.
    withinMs: 21_000,
    begin: (cluster) => {
      const slow = storeOf(cluster.nodes[0]);
      cluster.route = (frame, deliver) => (frame.to === slow ? void cluster.clock.after(10, deliver) : deliver());
      return () => (cluster.route = (_, deliver) => deliver());
    },
  },
  {
    what: "responds to probes but runs no transactions",
    withinMs: 2_000,
    begin: ({ nodes }) => {
      const stuck = vi.spyOn(nodes[0].replica(), "transact").mockReturnValue(new Promise(() => {}));
      return () => stuck.mockRestore();
    },
  },
];

describe("transactions that do not conflict", () => {
  it.each(faults)("avoid a coordinator that $what, until it recovers", async ({ begin, withinMs }) => {
    const { cluster, sender, load: measureLatency } = await startBusyCluster();
    const end = begin(cluster);
    await measureLatency(withinMs);
    expect(await measureLatency(400)).toBeLessThan(6);
    end();
    await cluster.clock.sleep(30_000);
    const before = sender.router.forwarded;
    await measureLatency(1_200);
    expect(sender.router.forwarded).toBeGreaterThan(before);
  });

  it("keep being forwarded to a healthy coordinator", async () => {
    const { sender, load: measureLatency } = await startBusyCluster();
    await measureLatency(1_200);
    const before = sender.router.forwarded;
    await measureLatency(300);
    expect(sender.router.forwarded).toBeGreaterThan(before);
  });

  it("meet a short deadline when the coordinator dies", async () => {
    const { cluster, load: measureLatency } = await startBusyCluster();
    const dead = storeOf(cluster.nodes[0]);
    cluster.route = (frame, deliver) => void (frame.to === dead || frame.from.store === dead || deliver());
    expect(await measureLatency(200, 15)).toBeLessThan(6);
  });
});
