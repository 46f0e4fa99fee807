import type { Metrics } from "../samples/sample.ts";
import { defaultMembers, type StoreCluster } from "./cluster.ts";
import { parseReplicationWork, scrapeMetrics } from "./counters.ts";
import { readMemory, totalCpuSeconds } from "./process.ts";

/** The resources that the servers used during a task. */
export interface Usage<Result> {
  readonly result: Result;
  readonly seconds: number;
  /** The total CPU time and the work of an average node, divided by a count, and the memory at the end of the task. */
  readonly per: (count: number) => Metrics;
}

/** Runs a task, and measures the server processes meanwhile. Replication work is counted only if `cluster` is given. */
export async function measureUsage<Result>(
  pids: readonly number[],
  cluster: StoreCluster | undefined,
  task: () => Promise<Result>,
): Promise<Usage<Result>> {
  const nodes = cluster?.nodes.length ?? defaultMembers;
  const scrapeWork = async (): Promise<Metrics> =>
    cluster === undefined ? {} : parseReplicationWork(await scrapeMetrics(cluster), cluster.system);
  const before = await scrapeWork();
  const [cpuBefore, startedAt] = [totalCpuSeconds(pids), performance.now()];
  const result = await task();
  const seconds = (performance.now() - startedAt) / 1_000;
  const totals = new Map([["nodeMicros", 1_000_000 * (totalCpuSeconds(pids) - cpuBefore)]]);
  const memory = readMemory(pids, nodes);
  for (const [name, after] of Object.entries(await scrapeWork()))
    totals.set(name, (after - (before[name] ?? 0)) / nodes);
  const divide = (count: number): Metrics =>
    Object.fromEntries([...totals].map(([name, total]) => [name, total / count]));
  return { result, seconds, per: (count) => ({ ...(count > 0 && divide(count)), ...memory }) };
}
