import { changeCellId } from "../scenarios/change.ts";
import { faults, faultsId } from "../scenarios/faults.ts";
import { labelForWaiters, handoverId } from "../scenarios/locks.ts";
import { labelForClusterSize, membersId } from "../scenarios/members.ts";
import { idleId, messageContenders, messageWorkloads } from "../scenarios/messages.ts";
import { repairId } from "../scenarios/repair.ts";
import { labelForKeyCount, scaleCellId } from "../scenarios/scale.ts";
import { nearestRoundTripMs, regions, wideAreaId } from "../scenarios/wide-area.ts";
import { layouts, witnessId } from "../scenarios/witness.ts";
import { contenders } from "../workloads/contenders.ts";
import { listCellId } from "../workloads/lists.ts";
import { sharedKeysCellId } from "../workloads/shared.ts";
import { watchCellId } from "../workloads/watches.ts";
import { maxThroughput, metricQuery, ratioOfMetrics, ratioQuery, ratioToBaseline } from "./results.ts";
import { zipSeries } from "../samples/statistics.ts";
import { atLeast, atMost, type Target } from "./targets.ts";

const { etcdH2loadAlone, etcdUnary, quorateSession, quorateSessions, quorateUnary } = contenders;

const largest = scaleCellId(10_000_000);

const faultTargets: readonly Target[] = faults
  .filter((fault) => fault !== "calm")
  .flatMap((fault): Target[] => [
    {
      measure: `longest client pause at a healthy node, in excess of the fault-free run: ${fault}`,
      ...atMost(100, "ms"),
      values: (results) =>
        zipSeries(
          metricQuery(faultsId, "quorate", `${fault}GapMs`)(results),
          metricQuery(faultsId, "quorate", "calmGapMs")(results),
          (under, calm) => Math.max(0, under - calm),
        ),
    },
    {
      measure: `failed operations at healthy nodes: ${fault}`,
      ...atMost(0, "failed"),
      values: metricQuery(faultsId, "quorate", `${fault}Failed`),
    },
  ]);

const shared = sharedKeysCellId(256);

const sharedTargets: readonly Target[] = [
  {
    measure: "put of shared keys through all nodes, 256 in flight: grpc-js vs etcd's leader",
    ...atLeast(1, "x"),
    values: ratioToBaseline(shared, quorateUnary, etcdUnary),
  },
  {
    measure: "put of shared keys, one session per node, vs etcd's fastest generator",
    ...atLeast(1.3, "x"),
    values: ratioQuery(metricQuery(shared, quorateSessions), maxThroughput(shared, [etcdH2loadAlone, etcdUnary])),
  },
  {
    measure: "put of shared keys, one session per node: CPU time per put vs a single session",
    ...atMost(1.6, "x"),
    values: ratioToBaseline(shared, quorateSessions, quorateSession, "nodeMicros"),
  },
];

const wideAreaTargets: readonly Target[] = regions.map((region) => ({
  measure: `wide area, read-modify-write in ${region}: median latency vs round-trip time to the nearest node`,
  ...atMost(1.1, "x"),
  values: (results) => {
    const latencies = metricQuery(wideAreaId, "quorate", `${region}P50Ms`)(results);
    return new Map([...latencies].map(([repetition, ms]) => [repetition, ms / nearestRoundTripMs(region)]));
  },
}));

const manyKeysTargets: readonly Target[] = [
  ...[
    ["through grpc-js", quorateUnary],
    ["through a session", quorateSession],
  ].map(
    ([client = "", ours = ""]): Target => ({
      measure: `list of 1,000 keys ${client} vs etcd's linearizable range`,
      ...atLeast(1, "x"),
      values: ratioToBaseline(listCellId(1_000), ours, etcdUnary),
    }),
  ),
  {
    measure: "10,000 watchers at 1,000 puts/s: p99 latency from put to delivery",
    ...atMost(100, "ms"),
    values: metricQuery(watchCellId(10_000), quorateSession, "p99Ms"),
  },
  {
    measure: "10,000 watchers: put throughput with vs without watchers",
    ...atLeast(0.8, "x"),
    values: ratioOfMetrics(watchCellId(10_000), quorateSession, "putsPerSecond", "unwatchedPerSecond"),
  },
  {
    measure: "transfers between 2 of 10,000 accounts: session vs etcd transactions",
    ...atLeast(0.5, "x"),
    values: ratioToBaseline("txn/2", quorateSession, etcdUnary),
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
      ...atLeast(0.5, "x"),
      values: ratioToBaseline(id, messageContenders.messages, messageContenders.transactions),
    }),
  ),
  {
    measure: "100,000 idle instances: Paxos rounds",
    ...atMost(0, "/s"),
    values: metricQuery(idleId, "quorate", "roundsPerSecond"),
  },
  {
    measure: "1,000 vs 50 waiters: CPU per lock handover",
    ...atMost(2, "x"),
    values: ratioToBaseline(handoverId, labelForWaiters(1_000), labelForWaiters(50), "handoverCpuMs"),
  },
  {
    measure: "10,000,000 vs 10,000 keys: put throughput",
    ...atLeast(0.8, "x"),
    values: ratioToBaseline(largest, labelForKeyCount(10_000_000), labelForKeyCount(10_000)),
  },
  {
    measure: "10,000,000 vs 10,000 keys: resident memory of the largest node",
    ...atMost(1.5, "x"),
    values: ratioToBaseline(largest, labelForKeyCount(10_000_000), labelForKeyCount(10_000), "residentMiB"),
  },
  {
    measure: "9 vs 3 members on the same CPUs: put throughput",
    ...atLeast(0.3, "x"),
    values: ratioToBaseline(membersId, labelForClusterSize(9), labelForClusterSize(3)),
  },
  {
    measure: "2 voters and a witness vs 3 voters: put throughput",
    ...atLeast(1, "x"),
    values: ratioToBaseline(witnessId, layouts.witness, layouts.voters),
  },
  {
    measure: "catch-up time of a member that missed 1,000 writes among 100,000 keys",
    ...atMost(10_000, "ms"),
    values: metricQuery(repairId, "quorate", "wholeMs"),
  },
  {
    measure: "rejoining member: foreground p99 with vs without catch-up",
    ...atMost(1.5, "x"),
    values: ratioOfMetrics(repairId, "quorate", "duringP99Ms", "withoutP99Ms"),
  },
  {
    measure: "change from 3 to 4 members with 1,000,000 keys: keys copied",
    ...atLeast(50_000, "/s"),
    values: metricQuery(changeCellId(1_000_000), "quorate", "copyPerSecond"),
  },
  {
    measure: "change from 3 to 4 members: foreground p99 during vs before the change",
    ...atMost(2, "x"),
    values: ratioOfMetrics(changeCellId(1_000_000), "quorate", "duringP99Ms", "beforeP99Ms"),
  },
];
