import { defineMachine } from "@quorate/machine";
import type { TxnStep } from "@quorate/protos/codecs";
import { describe, expect, it, vi } from "vitest";
import type { RequestContext } from "../assembly/services.ts";
import { type RoutedCluster, startRoutedCluster } from "../testing/routed-cluster.test-support.ts";
import { put, runTxn } from "../writes/write.ts";
import { forwardingStatus } from "./forwarding-messages.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (count: number) => ({ state: count + 1, output: count }) } },
});

const value = Buffer.from("v");
const storeOf = (node: RequestContext) => node.replica().status().store;

/**
 * Starts a cluster whose second node forwards transactions that do not conflict, because the first holds the promises
 * of their keys and the third uses them too.
 */
async function startBusyCluster() {
  const cluster = await startRoutedCluster({ machines: [counter] });
  const { clock } = cluster;
  const [, sender, other] = cluster.nodes;
  let started = 0;

  /** Runs one caller on each of the two nodes, and returns the mean latency. */
  async function measureLatency(forMs: number, timeoutMs = 5_000, more: (count: number) => TxnStep[] = () => []) {
    const untilMs = clock.now() + forMs;
    const latencies: number[] = [];
    const runCaller = async (node: RequestContext): Promise<void> => {
      while (clock.now() < untilMs) {
        const [count, startedAtMs] = [started++ % 11, clock.now()];
        const puts = ["a", "b"].map((key): TxnStep => ({ kind: "put", key: key + count, value }));
        const txn = {
          kind: "txn",
          compare: [],
          success: [...puts, ...more(count)],
          failure: [],
          preview: false,
        } as const;
        await runTxn(node, { txn }, startedAtMs + timeoutMs);
        latencies.push(clock.now() - startedAtMs);
        await clock.sleep(20);
      }
    };
    await Promise.all([sender, other].map(runCaller));
    return latencies.reduce((sum, ms) => sum + ms) / latencies.length;
  }

  const keys = Array.from({ length: 11 }, (_, index) => [`a${index}`, `b${index}`]).flat();
  await Promise.all(keys.map((key) => put(cluster.nodes[0], { key, value }, clock.now() + 5_000)));
  await measureLatency(1_200);
  expect(sender.router.forwarded).toBeGreaterThan(0);
  return { cluster, sender, load: measureLatency };
}

/** `begin` injects a fault and returns a function that ends it. The senders must react within `withinMs`. */
const faults: readonly { what: string; withinMs: number; begin: (cluster: RoutedCluster) => () => void }[] = [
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

  it.each([
    { what: "stay local after the coordinator has declined one", waitMs: 0, isForwarded: false },
    { what: "keep being forwarded after one has expired in the coordinator's queue", waitMs: 600, isForwarded: true },
  ])("$what", async ({ waitMs, isForwarded }) => {
    const { cluster, sender, load: measureLatency } = await startBusyCluster();
    const { clock, nodes } = cluster;
    vi.spyOn(sender.replica().relay!, "send").mockImplementationOnce(async () => {
      await clock.sleep(waitMs);
      return Uint8Array.of(forwardingStatus.declined);
    });
    const txn = { kind: "txn", compare: [], success: [], failure: [], preview: false } as const;
    const read = { txn, header: { machines: [] }, registers: [], mayWrite: false };
    await sender.router.send(sender, storeOf(nodes[0]), read, sender.clock.now() + 600);
    const before = sender.router.forwarded;
    await measureLatency(100);
    expect(sender.router.forwarded > before).toBe(isForwarded);
  });

  it("meet a short deadline when the coordinator dies", async () => {
    const { cluster, load: measureLatency } = await startBusyCluster();
    const dead = storeOf(cluster.nodes[0]);
    cluster.route = (frame, deliver) => void (frame.to === dead || frame.from.store === dead || deliver());
    expect(await measureLatency(200, 15)).toBeLessThan(6);
  });

  it("stay local if they run a transition, whose code could delay the others in a group", async () => {
    const { sender, load: measureLatency } = await startBusyCluster();
    const before = sender.router.forwarded;
    await measureLatency(500, 5_000, (id) => [
      { kind: "execute", machine: "counter", id: `${id}`, transition: "add", inputJson: "" },
    ]);
    expect(sender.router.forwarded).toBe(before);
  });
});
