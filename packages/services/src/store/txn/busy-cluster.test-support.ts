import type { TxnStep } from "@quorate/protos/codecs";
import { expect } from "vitest";
import type { RoutedStoreCluster, StoreNode } from "../../testing/store-nodes.test-support.ts";
import { put, runTxn } from "../writes/write.ts";

const value = Buffer.from("v");

/**
 * Makes the second node of a cluster forward transactions that do not conflict, because the first holds the promises
 * of their keys and the third uses them too.
 */
export async function makeBusy(cluster: RoutedStoreCluster) {
  const { clock } = cluster;
  const [, sender, other] = cluster.nodes;
  let started = 0;

  /** Runs one caller on each of the two nodes, and returns the mean latency. */
  async function measureLatency(forMs: number, timeoutMs = 5_000, more: (count: number) => TxnStep[] = () => []) {
    const untilMs = clock.now() + forMs;
    const latencies: number[] = [];
    const runCaller = async (node: StoreNode): Promise<void> => {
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
