import { actorSuite } from "../actors/suite.ts";
import { limitMiB } from "../growth/sized-cluster.ts";
import { growthSizes, growthSuite } from "../growth/suite.ts";
import { messageSuites } from "../scenarios/messages.ts";
import { overloadSuite } from "../scenarios/overload.ts";
import { nearestRoundTripMs, regions, regionsSuite } from "../scenarios/regions.ts";
import { storageSuites } from "../scenarios/storage.ts";
import { transferSuite } from "../scenarios/transfer.ts";

/** Identifies a measured value. */
export interface Figure {
  readonly cell: string;
  /** Default: `perSecond`. */
  readonly metric?: string;
  readonly variant?: string;
  /** Default: the system that is judged. */
  readonly system?: string;
}

/** A bound on a figure of the first system. Without a bound, the figure is only shown, for every system. */
export interface Goal extends Figure {
  /** Divides the figure by a baseline, which differs from it in these fields. */
  readonly over?: Partial<Figure>;
  readonly min?: number;
  readonly max?: number;
}

const etcd = { system: "etcd" };
const previous = { system: "previous" };
const restate = { system: "restate" };

const throughputOverEtcd = {
  "example/put": 2,
  "stock/get": 1.1,
  "stock/put": 1,
  "stock/first-put": 0.85,
  "stock/put-12": 1,
  "stock/get-1": 1.3,
  "stock/put-1": 1,
  "plain/put": 2.5,
  "core/first-put": 1,
  "core/idempotent": 1.5,
  "core/transfers-10": 1.5,
  "core/transfers-3000": 2,
  "app/ttl": 3,
  "app/beside-large": 1,
  "app/shared": 3.5,
  "gateway/put": 0.8,
  "gateway/get": 0.8,
  "modify/256/128B": 6,
  "unary/modify/256/128B": 2,
  "unary/shared/256": 1,
  "txn/2": 0.5,
};

/** A step is judged by those of these metrics that it reports. */
const growthGoals = growthSizes
  .flatMap((size) => growthSuite(size).cells)
  .flatMap(({ id: cell, step }): Goal[] => [
    { cell, variant: "whole", metric: "peakAnonymousMiB", max: limitMiB },
    { cell, variant: "whole", metric: "afterReadyMs", max: 2_000 },
    { cell, variant: "whole", metric: "timeouts", max: 0 },
    ...["nodeMicros", "resumeMs", ...(step === "idle" ? ["heapMiB"] : [])].map((metric) => ({
      cell,
      variant: "whole",
      metric,
      over: { variant: "tenth" },
      max: 2,
    })),
  ]);

const transferGoals = transferSuite.cells.flatMap(({ id: cell, megabits, replaces }): Goal[] => [
  { cell, metric: "failedChanges", max: 0 },
  ...(megabits === undefined
    ? [{ cell, metric: "changeMs", over: previous, max: 1 }]
    : [
        { cell, metric: "timeOverLink", max: replaces === true ? 3 : 1.3 },
        { cell, metric: "sentPerByte", max: 3 },
      ]),
  { cell, metric: "changeMs", over: etcd },
  { cell, metric: "failedPuts", max: 0 },
  { cell, metric: "slowestPutMs", max: 1_000 },
]);

const overloadGoals = overloadSuite.cells.flatMap(({ id: cell, factor }): Goal[] => [
  // Below this, the generator has not kept up, and the other figures describe a milder overload.
  { cell, metric: "offered", min: 0.9 * factor },
  { cell, metric: "goodput", min: { 2: 0.8, 5: 0.6, 20: 0.3 }[factor] },
  { cell, metric: "unknownPercent", max: 2 },
  { cell, metric: "lostLeases", max: 0 },
  { cell, metric: "recoveryMs", max: 2_000 },
]);

/** Bounds the mean latency in each region, relative to etcd's with its leader in the best one. */
function regionGoals(maxOf: (cell: string, region: (typeof regions)[number]) => number): Goal[] {
  return regionsSuite.cells.flatMap(({ id: cell }) =>
    regions.map((region) => ({ cell, metric: `${region}MeanMs`, over: etcd, max: maxOf(cell, region) })),
  );
}

/** The report shows the goals whose figures were measured. */
export const goals: readonly Goal[] = [
  ...Object.entries(throughputOverEtcd).map(([cell, min]) => ({ cell, over: etcd, min })),
  ...["put/1/128B", "list/1/128B", "list/1000"]
    .flatMap((cell) => [cell, `unary/${cell}`])
    .map((cell) => ({ cell, metric: "meanMs", over: etcd, max: 1 })),
  ...["put", "get", "get-1"]
    .flatMap((name) => [`stock/${name}`, `burst/${name}`])
    .map((cell) => ({ cell, metric: "nodeMicros", over: previous, max: 1.05 })),
  ...["app/ttl", "core/idempotent", "contention/one-distant/idempotent"].map((cell) => ({
    cell,
    over: previous,
    min: 0.9,
  })),
  { cell: "stock/large", metric: "meanMs", over: etcd, max: 1.5 },
  { cell: "bulk/10000", metric: "deleteMs", over: etcd, max: 5 },
  { cell: "bulk/10000", metric: "listMs", over: etcd, max: 2.5 },
  { cell: "bulk/10000", metric: "importMs", over: etcd, max: 1 },
  { cell: "bulk/10000", metric: "getMs", over: etcd },
  { cell: "backup/100000", metric: "backupMs", over: etcd },
  { cell: "stock/memory", metric: "loadedMiB", over: etcd, max: 2.5 },
  { cell: "stock/memory", metric: "idleMiB", over: { metric: "startupMiB" }, max: 1.5 },
  { cell: "core/transfers-10", metric: "p99Ms", over: etcd, max: 1 },
  { cell: "app/starvation", metric: "longestGapMs", over: etcd, max: 1 },
  { cell: "app/starvation", metric: "failed", max: 0 },
  { cell: "gateway/put-latency", metric: "p50Ms", over: etcd, max: 2.5 },
  { cell: "gateway/forwarded-latency", metric: "p50Ms", over: etcd, max: 2.5 },
  { cell: "actors/workflow-latency", metric: "p50Ms", over: restate, max: 1 },
  { cell: "actors/workflows", over: restate, min: 3 },
  ...actorSuite.cells.map(({ id }) => ({ cell: id, over: previous, min: 0.97 })),
  ...storageSuites.flatMap(({ cells }) => cells).map(({ id }) => ({ cell: id, over: previous, min: 0.9 })),
  { cell: "storage/start", metric: "firstStartMs", over: previous },
  { cell: "storage/start", metric: "secondStartMs", over: previous, max: 1.1 },
  { cell: "hot/1024/128B", min: 50_000 },
  { cell: "hot/1024/128B", metric: "failed", max: 0 },
  { cell: "shared/256", metric: "nodeMicros", over: { cell: "put/256/128B" }, max: 1.6 },
  { cell: "watch/10000", metric: "p99Ms", max: 100 },
  { cell: "watch/10000", metric: "putsPerSecond", over: { metric: "unwatchedPerSecond" }, min: 0.8 },
  ...["pause", "isolate", "kill"].flatMap((fault) => [
    { cell: "faults", metric: `${fault}ExcessGapMs`, max: 100 },
    { cell: "faults", metric: `${fault}Failed`, max: 0 },
  ]),
  ...regions.map((name) => ({ cell: "regions/modify", metric: `${name}MeanMs`, max: 1.1 * nearestRoundTripMs[name] })),
  // Only in its leader's region does etcd take one round trip to the nearest majority.
  ...regionGoals((cell, region) => (cell.includes("shared") ? 2.1 : region === "W2" ? 1.25 : 1)),
  ...messageSuites
    .flatMap(({ cells }) => cells)
    .map(({ id }) => ({ cell: id, variant: "messages", over: { variant: "transactions" }, min: 0.5 })),
  { cell: "messages/idle", variant: "populated", metric: "roundsPerSecond", max: 0 },
  { cell: "locks/handover", variant: "1000 waiters", metric: "handoverCpuMs", over: { variant: "50 waiters" }, max: 2 },
  { cell: "scale/10000000", variant: "large", over: { variant: "baseline" }, min: 0.8 },
  { cell: "scale/10000000", variant: "large", metric: "largestMiB", over: { variant: "baseline" }, max: 1.5 },
  ...growthGoals,
  { cell: "members", variant: "9 members", over: { variant: "3 members" }, min: 0.3 },
  { cell: "witness", variant: "witness", over: { variant: "3 voters" }, min: 1 },
  { cell: "repair", metric: "catchUpMs", max: 10_000 },
  { cell: "repair", metric: "duringP99Ms", over: { metric: "withoutP99Ms" }, max: 1.5 },
  { cell: "change/1000000", metric: "copyPerSecond", min: 50_000 },
  { cell: "change/1000000", metric: "duringP99Ms", over: { metric: "beforeP99Ms" }, max: 2 },
  ...transferGoals,
  ...overloadGoals,
  { cell: "failover", metric: "longestPauseMs" },
  { cell: "core/transfers-3000", metric: "nodeMicros", over: { cell: "cost/gets-and-puts" } },
  { cell: "core/transfers-3000", metric: "nodeMicros", over: { cell: "cost/transfers-one-node" } },
  { cell: "distant/transfers", over: { cell: "distant/transfers-one-node" } },
  { cell: "distant/hot-txns", over: { cell: "distant/hot-txns-one-node" } },
];

/** The goals of `quorate-etcd --data-dir`, which also maintains etcd's log and history. */
export const memberGoals: readonly Goal[] = [
  ...["stock/put", "stock/get"].map((cell) => ({ cell, over: etcd, min: 0.8 })),
  ...["stock/put-1", "stock/get-1", "stock/large"].map((cell) => ({ cell, over: etcd, min: 0.6 })),
  { cell: "stock/large", metric: "failed", max: 0 },
  { cell: "stock/memory", metric: "loadedMiB", over: etcd, max: 4 },
  ...regionGoals((cell) => (cell === "regions/get" || cell === "regions/list" ? 1.25 : 2.1)),
];
