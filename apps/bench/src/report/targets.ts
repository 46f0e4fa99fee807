import { contenders } from "../workloads/contenders.ts";
import type { Results } from "./results.ts";
import { maxOfSeries, median, zipSeries, ratios, series } from "../samples/statistics.ts";

/** A performance target: a bound on a value that is computed from the samples of one run. */
export interface Target {
  readonly measure: string;
  readonly sense: "at least" | "at most";
  readonly required: number;
  /** A stretch goal beyond `required`. */
  readonly aim?: number;
  readonly unit: "x" | "/s" | "ms" | "failed";
  /** The value for each repetition; empty if the cells were not measured. */
  values(results: Results): ReadonlyMap<number, number>;
}

/** The result of evaluating a target. */
export interface Verdict {
  readonly target: Target;
  /** The median over the repetitions; undefined if it was not measured. */
  readonly value: number | undefined;
  readonly repetitions: number;
  readonly verdict: "met" | "aim met" | "MISSED" | "not measured";
}

/** Evaluates every target against the results of a run. */
export function evaluateTargets(targets: readonly Target[], results: Results): readonly Verdict[] {
  return targets.map((target) => {
    const values = [...target.values(results).values()];
    const value = median(values);
    return { target, value, repetitions: values.length, verdict: verdictOf(target, value) };
  });
}

function verdictOf({ sense, required, aim }: Target, value: number | undefined): Verdict["verdict"] {
  if (value === undefined) return "not measured";
  const meetsBound = (bound: number): boolean => (sense === "at least" ? value >= bound : value <= bound);
  if (!meetsBound(required)) return "MISSED";
  return aim !== undefined && meetsBound(aim) ? "aim met" : "met";
}

const { etcdH2load, etcdH2loadAlone, etcdUnary, quorateH2load, quorateSession, quorateUnary } = contenders;

const metricSeries = (results: Results, cell: string, contender: string, metric: string): ReadonlyMap<number, number> =>
  series(results.get(cell) ?? [], contender, metric);

const ratesOf = (results: Results, cell: string, contender: string): ReadonlyMap<number, number> =>
  metricSeries(results, cell, contender, "perSecond");

const ETCD = [etcdH2load, etcdH2loadAlone, etcdUnary];

/** etcd under whichever generator drives it faster in that repetition. */
const bestEtcdRates = (results: Results, cell: string): ReadonlyMap<number, number> =>
  maxOfSeries(ETCD.map((contender) => ratesOf(results, cell, contender)));

/**
 * Estimates etcd's read-modify-write rate under h2load as a get followed by a put, because h2load cannot send a request
 * that depends on a response. Uses the grpc-js rate if that is higher.
 */
const bestEtcdModifyRates = (results: Results): ReadonlyMap<number, number> =>
  maxOfSeries([
    ratesOf(results, "modify/256/128B", etcdUnary),
    ...[etcdH2load, etcdH2loadAlone].map((contender) =>
      zipSeries(
        ratesOf(results, "get/256/128B", contender),
        ratesOf(results, "put/256/128B", contender),
        (get, put) => 1 / (1 / get + 1 / put),
      ),
    ),
  ]);

/** The targets of throughput and latency. */
export const throughputTargets: readonly Target[] = [
  {
    measure: "put, 256 in flight: unary gRPC (h2load) vs etcd's leader",
    sense: "at least",
    required: 0.7,
    aim: 1,
    unit: "x",
    values: (results) =>
      ratios(ratesOf(results, "put/256/128B", quorateH2load), ratesOf(results, "put/256/128B", etcdH2load)),
  },
  ...[256, 1024].map(
    (inFlight): Target => ({
      measure: `put, ${inFlight} in flight: session vs etcd's fastest generator`,
      sense: "at least",
      required: 2.5,
      aim: 4,
      unit: "x",
      values: (results) =>
        ratios(
          ratesOf(results, `put/${inFlight}/128B`, quorateSession),
          bestEtcdRates(results, `put/${inFlight}/128B`),
        ),
    }),
  ),
  ...[
    ["h2load", quorateH2load, etcdH2load],
    ["grpc-js", quorateUnary, etcdUnary],
    ["session vs grpc-js", quorateSession, etcdUnary],
  ].map(
    ([name, ours = "", theirs = ""]): Target => ({
      measure: `put, sequential: mean latency vs etcd, ${name}`,
      sense: "at most",
      required: 1,
      aim: 0.8,
      unit: "x",
      values: (results) =>
        ratios(
          metricSeries(results, "put/1/128B", ours, "meanMs"),
          metricSeries(results, "put/1/128B", theirs, "meanMs"),
        ),
    }),
  ),
  {
    measure: "linearizable get, 256 in flight: unary gRPC (h2load)",
    sense: "at least",
    required: 1.2,
    unit: "x",
    values: (results) =>
      ratios(ratesOf(results, "get/256/128B", quorateH2load), ratesOf(results, "get/256/128B", etcdH2load)),
  },
  {
    measure: "linearizable get, 256 in flight: session vs etcd's fastest generator",
    sense: "at least",
    required: 4,
    unit: "x",
    values: (results) =>
      ratios(ratesOf(results, "get/256/128B", quorateSession), bestEtcdRates(results, "get/256/128B")),
  },
  {
    measure: "read-modify-write, 256 in flight: unary gRPC vs etcd's get and txn, both through grpc-js",
    sense: "at least",
    required: 2,
    unit: "x",
    values: (results) =>
      ratios(ratesOf(results, "modify/256/128B", quorateUnary), ratesOf(results, "modify/256/128B", etcdUnary)),
  },
  {
    measure: "read-modify-write, 256 in flight: unary gRPC vs etcd's get and put, both through h2load",
    sense: "at least",
    required: 2,
    unit: "x",
    values: (results) => ratios(ratesOf(results, "modify/256/128B", quorateH2load), bestEtcdModifyRates(results)),
  },
  {
    measure: "read-modify-write, 256 in flight: session vs etcd's get and txn through grpc-js",
    sense: "at least",
    required: 6,
    unit: "x",
    values: (results) =>
      ratios(ratesOf(results, "modify/256/128B", quorateSession), ratesOf(results, "modify/256/128B", etcdUnary)),
  },
  {
    measure: "read-modify-write, 256 in flight: session vs etcd's get and put through h2load, if faster",
    sense: "at least",
    required: 6,
    unit: "x",
    values: (results) => ratios(ratesOf(results, "modify/256/128B", quorateSession), bestEtcdModifyRates(results)),
  },
  ...[
    ["grpc-js", quorateUnary],
    ["session vs grpc-js", quorateSession],
  ].map(
    ([name, ours = ""]): Target => ({
      measure: `list of 1,000 keys, sequential: mean latency vs etcd, ${name}`,
      sense: "at most",
      required: 1,
      unit: "x",
      values: (results) =>
        ratios(
          metricSeries(results, "list/1/128B", ours, "meanMs"),
          metricSeries(results, "list/1/128B", etcdUnary, "meanMs"),
        ),
    }),
  ),
  {
    measure: "one hot key, 1024 in flight: session",
    sense: "at least",
    required: 50_000,
    unit: "/s",
    values: (results) => ratesOf(results, "hot/1024/128B", quorateSession),
  },
  {
    measure: "one hot key, 1024 in flight: failed operations",
    sense: "at most",
    required: 0,
    unit: "failed",
    values: (results) => metricSeries(results, "hot/1024/128B", quorateSession, "failed"),
  },
];
