import type { StoreCluster } from "../clusters/cluster.ts";
import { DistantNetwork } from "../clusters/distant-network.ts";
import { startStore } from "../clusters/start.ts";
import { OPERATION_TIMEOUT_MS, driverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { type LoadReport, type Operation, VALUE_BYTES } from "../generators/load.ts";
import type { Measurement } from "../samples/sample.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Cell, DeployContext, Deployment } from "../suite.ts";

/** Callers that repeat one operation, and are measured together. */
export interface CallerGroup {
  /** The start of the names of its metrics. */
  readonly name: string;
  readonly operation: Operation;
  readonly callers: number;
  /** The indexes of the nodes, among which the callers are spread. */
  readonly nodes: readonly number[];
  readonly keys: number;
  /** The accounts of one transfer. Default: 2. */
  readonly accounts?: number;
  /** Whether no other group uses its keys. */
  readonly hasOwnKeys?: boolean;
}

/** A cell whose groups run at the same time. */
export interface GroupCell extends Cell {
  readonly groups: readonly CallerGroup[];
}

/** The round trips between the nodes 1 and 2, 1 and 3, and 2 and 3, in ms. */
export type RoundTrips = readonly [number, number, number];

/** Starts three nodes at these distances. Each client stays with its node, and reaches it without a delay. */
export async function deployAtDistances(
  { system, onClose }: DeployContext,
  roundTrips: RoundTrips,
): Promise<Deployment<GroupCell> & { readonly cluster: StoreCluster }> {
  const proxies = roundTrips.some((ms) => ms > 0)
    ? new DistantNetwork((one, other) => roundTrips[one + other - 1] ?? 0)
    : undefined;
  onClose(() => proxies?.close());
  const cluster = await startStore(system, { machine: "tally", ...(proxies && { proxies }) });
  onClose(() => cluster.close());
  const [generators, preloads] = [new Map<string, Promise<Generator>>(), new Map<string, Promise<void>>()];
  const prepare = async (cell: GroupCell, group: CallerGroup, index: number) => {
    const generator = await generators.getOrInsertComputed(`${index} ${group.nodes.join()}`, async () => {
      const nodes = cluster.nodes.filter((_, at) => group.nodes.includes(at));
      const started = await startGenerator(
        nodes.map((node) => ({ ...driverOptions(system, "npm", [node]), discovery: false })),
      );
      onClose(() => started.close());
      return started;
    });
    const keys = { prefix: group.hasOwnKeys === true ? `${cell.id}/${group.name}` : cell.id, count: group.keys };
    const what = group.operation === "modify" ? "prepare" : "put";
    await preloads.getOrInsertComputed(keys.prefix, () => generator.preload(keys, VALUE_BYTES, what));
    return { ...group, generator, keys };
  };
  return {
    cluster,
    async measure(cell, run) {
      const groups = await Promise.all(cell.groups.map((group, index) => prepare(cell, group, index)));
      const reports = groups.map(async ({ name, generator, operation, keys, callers, accounts = 2 }, index) => {
        const pace = { kind: "closed", inFlight: callers } as const;
        // A starved call must count, although it ends only after its competitors have stopped.
        const load = { ...run, operation, keys, pace, valueBytes: VALUE_BYTES, lastMs: 2 * OPERATION_TIMEOUT_MS };
        const [report] = await generator.run({ ...load, accounts, seed: run.seed * groups.length + index });
        return { ...report, name };
      });
      return summarize(await Promise.all(reports));
    },
  };
}

function summarize(reports: readonly (LoadReport & { readonly name: string })[]): Measurement {
  const metrics: Record<string, number> = {
    perSecond: reports.reduce((sum, { operations, seconds }) => sum + operations / seconds, 0),
    p99Ms: Math.max(...reports.map(({ latencies }) => latencies.p99Ms)),
    longestGapMs: Math.max(...reports.map(({ longestGapMs }) => longestGapMs)),
  };
  for (const { name, latencies } of reports) metrics[`${name}MeanMs`] = latencies.meanMs;
  return { metrics, errors: sumErrors(reports) };
}
