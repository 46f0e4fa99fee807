import { changeId } from "../scenarios/change.ts";
import { faults, faultsId } from "../scenarios/faults.ts";
import { handoverContender, handoverId } from "../scenarios/locks.ts";
import { membersContender, membersId } from "../scenarios/members.ts";
import { idleId, messageContenders, messageWorkloads } from "../scenarios/messages.ts";
import { repairId } from "../scenarios/repair.ts";
import { scaleContender, scaleId } from "../scenarios/scale.ts";
import { nearestRoundTripMs, regions, wideAreaId } from "../scenarios/wide-area.ts";
import { layouts, witnessId } from "../scenarios/witness.ts";
import { contenders } from "../workloads/contenders.ts";
import { listId } from "../workloads/lists.ts";
import { sharedId } from "../workloads/shared.ts";
import { watchId } from "../workloads/watches.ts";
import type { Results } from "./results.ts";
import { maxOfSeries, zipSeries, ratios, series } from "../samples/statistics.ts";
import type { Target } from "./targets.ts";

const metricSeries = (results: Results, cell: string, contender: string, metric: string): ReadonlyMap<number, number> =>
  series(results.get(cell) ?? [], contender, metric);

/** A contender's metric as a multiple of a metric in the same run. */
const metricRatio =
  (cell: string, [over, overMetric]: readonly [string, string], [under, underMetric]: readonly [string, string]) =>
  (results: Results): ReadonlyMap<number, number> =>
    ratios(metricSeries(results, cell, over, overMetric), metricSeries(results, cell, under, underMetric));

const largest = scaleId(10_000_000);

const faultTargets: readonly Target[] = faults
  .filter((fault) => fault !== "calm")
  .flatMap((fault): Target[] => [
    {
      measure: `longest client pause at a healthy node, in excess of the fault-free run: ${fault}`,
      sense: "at most",
      required: 100,
      unit: "ms",
      values: (results) =>
        zipSeries(
          metricSeries(results, faultsId, "quorate", `${fault}GapMs`),
          metricSeries(results, faultsId, "quorate", "calmGapMs"),
          (under, calm) => Math.max(0, under - calm),
        ),
    },
    {
      measure: `failed operations at healthy nodes: ${fault}`,
      sense: "at most",
      required: 0,
      unit: "failed",
      values: (results) => metricSeries(results, faultsId, "quorate", `${fault}Failed`),
    },
  ]);

const shared = sharedId(256);

const sharedTargets: readonly Target[] = [
  {
    measure: "put of shared keys through all nodes, 256 in flight: grpc-js vs etcd's leader",
    sense: "at least",
    required: 1,
    unit: "x",
    values: metricRatio(shared, [contenders.quorateUnary, "perSecond"], [contenders.etcdUnary, "perSecond"]),
  },
  {
    measure: "put of shared keys, one session per node, vs etcd's fastest generator",
    sense: "at least",
    required: 1.3,
    unit: "x",
    values: (results) =>
      ratios(
        metricSeries(results, shared, contenders.quorateSessions, "perSecond"),
        maxOfSeries(
          [contenders.etcdH2loadAlone, contenders.etcdUnary].map((etcd) =>
            metricSeries(results, shared, etcd, "perSecond"),
          ),
        ),
      ),
  },
  {
    measure: "put of shared keys, one session per node: CPU time per put vs a single session",
    sense: "at most",
    required: 1.6,
    unit: "x",
    values: metricRatio(shared, [contenders.quorateSessions, "nodeMicros"], [contenders.quorateSession, "nodeMicros"]),
  },
];

const wideAreaTargets: readonly Target[] = regions.map((region) => ({
  measure: `wide area, read-modify-write in ${region}: median latency vs round-trip time to the nearest node`,
  sense: "at most",
  required: 1.1,
  unit: "x",
  values: (results) =>
    new Map(
      [...metricSeries(results, wideAreaId, "quorate", `${region}P50Ms`)].map(([repetition, ms]) => [
        repetition,
        ms / nearestRoundTripMs(region),
      ]),
    ),
}));

const manyKeysTargets: readonly Target[] = [
  ...[
    ["through grpc-js", contenders.quorateUnary],
    ["through a session", contenders.quorateSession],
  ].map(
    ([client = "", ours = ""]): Target => ({
      measure: `list of 1,000 keys ${client} vs etcd's linearizable range`,
      sense: "at least",
      required: 1,
      unit: "x",
      values: metricRatio(listId(1_000), [ours, "perSecond"], [contenders.etcdUnary, "perSecond"]),
    }),
  ),
  {
    measure: "10,000 watchers at 1,000 puts/s: p99 latency from put to delivery",
    sense: "at most",
    required: 100,
    unit: "ms",
    values: (results) => metricSeries(results, watchId(10_000), contenders.quorateSession, "p99Ms"),
  },
  {
    measure: "10,000 watchers: put throughput with vs without watchers",
    sense: "at least",
    required: 0.8,
    unit: "x",
    values: metricRatio(
      watchId(10_000),
      [contenders.quorateSession, "putsPerSecond"],
      [contenders.quorateSession, "unwatchedPerSecond"],
    ),
  },
  {
    measure: "transfers between 2 of 10,000 accounts: session vs etcd transactions",
    sense: "at least",
    required: 0.5,
    unit: "x",
    values: metricRatio("txn/2", [contenders.quorateSession, "perSecond"], [contenders.etcdUnary, "perSecond"]),
  },
];

/**
 * The targets for shared keys, faults, lists, watches, transactions, wide-area latency, scale and membership changes.
 */
export const scenarioTargets: readonly Target[] = [
  ...faultTargets,
  ...sharedTargets,
  ...manyKeysTargets,
  ...wideAreaTargets,
  ...messageWorkloads.map(
    ({ id, title }): Target => ({
      measure: `messages vs two-key transactions: ${title}`,
      sense: "at least",
      required: 0.5,
      unit: "x",
      values: metricRatio(id, [messageContenders.messages, "perSecond"], [messageContenders.transactions, "perSecond"]),
    }),
  ),
  {
    measure: "100,000 idle instances: Paxos rounds",
    sense: "at most",
    required: 0,
    unit: "/s",
    values: (results) => metricSeries(results, idleId, "quorate", "roundsPerSecond"),
  },
  {
    measure: "1,000 vs 50 waiters: CPU per lock handover",
    sense: "at most",
    required: 2,
    unit: "x",
    values: metricRatio(
      handoverId,
      [handoverContender(1_000), "handoverCpuMs"],
      [handoverContender(50), "handoverCpuMs"],
    ),
  },
  {
    measure: "10,000,000 vs 10,000 keys: put throughput",
    sense: "at least",
    required: 0.8,
    unit: "x",
    values: metricRatio(largest, [scaleContender(10_000_000), "perSecond"], [scaleContender(10_000), "perSecond"]),
  },
  {
    measure: "10,000,000 vs 10,000 keys: resident memory of the largest node",
    sense: "at most",
    required: 1.5,
    unit: "x",
    values: metricRatio(largest, [scaleContender(10_000_000), "residentMiB"], [scaleContender(10_000), "residentMiB"]),
  },
  {
    measure: "9 vs 3 members on the same CPUs: put throughput",
    sense: "at least",
    required: 0.3,
    unit: "x",
    values: metricRatio(membersId, [membersContender(9), "perSecond"], [membersContender(3), "perSecond"]),
  },
  {
    measure: "2 voters and a witness vs 3 voters: put throughput",
    sense: "at least",
    required: 1,
    unit: "x",
    values: metricRatio(witnessId, [layouts.witness, "perSecond"], [layouts.voters, "perSecond"]),
  },
  {
    measure: "catch-up time of a member that missed 1,000 writes among 100,000 keys",
    sense: "at most",
    required: 10_000,
    unit: "ms",
    values: (results) => metricSeries(results, repairId, "quorate", "wholeMs"),
  },
  {
    measure: "rejoining member: foreground p99 with vs without catch-up",
    sense: "at most",
    required: 1.5,
    unit: "x",
    values: metricRatio(repairId, ["quorate", "duringP99Ms"], ["quorate", "withoutP99Ms"]),
  },
  {
    measure: "change from 3 to 4 members with 1,000,000 keys: keys copied",
    sense: "at least",
    required: 50_000,
    unit: "/s",
    values: (results) => metricSeries(results, changeId(1_000_000), "quorate", "copyPerSecond"),
  },
  {
    measure: "change from 3 to 4 members: foreground p99 during vs before the change",
    sense: "at most",
    required: 2,
    unit: "x",
    values: metricRatio(changeId(1_000_000), ["quorate", "duringP99Ms"], ["quorate", "beforeP99Ms"]),
  },
];
