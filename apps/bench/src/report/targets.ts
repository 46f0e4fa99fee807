import { contenders } from "../workloads/contenders.ts";
import { type Results, maxThroughput, metricQuery, type Query, ratioQuery, ratioToBaseline } from "./results.ts";
import { maxOfSeries, median, zipSeries } from "../samples/statistics.ts";

/** A performance target: a bound on a value that is computed from the samples of one run. */
export interface Target {
  readonly measure: string;
  readonly sense: "at least" | "at most";
  readonly required: number;
  /** A stretch goal beyond `required`. */
  readonly aim?: number;
  readonly unit: "x" | "/s" | "ms" | "failed";
  readonly values: Query;
}

type Bound = Omit<Target, "measure" | "values">;

export function atLeast(required: number, unit: Target["unit"], stretch?: Pick<Target, "aim">): Bound {
  return { sense: "at least", required, ...stretch, unit };
}

export function atMost(required: number, unit: Target["unit"], stretch?: Pick<Target, "aim">): Bound {
  return { sense: "at most", required, ...stretch, unit };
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

const etcdContenders = [etcdH2load, etcdH2loadAlone, etcdUnary];

/**
 * Estimates etcd's read-modify-write rate under h2load as a get followed by a put, because h2load cannot send a request
 * that depends on a response. Uses the grpc-js rate if that is higher.
 */
const bestEtcdModifyRates: Query = (results) => {
  const ratesOf = (operation: string, contender: string) => metricQuery(`${operation}/256/128B`, contender)(results);
  const estimates = [etcdH2load, etcdH2loadAlone].map((contender) =>
    zipSeries(ratesOf("get", contender), ratesOf("put", contender), (get, put) => 1 / (1 / get + 1 / put)),
  );
  return maxOfSeries([ratesOf("modify", etcdUnary), ...estimates]);
};

/** The targets of throughput and latency. */
export const throughputTargets: readonly Target[] = [
  {
    measure: "put, 256 in flight: unary gRPC (h2load) vs etcd's leader",
    ...atLeast(0.7, "x", { aim: 1 }),
    values: ratioToBaseline("put/256/128B", quorateH2load, etcdH2load),
  },
  ...[256, 1024].map(
    (inFlight): Target => ({
      measure: `put, ${inFlight} in flight: session vs etcd's fastest generator`,
      ...atLeast(2.5, "x", { aim: 4 }),
      values: ratioQuery(
        metricQuery(`put/${inFlight}/128B`, quorateSession),
        maxThroughput(`put/${inFlight}/128B`, etcdContenders),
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
      ...atMost(1, "x", { aim: 0.8 }),
      values: ratioToBaseline("put/1/128B", ours, theirs, "meanMs"),
    }),
  ),
  {
    measure: "linearizable get, 256 in flight: unary gRPC (h2load)",
    ...atLeast(1.2, "x"),
    values: ratioToBaseline("get/256/128B", quorateH2load, etcdH2load),
  },
  {
    measure: "linearizable get, 256 in flight: session vs etcd's fastest generator",
    ...atLeast(4, "x"),
    values: ratioQuery(metricQuery("get/256/128B", quorateSession), maxThroughput("get/256/128B", etcdContenders)),
  },
  {
    measure: "read-modify-write, 256 in flight: unary gRPC vs etcd's get and txn, both through grpc-js",
    ...atLeast(2, "x"),
    values: ratioToBaseline("modify/256/128B", quorateUnary, etcdUnary),
  },
  {
    measure: "read-modify-write, 256 in flight: unary gRPC vs etcd's get and put, both through h2load",
    ...atLeast(2, "x"),
    values: ratioQuery(metricQuery("modify/256/128B", quorateH2load), bestEtcdModifyRates),
  },
  {
    measure: "read-modify-write, 256 in flight: session vs etcd's get and txn through grpc-js",
    ...atLeast(6, "x"),
    values: ratioToBaseline("modify/256/128B", quorateSession, etcdUnary),
  },
  {
    measure: "read-modify-write, 256 in flight: session vs etcd's get and put through h2load, if faster",
    ...atLeast(6, "x"),
    values: ratioQuery(metricQuery("modify/256/128B", quorateSession), bestEtcdModifyRates),
  },
  ...[
    ["grpc-js", quorateUnary],
    ["session vs grpc-js", quorateSession],
  ].map(
    ([name, ours = ""]): Target => ({
      measure: `list of 1,000 keys, sequential: mean latency vs etcd, ${name}`,
      ...atMost(1, "x"),
      values: ratioToBaseline("list/1/128B", ours, etcdUnary, "meanMs"),
    }),
  ),
  {
    measure: "one hot key, 1024 in flight: session",
    ...atLeast(50_000, "/s"),
    values: metricQuery("hot/1024/128B", quorateSession),
  },
  {
    measure: "one hot key, 1024 in flight: failed operations",
    ...atMost(0, "failed"),
    values: metricQuery("hot/1024/128B", quorateSession, "failed"),
  },
];
