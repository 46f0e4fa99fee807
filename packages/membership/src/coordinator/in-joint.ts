import { type StoreId, isQuorum } from "@quorate/synod";
import { advanceCatchUp, beginCatchUp, catchUpEffects, stepCatchUp } from "./catch-up.ts";
import type { ChangeEvent, EventOf, Effect } from "../change.ts";
import { onRequest } from "../change-record.ts";
import { keepsStores } from "../commit-rule.ts";
import {
  type ChangeStage,
  type ChangeState,
  type InJoint,
  type JointEntry,
  type JointTask,
  beginCommitting,
  jointTasks,
  zeroCounters,
  requiredCopyTargets,
  progressOf,
} from "./change-state.ts";
import { advanceBulkCopy, beginBulkCopy, bulkCopyEffects, stepBulkCopy } from "./bulk-copy.ts";
import {
  type AbortReason,
  type ConfigurationEntry,
  abortJoint,
  dataQuorum,
  leaveJoint,
  findMember,
  membersOf,
} from "../configuration.ts";
import { beginLeaving, asJointSuccessor } from "./leave-joint.ts";
import { awaitedMembers, awaitsApproval, recordResponse, findAbortReason, silentStores } from "./failure-detector.ts";
import { finishAsUnknown } from "./outcome.ts";

/** Enters the joint stage. Once the joint configuration is chosen, only a successor can end the change. */
export function beginJoint(nowMs: number, link: JointEntry, task: JointTask): InJoint {
  return {
    kind: "joint",
    link,
    task,
    adopted: new Set(),
    heardMs: new Map(),
    sinceMs: nowMs,
    batchesTotal: 0,
    ...zeroCounters,
  };
}

/** Handles one event in the joint stage. */
export function handleJointEvent(state: ChangeState, stage: InJoint, event: ChangeEvent): ChangeStage {
  switch (event.kind) {
    case "abort":
      return { ...stage, task: taskAfterAbortRequest(stage.task, event.reason ?? onRequest) };
    case "decided":
      return handleChosenValue(state, stage, event.link);
    case "adopted":
      return handleAdopted(recordResponse(state, stage, event.store), event.store, event.epoch);
    case "reached":
      return handleHeartbeatResponse(recordDiskState(recordResponse(state, stage, event.store), event), event);
    case "paged":
      return stepCatchUp(recordResponse(state, stage, event.store), event);
    case "copied":
      return stage.task.kind === "bulk-copy" ? stepBulkCopy(state, stage, event) : stepCatchUp(stage, event);
    case "scanned":
    case "filled":
      return stepBulkCopy(state, recordResponse(state, stage, event.store), event);
    default:
      return stage;
  }
}

/** Advances when a step is complete, and aborts if required members are unresponsive for too long (R10, R31). */
export function advanceJoint(state: ChangeState, stage: InJoint): InJoint {
  const { task } = stage;
  if (task.kind === "abort" || task.kind === "consult") return stage;
  const reason = findAbortReason(state, stage);
  if (reason !== undefined) return { ...stage, task: { kind: "abort", reason } };
  if (task.kind === "adopt") {
    if (!isAdoptedByQuorum(state, stage)) return stage;
    if (keepsStores(stage.link.configuration)) return { ...stage, task: beginCommitting(state) };
    return state.limits.catchUp === "copy" ? beginBulkCopy(state, stage) : beginCatchUp(stage);
  }
  if (task.kind === "bulk-copy") return advanceBulkCopy(state, stage, task);
  return task.kind === "commit" ? stage : advanceCatchUp(state, stage);
}

/**
 * Returns the current task's effects, plus a heartbeat for each member that has adopted the joint configuration and an
 * `adopt` for the others.
 */
export function jointEffects(state: ChangeState, stage: InJoint): readonly Effect[] {
  const progress = progressOf(state);
  const { link } = stage;
  const memberEffects = membersOf(link.configuration).map(
    (member): Effect =>
      stage.adopted.has(member.store) ? { kind: "announce", member, progress } : { kind: "adopt", link, member },
  );
  return [...taskEffects(state, stage), ...memberEffects];
}

function taskEffects(state: ChangeState, stage: InJoint): readonly Effect[] {
  const { ids } = state;
  const { configuration } = stage.link;
  const { task } = stage;
  switch (task.kind) {
    case "consult":
      return [{ kind: "consult", epoch: configuration.epoch }];
    case "adopt":
      return [];
    case "list":
    case "identity-rounds":
      return catchUpEffects(configuration, task, requiredCopyTargets(state, stage));
    case "bulk-copy":
      return bulkCopyEffects(state, stage, task);
    case "commit":
      if (awaitedMembers(state, stage).length > 0 || awaitsApproval(state, stage)) return [];
      return [{ kind: "decide", from: configuration.id, to: leaveJoint(configuration, ids.stable) }];
    case "abort":
      return [{ kind: "decide", from: configuration.id, to: abortJoint(configuration, ids.aborted, task.reason) }];
  }
}

/**
 * Returns the task that follows an abort request. An abort is allowed even while the commit is being proposed, because
 * the configuration register chooses only one of the two.
 */
function taskAfterAbortRequest(task: JointTask, reason: AbortReason): JointTask {
  const abort = abortReason(task) ?? reason;
  return task.kind === "consult" ? { kind: "consult", abort } : { kind: "abort", reason: abort };
}

function abortReason(task: JointTask): AbortReason | undefined {
  if (task.kind === "consult") return task.abort;
  return task.kind === "abort" ? task.reason : undefined;
}

function handleChosenValue(state: ChangeState, stage: InJoint, link: ConfigurationEntry): ChangeStage {
  const { configuration } = stage.link;
  const successor = asJointSuccessor(configuration, link);
  if (successor !== undefined) {
    const reason = successor.configuration.id === state.ids.aborted ? abortReason(stage.task) : undefined;
    const leaving = beginLeaving(configuration, successor, reason?.detail ?? "by another coordinator", stage);
    return { ...leaving, silent: silentStores(state, stage) };
  }
  if (link.configuration.epoch > configuration.epoch + 1) return finishAsUnknown(state, link.configuration);
  if (stage.task.kind !== "consult" || link.configuration.id !== configuration.id) return stage;
  const { abort } = stage.task;
  return { ...stage, task: abort === undefined ? { kind: "adopt" } : { kind: "abort", reason: abort } };
}

function handleAdopted(stage: InJoint, store: StoreId, epoch: number): InJoint {
  const { configuration } = stage.link;
  if (findMember(configuration, store) === undefined || epoch < configuration.epoch) return stage;
  if (epoch > configuration.epoch) {
    // Another coordinator chose the successor. Find out which one, and discard the pages read so far (R5, R9).
    return { ...stage, task: { kind: "consult", abort: abortReason(stage.task) } };
  }
  return { ...stage, adopted: new Set(stage.adopted).add(store) };
}

function recordDiskState(stage: InJoint, { store, isFull = false }: EventOf<"reached">): InJoint {
  if ((stage.full?.has(store) ?? false) === isFull) return stage;
  const full = new Set(stage.full);
  if (isFull) full.add(store);
  else full.delete(store);
  return { ...stage, full };
}

/**
 * For the commit, a member counts as healthy only if it answers a heartbeat sent after the catch-up completed (R31).
 */
function handleHeartbeatResponse(stage: InJoint, { store, phase }: EventOf<"reached">): InJoint {
  const { task } = stage;
  if (task.kind !== "commit" || (phase !== undefined && phase !== jointTasks.commit.phase)) return stage;
  return { ...stage, task: { ...task, answered: new Set(task.answered).add(store) } };
}

/**
 * Whether a majority of both member sets has adopted the joint configuration. The coordinator's own store must have
 * too if it is a member, because its next rounds run in that configuration.
 */
function isAdoptedByQuorum({ self }: ChangeState, { link, adopted }: InJoint): boolean {
  const { configuration } = link;
  const includesSelf = adopted.has(self) || findMember(configuration, self) === undefined;
  return includesSelf && isQuorum(dataQuorum(configuration), [...adopted]);
}
