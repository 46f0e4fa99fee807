import type { StoreId } from "@quorate/synod";
import type { ChangeAssessment } from "../assessment.ts";
import type {
  ChangeLimits,
  ChangeResult,
  ConfigurationIds,
  Copies,
  Effect,
  Page,
  Phase,
  Progress,
  ScanPage,
} from "../change.ts";
import { type ChangeIdentity, changeOf, nodeNamesOf } from "../change-record.ts";
import { joiningMembersOf } from "../commit-rule.ts";
import {
  type AbortReason,
  type Joint,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  type Stable,
  storesIn,
  membersNotIn,
} from "../configuration.ts";
import { type PlanEntry, namesOf } from "../plan.ts";
import { votersIn } from "../roles.ts";

/** A chosen joint configuration. */
export type JointEntry = ConfigurationEntry & { readonly configuration: Joint };

/** A chosen stable configuration. */
export type StableEntry = ConfigurationEntry & { readonly configuration: Stable };

/**
 * The first stage of a change: identifying the new nodes and checking that the required majorities are reachable (R10).
 */
export interface Probing {
  readonly kind: "probing";
  /** The configuration from which the change starts. */
  readonly current: StableEntry;
  /** The plan for each requested member. */
  readonly entries: readonly PlanEntry[];
  /** The cluster's id. */
  readonly cluster: string;
  /** The base version of the wire and storage formats that new members must use. */
  readonly version: number;
  /** Whether the change ends after the probe, because it is a dry run or the members are already as requested. */
  readonly probesOnly: boolean;
  /** The identity that the requester gave the change. */
  readonly identity?: ChangeIdentity | undefined;
  /** Present if wiped members are replaced (R58). */
  readonly wiped?: WipedSearch | undefined;
  /** When this stage began. */
  readonly sinceMs: number;
  /** The member entries of the nodes that answered the probe, by address. */
  readonly joining: ReadonlyMap<string, Member>;
  /** The current members that have answered. */
  readonly reached: ReadonlySet<StoreId>;
  /** The nodes that have answered, but whose disks are full. */
  readonly full?: ReadonlySet<StoreId>;
  /** The host's latest assessment of the new members. */
  readonly assessment?: ChangeAssessment;
  /** Whether that assessment is the first and arrived late, so that an objection must be confirmed by another. */
  readonly isProvisional?: boolean;
  /** The last error for each address that has not answered. */
  readonly silences: ReadonlyMap<string, string>;
}

/** The search for members whose node has lost its store (R58). */
export interface WipedSearch {
  /** Whether a member that stays at its address may still answer, with its own store or another. */
  readonly isOpen: boolean;
  /** Whether the change ends after the probe even if it finds one. */
  readonly isDryRun: boolean;
}

/** The stage that proposes the joint configuration. */
export interface Entering {
  readonly kind: "entering";
  /** The configuration from which the change starts. */
  readonly current: StableEntry;
  /** The proposed joint configuration. */
  readonly joint: Joint;
  /** Whether an abort was requested. The coordinator then only finds out whether the proposal was chosen. */
  readonly aborting: boolean;
  /** When this stage began. */
  readonly sinceMs: number;
}

/** A batch of copies that is being sent to the new members. */
export interface CopyBatch {
  /** The batch's sequence number, which replies refer to. */
  readonly number: number;
  /** The values to copy. */
  readonly copies: Copies;
  /** The size of the keys and values. */
  readonly bytes: number;
  /** The size of the copies that at least one store is missing. */
  readonly sentBytes: number;
  /** The copies that each store in the new set is missing. */
  readonly lacking: ReadonlyMap<StoreId, Copies>;
  /** The stores in the new set that have the entire batch on disk (R6). */
  readonly holders: ReadonlySet<StoreId>;
  /** The number of keys whose copy a store rejected. Each must be rewritten by a Paxos round. */
  readonly refused: number;
  /** When the batch was created. */
  readonly sinceMs: number;
}

/** The state of a catch-up by copying. The next key range is scanned while earlier batches are still in flight. */
export interface BulkCopy {
  readonly kind: "bulk-copy";
  /** The key after which the current or next range starts. */
  readonly cursor: string | undefined;
  /**
   * Each store's page for the key range after `cursor`, or undefined if the range has not been requested yet.
   */
  readonly pages: ReadonlyMap<StoreId, ScanPage> | undefined;
  /** The parts of earlier pages that lie after `cursor`. */
  readonly remainders?: ReadonlyMap<StoreId, ScanPage> | undefined;
  /** Whether the current range is read from all responsive old voters, because the first ones disagreed (R43). */
  readonly asksAll?: boolean;
  /** When the current range was requested. */
  readonly pagesSinceMs: number;
  /** Whether all ranges have been scanned. */
  readonly isScanned: boolean;
  /** Stores that did not answer in time, and are therefore asked last. */
  readonly slow: ReadonlySet<StoreId>;
  /** The batches in flight. */
  readonly batches: readonly CopyBatch[];
  /**
   * The keys that could not be copied and still have to be rewritten by a Paxos round, each with the approximate size
   * of the key and its value.
   */
  readonly rounds: ReadonlyMap<string, number>;
  /** The number of Paxos rounds for keys that could not be copied, both pending and finished. */
  readonly roundsTotal: number;
  /** When one of `rounds` last finished, or a range was last merged while there were none. */
  readonly roundsSinceMs?: number;
  /** The earliest time at which the rate limits allow the next range to be scanned. */
  readonly notBeforeMs: number;
}

/** The catch-up is complete. The commit is proposed once the required members have answered (R31). */
export interface Committing {
  readonly kind: "commit";
  /** The stores that have answered since the catch-up completed. */
  readonly answered: ReadonlySet<StoreId>;
  /** The host's latest assessment of the new members since then. */
  readonly assessment?: ChangeAssessment;
  /** When the catch-up completed. */
  readonly sinceMs: number;
}

/**
 * The coordinator's current task in the joint configuration. `commit` is reached only after the last key range has been
 * copied to the new members (R9).
 */
export type JointTask =
  | { readonly kind: "consult"; readonly abort: AbortReason | undefined }
  | { readonly kind: "adopt" }
  | { readonly kind: "list"; readonly cursor: string | undefined; readonly pages: ReadonlyMap<StoreId, Page> }
  | {
      readonly kind: "identity-rounds";
      readonly cursor: string | undefined;
      /** The key after which the next listing starts, or undefined if this is the last range. */
      readonly bound: string | undefined;
      /** The keys of the range that are still to be copied, in order. */
      readonly waiting: readonly string[];
      readonly copying: ReadonlySet<string>;
      /** The number of keys that `copying` held when the batch started. */
      readonly batch: number;
    }
  | BulkCopy
  | Committing
  | { readonly kind: "abort"; readonly reason: AbortReason };

/** The progress counters of a catch-up. */
export type CatchUpCounters = Pick<Progress, "keysDone" | "keysTotal" | "bytesDone">;

/** The stage between the choice of the joint configuration and the choice of its successor. */
export interface InJoint extends CatchUpCounters {
  readonly kind: "joint";
  /** The chosen joint configuration. */
  readonly link: JointEntry;
  /** The current task. */
  readonly task: JointTask;
  /** The stores that have adopted the joint configuration. */
  readonly adopted: ReadonlySet<StoreId>;
  /** The stores whose last heartbeat reported a full disk. */
  readonly full?: ReadonlySet<StoreId>;
  /** When each store last answered. `sinceMs` applies to stores that have not answered yet (R10). */
  readonly heardMs: ReadonlyMap<StoreId, number>;
  /** When this stage began. */
  readonly sinceMs: number;
  /**
   * The number of batches created so far. A restarted catch-up continues this count, so that late replies to earlier
   * batches cannot match a new one.
   */
  readonly batchesTotal: number;
}

/**
 * The stage that distributes the successor of the joint configuration, whichever coordinator proposed it (R10, R11).
 */
export interface Leaving extends CatchUpCounters {
  readonly kind: "leaving";
  /** The joint configuration that is ending. */
  readonly joint: Joint;
  /** The chosen successor of the joint configuration. */
  readonly link: StableEntry;
  /** The reason for the abort, or undefined if the change was committed. */
  readonly aborted: string | undefined;
  /** The current step. */
  readonly step: "install" | "adopt" | "retire";
  /** The stores that have written the successor to their configuration register. */
  readonly installed: ReadonlySet<StoreId>;
  /** The stores that have adopted the successor. */
  readonly adopted: ReadonlySet<StoreId>;
  /** When the wait for the remaining members began, or undefined until a majority has adopted the configuration. */
  readonly sinceMs: number | undefined;
  /** The stores that had already been silent for `graceMs` when the joint stage ended. */
  readonly silent?: ReadonlySet<StoreId>;
  /** The first epoch which showed that a further change has ended, and when it was seen. */
  readonly superseded?: { readonly epoch: number; readonly sinceMs: number };
}

/** The final stage of a change. */
export interface Finished {
  readonly kind: "finished";
  /** The result of the change. */
  readonly result: ChangeResult;
  /** The final progress report. */
  readonly progress: Progress;
  /**
   * The attempts to tell stores of their removal, to which no response is awaited. The coordinator's own store comes
   * last, because it then stops voting.
   */
  readonly lastEffects: readonly Effect[];
}

/** The steps of a format level upgrade, in order (R26). */
export type UpgradeTask =
  /** Asking which format levels the members support. Nothing changes until all have answered. */
  | {
      readonly kind: "ask";
      readonly known: ReadonlyMap<StoreId, number>;
      /** The last error for each address that has not answered. */
      readonly silences: ReadonlyMap<string, string>;
    }
  /**
   * Each member records the level durably. Releases that do not support the level can then no longer open the store.
   */
  | { readonly kind: "note"; readonly noted: ReadonlySet<StoreId> }
  | { readonly kind: "decide" }
  | {
      readonly kind: "adopt";
      readonly link: StableEntry;
      readonly adopted: ReadonlySet<StoreId>;
      /** When a majority had adopted the configuration, or undefined until then. */
      readonly majorityAtMs: number | undefined;
    };

/** The stage that raises the format level, by a new epoch with the same members (R26). */
export interface Upgrading {
  readonly kind: "upgrading";
  /** The configuration from which the upgrade starts. */
  readonly current: StableEntry;
  /** The configuration to propose: the same members at the new level. */
  readonly next: Stable;
  /** Whether this is a dry run, which ends after the members have reported their levels. */
  readonly asksOnly: boolean;
  /** The current step of the upgrade. */
  readonly task: UpgradeTask;
  /** When the current step began. */
  readonly sinceMs: number;
}

/** The stage of a membership change or format level upgrade. */
export type ChangeStage = Probing | Entering | InJoint | Leaving | Upgrading | Finished;

/** The retry state of an outstanding effect. */
export interface RetryState {
  /** When the effect was last emitted. */
  readonly atMs: number;
  /** How long to wait before emitting it again. */
  readonly pauseMs: number;
}

/** The coordinator's immutable state. Each step returns a new one, and the host keeps only the latest. */
export interface ChangeState {
  /** The current stage. */
  readonly stage: ChangeStage;
  /** The coordinator's own store. */
  readonly self: StoreId;
  /** The ids of the configurations that this coordinator may propose. */
  readonly ids: ConfigurationIds;
  /** The timeouts and rate limits. */
  readonly limits: ChangeLimits;
  /**
   * Whether to commit even if a new member lacks data, or if the cluster would then lose its quorum on one more failure
   * (R31).
   */
  readonly allowDegraded: boolean;
  /** Whether the host assesses the health of the new members (R31). */
  readonly isAssessed?: boolean | undefined;
  /** The latest time that the host passed in. */
  readonly nowMs: number;
  /** The retry state of each outstanding effect. */
  readonly asked: ReadonlyMap<string, RetryState>;
  /** The last progress that was reported, if any. */
  readonly reported: Progress | undefined;
}

/** The names of the steps of a membership change: those of a successful change in order, then those of an abort. */
export const stepNames = [
  "reconfig-probe",
  "reconfig-decide-joint",
  "reconfig-consult",
  "reconfig-adopt-joint",
  "reconfig-list",
  "reconfig-copy",
  "reconfig-decide-stable",
  "reconfig-install",
  "reconfig-adopt-stable",
  "reconfig-retire",
  "reconfig-done",
  "reconfig-decide-abort",
  "reconfig-adopt-abort",
] as const;

/** The names of the steps of a format level upgrade, in order. */
export const upgradeStepNames = ["upgrade-ask", "upgrade-note", "upgrade-decide", "upgrade-adopt"] as const;

/** The name of a step of a membership change or format level upgrade. */
export type StepName = (typeof stepNames)[number] | (typeof upgradeStepNames)[number];

/** Returns the name of the current step. Hosts use it as a failpoint before they perform the step's effects. */
export function stepName({ stage }: ChangeState): StepName {
  switch (stage.kind) {
    case "probing":
      return "reconfig-probe";
    case "entering":
      return stage.aborting ? "reconfig-consult" : "reconfig-decide-joint";
    case "joint":
      if (stage.task.kind === "bulk-copy" && !hasMergedRange(stage.task)) return "reconfig-list";
      return jointTasks[stage.task.kind].step;
    case "leaving":
      if (stage.step === "retire") return "reconfig-retire";
      if (stage.aborted !== undefined) return "reconfig-adopt-abort";
      return stage.step === "install" ? "reconfig-install" : "reconfig-adopt-stable";
    case "upgrading":
      return `upgrade-${stage.task.kind}`;
    case "finished":
      return "reconfig-done";
  }
}

/** Returns the progress of a change. */
export function progressOf({ stage }: ChangeState): Progress {
  switch (stage.kind) {
    case "probing":
      return makeProgress("PROBING", stage.current.configuration.epoch, namesOf(stage.entries), zeroCounters);
    case "entering":
      return jointProgress("JOINT", stage.joint.epoch, stage.joint, zeroCounters);
    case "joint": {
      const { configuration } = stage.link;
      const { kind } = stage.task;
      const progress = jointProgress(jointTasks[kind].phase, configuration.epoch, configuration, stage);
      return kind === "abort" ? { ...progress, isAborting: true } : progress;
    }
    case "leaving": {
      const progress = jointProgress("ADOPTING", stage.link.configuration.epoch, stage.joint, stage);
      return stage.aborted === undefined ? progress : { ...progress, isAborting: true };
    }
    case "upgrading": {
      const { current, next, task } = stage;
      const { epoch } = task.kind === "adopt" ? next : current.configuration;
      return makeProgress(upgradePhases[task.kind], epoch, nodeNamesOf(next.members), zeroCounters);
    }
    case "finished":
      return stage.progress;
  }
}

/** Returns the catch-up by copying, if it is running. */
export function bulkCopyOf({ stage }: ChangeState): BulkCopy | undefined {
  return stage.kind === "joint" && stage.task.kind === "bulk-copy" ? stage.task : undefined;
}

/** Returns the numbers of the copy batches that are in flight. */
export function inFlightBatchNumbers(state: ChangeState): readonly number[] {
  return bulkCopyOf(state)?.batches.map(({ number }) => number) ?? [];
}

/** Returns the task that commits the change, which starts once all data has been copied. */
export function beginCommitting({ nowMs }: Pick<ChangeState, "nowMs">): Committing {
  return { kind: "commit", answered: new Set(), sinceMs: nowMs };
}

/** Returns the added or returning voters that must have all data before the new set is committed (R31). */
export function requiredCopyTargets({ allowDegraded }: ChangeState, { link }: InJoint): readonly Member[] {
  return allowDegraded ? [] : votersIn(joiningMembersOf(link.configuration));
}

/** Returns the stage with more keys and bytes counted as done. */
export function addProgress(stage: InJoint, keys: number, bytes: number): InJoint {
  const keysDone = stage.keysDone + keys;
  return { ...stage, keysDone, keysTotal: Math.max(stage.keysTotal, keysDone), bytesDone: stage.bytesDone + bytes };
}

/** The members of the joint configuration that its successor leaves out. */
export function leavingMembersOf({ joint, link }: Leaving): readonly Member[] {
  return membersNotIn([...joint.old, ...joint.new], new Set(storesIn(link.configuration.members)));
}

/** The step and the phase that are reported for each task of the joint stage. */
export const jointTasks: Readonly<Record<JointTask["kind"], { readonly step: StepName; readonly phase: Phase }>> = {
  consult: { step: "reconfig-consult", phase: "JOINT" },
  adopt: { step: "reconfig-adopt-joint", phase: "JOINT" },
  list: { step: "reconfig-list", phase: "CATCH_UP" },
  "identity-rounds": { step: "reconfig-copy", phase: "CATCH_UP" },
  "bulk-copy": { step: "reconfig-copy", phase: "CATCH_UP" },
  commit: { step: "reconfig-decide-stable", phase: "COMMITTING" },
  abort: { step: "reconfig-decide-abort", phase: "COMMITTING" },
};

const upgradePhases: Readonly<Record<UpgradeTask["kind"], Phase>> = {
  ask: "PROBING",
  note: "PROBING",
  decide: "COMMITTING",
  adopt: "ADOPTING",
};

/** The counters before a catch-up has started. */
export const zeroCounters: CatchUpCounters = { keysDone: 0, keysTotal: 0, bytesDone: 0 };

/** Whether at least one range was scanned and merged. */
function hasMergedRange({ cursor, isScanned }: BulkCopy): boolean {
  return cursor !== undefined || isScanned;
}

function makeProgress(
  phase: Phase,
  epoch: number,
  target: readonly NodeId[],
  { keysDone, keysTotal, bytesDone }: CatchUpCounters,
): Progress {
  return { phase, epoch, keysDone, keysTotal, bytesDone, target };
}

function jointProgress(phase: Phase, epoch: number, joint: Joint, counters: CatchUpCounters): Progress {
  const change = changeOf(joint);
  return { ...makeProgress(phase, epoch, nodeNamesOf(joint.new), counters), ...(change && { changeId: change.id }) };
}
