import { actorSuite } from "./actors/suite.ts";
import type { Mode } from "./arguments.ts";
import { growthSizes, growthSuite } from "./growth/suite.ts";
import { backupSuite, bulkSuite } from "./scenarios/bulk.ts";
import { burstSuite } from "./scenarios/bursts.ts";
import { changeSuite } from "./scenarios/change.ts";
import { contentionSuites } from "./scenarios/contention.ts";
import { failoverSuite } from "./scenarios/failover.ts";
import { faultsSuite } from "./scenarios/faults.ts";
import { historySuite, retryingSuite } from "./scenarios/instances.ts";
import { handoverSuite, reclaimSuite } from "./scenarios/locks.ts";
import { memorySuite } from "./scenarios/memory.ts";
import { idleSuite, messageSuites } from "./scenarios/messages.ts";
import { overloadSuite } from "./scenarios/overload.ts";
import { regionsSuite } from "./scenarios/regions.ts";
import { repairSuite } from "./scenarios/repair.ts";
import { replicationSuite } from "./scenarios/replication.ts";
import { startSuite } from "./scenarios/start.ts";
import { storageSuites } from "./scenarios/storage.ts";
import { transferSuite } from "./scenarios/transfer.ts";
import { watchSuite } from "./scenarios/watches.ts";
import type { Suite } from "./suite.ts";
import { applicationSuites, gatewaySuite } from "./workloads/applications.ts";
import { membersSuite, scaleSuite, witnessSuite } from "./workloads/cluster-variants.ts";
import { coordinationSuites } from "./workloads/coordination.ts";
import { operationSuites } from "./workloads/operations.ts";
import { exampleSuite, stockLargeSuite, stockSuite } from "./workloads/stock.ts";

/** The cells that each mode runs without `--only`. */
export const defaultPatterns: Readonly<Record<Mode, readonly string[]>> = {
  quick: ["plain/*", "core/*", "stock/*put*", "stock/get*", "gateway/*", "actors/*"],
  overview: [
    "plain/*",
    "core/*",
    "stock/*put",
    "stock/get",
    "stock/*-1",
    "stock/large",
    "actors/*",
    "regions/*",
    "failover",
  ],
  normal: ["*"],
  full: ["*"],
};

/** The suites of a run, in the order of measurement. */
export function listSuites({
  isFull,
  hasGateway,
}: Readonly<Record<"isFull" | "hasGateway", boolean>>): readonly Suite[] {
  const longSuites = [
    membersSuite,
    handoverSuite,
    reclaimSuite(100_000),
    retryingSuite(100_000),
    idleSuite(100_000),
    ...[100_000, 1_000_000, 10_000_000].map(scaleSuite),
    ...[10_000, 1_000_000].map(changeSuite),
    ...growthSizes.map(growthSuite),
  ];
  return [
    ...(hasGateway ? [gatewaySuite] : []),
    stockSuite,
    stockLargeSuite,
    exampleSuite,
    memorySuite,
    burstSuite,
    bulkSuite(10_000),
    backupSuite(100_000),
    ...applicationSuites,
    ...coordinationSuites,
    actorSuite,
    ...operationSuites(isFull),
    watchSuite,
    ...messageSuites,
    historySuite(1_000),
    regionsSuite,
    ...contentionSuites,
    witnessSuite,
    failoverSuite,
    faultsSuite,
    repairSuite,
    transferSuite,
    overloadSuite,
    replicationSuite,
    ...storageSuites,
    startSuite(1_000_000, "previous"),
    ...(isFull ? longSuites : []),
  ];
}
