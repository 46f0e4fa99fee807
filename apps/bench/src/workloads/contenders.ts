import { type RequestCounts, scrapeRequestCounts, measureUsage, type Usage } from "../clusters/counters.ts";
import type { DriverKind } from "../generators/driver.ts";
import { runH2load } from "../generators/h2load.ts";
import type { Load, LoadReport } from "../generators/load.ts";
import { decodeLatencies } from "../generators/recorder.ts";
import type { Sample } from "../samples/sample.ts";
import type { Context } from "./cell.ts";
import { buildEtcdCalls, isSingleRequest, H2LOAD_PROCESSES, buildQuorateCalls } from "./h2load-calls.ts";
import { countErrors } from "../samples/statistics.ts";

/** The participants of a cell. Each is one system under one load generator. */
export const contenders = {
  quorateH2load: "quorate h2load",
  quorateUnary: "quorate grpc-js",
  quorateSession: "quorate session",
  /** One session at each node. */
  quorateSessions: "quorate sessions",
  etcdH2load: "etcd h2load",
  /** A single h2load process drives etcd slightly faster, and etcd's speed does not depend on the number of keys. */
  etcdH2loadAlone: "etcd h2load alone",
  etcdUnary: "etcd grpc-js",
  /** Each system's TypeScript client, one per node. */
  quorateClients: "quorate clients",
  quorateDirect: "quorate direct",
  etcd3Clients: "etcd3 clients",
} as const;

export type Contender = (typeof contenders)[keyof typeof contenders];

/** For each contender, the kind of client whose preloaded keys it uses. */
export const keyOwnerByContender: Readonly<Record<Contender, DriverKind>> = {
  [contenders.quorateSession]: "session",
  [contenders.quorateSessions]: "sessions",
  [contenders.quorateUnary]: "unary",
  [contenders.quorateH2load]: "unary",
  [contenders.quorateClients]: "clients",
  [contenders.quorateDirect]: "direct",
  [contenders.etcd3Clients]: "etcd3",
  [contenders.etcdUnary]: "etcd",
  [contenders.etcdH2load]: "etcd",
  [contenders.etcdH2loadAlone]: "etcd",
};

/** The parameters of one measurement. */
export interface Task extends Pick<Load, "operation" | "valueBytes" | "keys" | "accounts" | "background" | "lastMs"> {
  readonly inFlight: number;
  readonly repetition: number;
}

type Measured = Pick<Sample, "metrics" | "errors">;

/** The contenders that support this operation with the installed tools. */
export function contendersFor(
  { operation, inFlight }: Pick<Task, "operation" | "inFlight">,
  { tools }: Pick<Context, "tools">,
): readonly Contender[] {
  const { etcdH2load, etcdH2loadAlone, etcdUnary, quorateH2load, quorateSession, quorateUnary } = contenders;
  const isForH2load = tools.h2load !== undefined && isSingleRequest(operation);
  const isPlainForBoth = isForH2load && (operation === "put" || operation === "get");
  // The two systems alternate, so that drift over time affects both.
  return [
    ...(isForH2load ? [quorateH2load] : []),
    ...(isPlainForBoth && tools.etcd !== undefined ? [etcdH2load] : []),
    quorateUnary,
    ...(tools.etcd === undefined ? [] : [etcdUnary]),
    quorateSession,
    ...(isPlainForBoth && tools.etcd !== undefined && inFlight > 1 ? [etcdH2loadAlone] : []),
  ];
}

/** Measures one contender once. */
export async function measureContender(context: Context, contender: Contender, task: Task): Promise<Measured> {
  switch (contender) {
    case "quorate h2load":
    case "etcd h2load":
    case "etcd h2load alone":
      return await measureWithH2load(context, contender, task);
    default:
      return await measureDriver(context, keyOwnerByContender[contender], task);
  }
}

async function measureDriver(
  { testbed, warmUpMs, measureMs }: Context,
  kind: DriverKind,
  { inFlight, repetition, ...what }: Task,
): Promise<Measured> {
  const cluster = await testbed.cluster(kind);
  const generator = await testbed.generator(kind);
  const pace = { kind: "closed", inFlight } as const;
  const load: Load = { ...what, pace, seed: repetition, warmUpMs, measureMs };
  const { result, ...usage } = await measureUsage(cluster, () => generator.run(load));
  const [report] = result;
  const metrics = reportToMetrics(report);
  return { metrics: { ...metrics, ...usagePerOperation(usage, metrics.perSecond) }, errors: report.errors };
}

/** Converts a report to the metrics of a sample. */
export function reportToMetrics(report: LoadReport): Readonly<Record<string, number>> & { readonly perSecond: number } {
  return {
    perSecond: report.operations / report.seconds,
    failed: countErrors(report.errors),
    retries: report.retries,
    longestGapMs: report.longestGapMs,
    generatorCores: report.cpuSeconds / report.seconds,
    ...decodeLatencies(report),
  };
}

async function measureWithH2load(
  { testbed, warmUpMs, measureMs }: Context,
  contender: "quorate h2load" | "etcd h2load" | "etcd h2load alone",
  { operation, inFlight, valueBytes, keys }: Task,
): Promise<Measured> {
  const isEtcd = contender !== "quorate h2load";
  const processes = contender === "etcd h2load alone" ? 1 : Math.min(inFlight, H2LOAD_PROCESSES);
  const cluster = await testbed.cluster(keyOwnerByContender[contender]);
  const value = Buffer.alloc(valueBytes, "v");
  const calls = isEtcd
    ? buildEtcdCalls(operation, await cluster.leader(), keys, value)
    : buildQuorateCalls(operation, cluster.nodes, keys, value);
  if (calls === undefined) throw new Error(`h2load does not support ${operation}`);
  const before = await scrapeRequestCounts(cluster);
  const { result, ...usage } = await measureUsage(cluster, () =>
    runH2load({ calls: calls.slice(0, processes), inFlight, warmUpMs, measureMs }),
  );
  const errors = countH2loadErrors(result, before, await scrapeRequestCounts(cluster), inFlight);
  const { perSecond, meanMs, maxMs } = result;
  const failed = countErrors(errors);
  return { metrics: { perSecond, failed, meanMs, maxMs, processes, ...usagePerOperation(usage, perSecond) }, errors };
}

/**
 * h2load counts gRPC errors as successes, so the nodes' metrics are checked too. Requests that were in flight when
 * h2load disconnected may count as failed there.
 */
export function countH2loadErrors(
  { failed, requests }: { readonly failed: number; readonly requests: number },
  before: RequestCounts,
  after: RequestCounts,
  inFlight: number,
): Readonly<Record<string, number>> {
  const errors = {
    "HTTP failure": failed,
    "failed at the node": Math.max(0, after.failed - before.failed - inFlight),
    "not served by a node": Math.max(0, requests - (after.succeeded - before.succeeded)),
  };
  return Object.fromEntries(Object.entries(errors).filter(([, count]) => count > 0));
}

/** Converts the resource usage during a load to the metrics of a sample. */
export function usagePerOperation(
  { cpuSeconds, seconds, rounds, syncs }: Usage,
  perSecond: number,
): Readonly<Record<string, number>> {
  const divideByCount = (total: number): number => (perSecond === 0 ? 0 : total / seconds / perSecond);
  const nodeCores = cpuSeconds / seconds;
  return {
    nodeCores,
    nodeMicros: divideByCount(cpuSeconds) * 1_000_000,
    rounds: divideByCount(rounds),
    syncs: divideByCount(syncs),
  };
}
