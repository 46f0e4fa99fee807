import { type Arguments, type Mode, selectCells } from "./arguments.ts";
import { limitsCell } from "./limits/cell.ts";
import { changeCell, changedKeys } from "./scenarios/change.ts";
import { faultsCell } from "./scenarios/faults.ts";
import { handoverCell, reclaimCell } from "./scenarios/locks.ts";
import { membersCell } from "./scenarios/members.ts";
import { idleCell, messageCell, messageWorkloads } from "./scenarios/messages.ts";
import { repairCell } from "./scenarios/repair.ts";
import { replicationCell } from "./scenarios/replication.ts";
import { keyCounts, scaleCell } from "./scenarios/scale.ts";
import { wideAreaCell } from "./scenarios/wide-area.ts";
import { witnessCell } from "./scenarios/witness.ts";
import { applicationCell, applications, starvationCell } from "./workloads/applications.ts";
import { type Cell, type Context, VALUE_BYTES } from "./workloads/cell.ts";
import { listCell, listedKeys } from "./workloads/lists.ts";
import { sharedKeysCell, sharedInFlight } from "./workloads/shared.ts";
import { throughputCell, type ThroughputOperation } from "./workloads/throughput.ts";
import { transferCell, transfers } from "./workloads/transfers.ts";
import { watchCell, watcherCounts } from "./workloads/watches.ts";

/** The cells to measure, with their repetitions and durations. */
export interface Plan extends Pick<Context, "repetitions" | "warmUpMs" | "measureMs" | "jitWarmUpMs"> {
  readonly mode: Mode;
  readonly cells: readonly Cell[];
  /** The number of keys that loads choose from. */
  readonly keys: number;
}

const KIBIBYTE = 1024;

const timings: Readonly<Record<Mode, Omit<Plan, "mode" | "cells">>> = {
  quick: { repetitions: 1, warmUpMs: 500, measureMs: 1_500, jitWarmUpMs: 0, keys: 3_000 },
  normal: { repetitions: 5, warmUpMs: 500, measureMs: 1_800, jitWarmUpMs: 12_000, keys: 10_000 },
  full: { repetitions: 5, warmUpMs: 2_000, measureMs: 6_000, jitWarmUpMs: 12_000, keys: 10_000 },
};

/** Builds the plan for a command line. Throws a `UsageError` if it selects no cell. */
export function buildPlan({ mode, repetitions, only }: Arguments): Plan {
  const cells = selectCells(cellsForMode(mode), only);
  return { mode, cells, ...timings[mode], repetitions: repetitions ?? timings[mode].repetitions };
}

/** The cells that the normal and the full run share. */
const commonCells: readonly Cell[] = [
  ...sharedInFlight.map(sharedKeysCell),
  ...listedKeys.map(listCell),
  ...watcherCounts.map(watchCell),
  ...transfers.map(transferCell),
  ...messageWorkloads.map(messageCell),
  ...applications.map(applicationCell),
  starvationCell(),
  witnessCell(),
];

function cellsForMode(mode: Mode): readonly Cell[] {
  switch (mode) {
    case "quick":
      return [
        limitsCell(VALUE_BYTES),
        ...throughputCells(["put", "get", "modify"], [256], VALUE_BYTES),
        ...applications.map(applicationCell),
      ];
    case "normal":
      return [
        limitsCell(VALUE_BYTES),
        ...throughputCells(["put", "get", "modify"], [1, 256, 1024], VALUE_BYTES),
        throughputCell("hot", 1024, VALUE_BYTES),
        throughputCell("list", 1, VALUE_BYTES),
        throughputCell("list", 16, VALUE_BYTES),
        ...commonCells,
        faultsCell(),
        repairCell(),
        replicationCell(),
      ];
    case "full":
      return [
        faultsCell(),
        repairCell(),
        ...commonCells,
        replicationCell(),
        wideAreaCell(),
        membersCell(),
        handoverCell(),
        reclaimCell(100_000),
        idleCell(100_000),
        ...keyCounts.map(scaleCell),
        ...changedKeys.map(changeCell),
        ...[VALUE_BYTES, 4 * KIBIBYTE, 256 * KIBIBYTE].flatMap((valueBytes) => [
          limitsCell(valueBytes),
          ...throughputCells(["put", "get", "modify", "mixed", "hot"], [1, 16, 64, 256, 1024], valueBytes),
        ]),
      ];
  }
}

function throughputCells(
  operations: readonly ThroughputOperation[],
  inFlight: readonly number[],
  valueBytes: number,
): readonly Cell[] {
  return inFlight.flatMap((count) => operations.map((operation) => throughputCell(operation, count, valueBytes)));
}
