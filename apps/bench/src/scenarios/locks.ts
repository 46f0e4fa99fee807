import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { pidsOf, type StoreCluster } from "../clusters/cluster.ts";
import { totalCpuSeconds } from "../clusters/process.ts";
import type { Measurement } from "../samples/sample.ts";
import type { Suite } from "../suite.ts";
import { deployWithClients, runForEachIndex, runInParallel } from "./clients.ts";

/** The number of lock handovers per measurement. They span ten pages of a long waiter queue. */
const HANDOVERS = 320;
const UNMEASURED_HANDOVERS = 64;
const NAMES_IN_FLIGHT = 192;
const RECLAIMED_WITHIN_MS = 180_000;
/** An idle client revokes the lease of its locks after one TTL. */
const TTL_MS = 10_000;

/** The CPU time of nodes and clients for one handover, while each holder releases the lock and queues again. */
export const handoverSuite: Suite = {
  cells: [{ id: "locks/handover", title: "CPU per lock handover with 50 and 1,000 waiters at three nodes" }],
  supports: ["quorate"],
  variants: ["50 waiters", "1000 waiters"],
  reusesClusters: true,
  timing: () => ({ jitWarmUpMs: 0 }),
  async deploy(context) {
    const { cluster, clients } = await deployWithClients(context);
    await measureHandovers(cluster, clients, "warm-up", 70);
    const waiters = Number.parseInt(context.variant ?? "", 10);
    return { measure: (_cell, { seed }) => measureHandovers(cluster, clients, `handover/${seed}`, waiters) };
  },
};

/** Acquires and releases many distinct locks, and waits until their registers are gone from every store. */
export function reclaimSuite(names: number): Suite {
  return {
    cells: [{ id: "locks/reclaim", title: `registers left after ${names} distinct locks` }],
    supports: ["quorate"],
    timing: () => ({ repetitions: 1, jitWarmUpMs: 0 }),
    deploy: async (context) => ({
      async measure() {
        const { cluster, clients } = await deployWithClients(context);
        const baseline = await countRegisters(cluster, clients);
        const startedAt = performance.now();
        await runForEachIndex(names, NAMES_IN_FLIGHT, clients, async (client, index) => {
          await (await client.lock(`name/${index}`, { ttlMs: TTL_MS })).release();
        });
        const releasedAt = performance.now();
        let registers = await countRegisters(cluster, clients);
        context.log(`${baseline} registers before the first lock, ${registers} after the last`);
        // One register remains for the whole cluster: the bound above which new locks issue their fencing tokens.
        while (registers > baseline + 1 && performance.now() - releasedAt < RECLAIMED_WITHIN_MS) {
          await sleep(250);
          registers = await countRegisters(cluster, clients);
        }
        const metrics = {
          perSecond: (1_000 * names) / (releasedAt - startedAt),
          registersLeft: registers - baseline,
          reclaimedMs: performance.now() - releasedAt,
        };
        return { metrics, errors: {} };
      },
    }),
  };
}

async function measureHandovers(
  cluster: StoreCluster,
  clients: readonly Client[],
  name: string,
  waiters: number,
): Promise<Measurement> {
  const checkpoints: { readonly seconds: number; readonly atMs: number }[] = [];
  const recordCheckpoint = (): void => {
    const { user, system } = process.cpuUsage();
    const seconds = totalCpuSeconds(pidsOf(cluster)) + (user + system) / 1_000_000;
    checkpoints.push({ seconds, atMs: performance.now() });
  };
  const stop = new AbortController();
  let count = 0;
  const errors: Record<string, number> = {};
  const acquireAndRelease = async (client: Client): Promise<void> => {
    await using _lock = await client.lock(name, { ttlMs: TTL_MS, signal: stop.signal });
    const turn = count++;
    if (turn === 0) await waitForWaiters(cluster, name, waiters);
    if (turn === UNMEASURED_HANDOVERS || turn === UNMEASURED_HANDOVERS + HANDOVERS) recordCheckpoint();
    if (checkpoints.length === 2) stop.abort();
  };
  const onError = (error: unknown): void => {
    if (stop.signal.aborted) return;
    if (!(error instanceof QuorateError && error.retryable)) throw error;
    errors[error.reason] = (errors[error.reason] ?? 0) + 1;
  };
  await runInParallel(waiters + 1, clients, async (client) => {
    while (!stop.signal.aborted) await acquireAndRelease(client).catch(onError);
  });
  await waitForWaiters(cluster, name, 0);
  const [from, to] = checkpoints;
  if (from === undefined || to === undefined) throw new Error("the measurement ended early");
  const metrics = {
    perSecond: (1_000 * HANDOVERS) / (to.atMs - from.atMs),
    handoverCpuMs: (1_000 * (to.seconds - from.seconds)) / HANDOVERS,
  };
  return { metrics, errors };
}

async function waitForWaiters({ nodes }: StoreCluster, name: string, waiters: number): Promise<void> {
  const url = new URL(`/v1/locks/${encodeURIComponent(name)}`, nodes[0]?.metricsUrl);
  for (const until = performance.now() + 60_000; performance.now() < until; await sleep(100)) {
    const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
    if (((await response.json()) as { readonly waiting?: number }).waiting === waiters) return;
  }
  throw new Error(`the lock ${name} did not reach ${waiters} waiters within a minute`);
}

/** The number of registers in the largest store. */
async function countRegisters({ nodes }: StoreCluster, [client]: readonly Client[]): Promise<number> {
  const all = await Promise.all(nodes.map(async ({ endpoint }) => (await client?.status(endpoint))?.registers ?? 0));
  return Math.max(...all);
}
