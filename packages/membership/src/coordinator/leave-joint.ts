import { type StoreId, isQuorum, quorumOf } from "@quorate/synod";
import { isAbort, isValidSuccessor } from "../history.ts";
import type { ChangeEvent, Effect } from "../change.ts";
import {
  type CatchUpCounters,
  type ChangeStage,
  type ChangeState,
  type Finished,
  type Leaving,
  type StableEntry,
  leavingMembersOf,
  zeroCounters,
  progressOf,
} from "./change-state.ts";
import {
  type Joint,
  type ConfigurationEntry,
  findMember,
  membersOf,
  storesIn,
  type Member,
  membersNotIn,
} from "../configuration.ts";
import { canFailOver, majorityOfVoters, votersIn } from "../roles.ts";
import { finishAsUnknown, finishSuccessfully, createFinalStage } from "./outcome.ts";

/** Returns the entry if it commits or aborts this joint configuration. */
export function asJointSuccessor(joint: Joint, { configuration, ballot }: ConfigurationEntry): StableEntry | undefined {
  return configuration.kind === "stable" && isValidSuccessor(joint, configuration)
    ? { configuration, ballot }
    : undefined;
}

/**
 * Enters the leaving stage after any coordinator chose the successor. A commit is first installed on the new members,
 * whose majority controls the configuration register from then on (R10).
 */
export function beginLeaving(
  joint: Joint,
  link: StableEntry,
  abortReason: string,
  { keysDone, keysTotal, bytesDone }: CatchUpCounters = zeroCounters,
): Leaving {
  const aborted = isAbort(joint, link.configuration) ? abortReason : undefined;
  return {
    kind: "leaving",
    joint,
    link,
    aborted,
    step: aborted === undefined ? "install" : "adopt",
    installed: new Set(),
    adopted: new Set(),
    sinceMs: undefined,
    keysDone,
    keysTotal,
    bytesDone,
  };
}

/** Handles one event while the configuration that ends the joint phase is distributed to the members. */
export function handleLeavingEvent(state: ChangeState, stage: Leaving, event: ChangeEvent): Leaving {
  const epoch = event.kind === "adopted" ? event.epoch : event.kind === "decided" ? event.link.configuration.epoch : 0;
  const next = recordResponse(stage, event);
  const isSuperseded = stage.superseded === undefined && epoch > stage.link.configuration.epoch + 1;
  return isSuperseded ? { ...next, superseded: { epoch, sinceMs: state.nowMs } } : next;
}

function recordResponse(stage: Leaving, event: ChangeEvent): Leaving {
  // After a pause of the coordinator, every member seems to have been silent.
  if (event.kind === "reached" && stage.silent?.has(event.store) === true)
    return { ...stage, silent: new Set([...stage.silent].filter((store) => store !== event.store)) };
  if (event.kind !== "installed" && event.kind !== "adopted") return stage;
  if (findMember(stage.joint, event.store) === undefined) return stage;
  const installed = new Set(stage.installed).add(event.store);
  if (event.kind === "installed") return { ...stage, installed };
  if (event.epoch < stage.link.configuration.epoch) return stage;
  // A store that adopts the configuration also writes it to its configuration register in the same batch, so it counts
  // as installed too (R3).
  return { ...stage, installed, adopted: new Set(stage.adopted).add(event.store) };
}

/**
 * Waits for a majority to install and then adopt the successor. Then waits, for a limited time, for the remaining
 * members and for the leaving ones.
 */
export function advanceLeaving(state: ChangeState, stage: Leaving): ChangeStage {
  const { superseded } = stage;
  // A further change may have removed the members that this one still waits for.
  if (awaitsMajority(stage) && superseded !== undefined && isGracePeriodOver(state, superseded.sinceMs))
    return finishAsUnknown(state, { epoch: superseded.epoch });
  const stores = storesIn(stage.link.configuration.members);
  switch (stage.step) {
    case "install":
      return isMajority(stores, stage.installed) ? { ...stage, step: "adopt" } : stage;
    case "adopt": {
      if (!isMajority(stores, stage.adopted)) return stage;
      if (!canServeData(stage)) return stage;
      if (stage.sinceMs === undefined) return { ...stage, sinceMs: state.nowMs };
      const isWaitOver = stores.every((store) => stage.adopted.has(store)) || isGracePeriodOver(state, stage.sinceMs);
      return isWaitOver ? { ...stage, step: "retire", sinceMs: state.nowMs } : stage;
    }
    case "retire": {
      const missing = membersNotIn(otherLeavingMembers(state, stage), stage.adopted);
      // A member often leaves because it is dead. Its silence during the change counts as its grace period.
      const isAwaited = missing.some(({ store }) => stage.silent?.has(store) !== true);
      if (isAwaited && !isGracePeriodOver(state, stage.sinceMs ?? state.nowMs)) return stage;
      const notifications = isAwaited ? [] : leavingEffects(state, stage);
      const own = leavingMembersOf(stage).find(({ store }) => store === state.self);
      const farewell: Effect[] = own === undefined ? [] : [{ kind: "adopt", link: stage.link, member: own }];
      return { ...finishLeaving(state, stage), lastEffects: [...notifications, ...farewell] };
    }
  }
}

/** Returns the current step's outstanding effects. */
export function leavingEffects(state: ChangeState, stage: Leaving): readonly Effect[] {
  const { link } = stage;
  const adopt = (member: Member): Effect => ({ kind: "adopt", link, member });
  switch (stage.step) {
    case "install": {
      const progress = progressOf(state);
      const installs = membersNotIn(link.configuration.members, stage.installed).map(
        (member): Effect => ({ kind: "install", link, member }),
      );
      // The heartbeats keep other members from taking over the change.
      return [...installs, ...membersOf(stage.joint).map((member): Effect => ({ kind: "announce", member, progress }))];
    }
    case "adopt": {
      const { members } = link.configuration;
      // A member that has answered is asked again, because it may be the only one that can report a further change.
      return (awaitsMajority(stage) ? members : membersNotIn(members, stage.adopted)).map(adopt);
    }
    case "retire":
      return membersNotIn(otherLeavingMembers(state, stage), stage.adopted).map(adopt);
  }
}

/** Whether the change is in a wait that has no time limit. */
function awaitsMajority({ sinceMs }: Leaving): boolean {
  return sinceMs === undefined;
}

function otherLeavingMembers({ self }: ChangeState, stage: Leaving): readonly Member[] {
  return leavingMembersOf(stage).filter(({ store }) => store !== self);
}

function finishLeaving(state: ChangeState, stage: Leaving): Finished {
  const { link, aborted } = stage;
  const late = membersNotIn(link.configuration.members, stage.adopted);
  if (aborted === undefined) return finishSuccessfully(state, link, late);
  const detail = `the membership change was aborted ${aborted}; the cluster keeps its previous members`;
  return createFinalStage({ kind: "aborted", link, detail }, { ...progressOf(state), phase: "ABORTED" });
}

/**
 * Returns whether the stores that adopted the successor can serve data (R11). In a cluster of two voters and a witness,
 * one voter is enough because it fails over if the other is down. Waiting for both could block forever.
 */
function canServeData({ link, adopted }: Leaving): boolean {
  const { members } = link.configuration;
  return canFailOver(members) || isQuorum(majorityOfVoters(votersIn(members)), [...adopted]);
}

function isMajority(stores: readonly StoreId[], responded: ReadonlySet<StoreId>): boolean {
  return isQuorum(quorumOf(stores), [...responded]);
}

function isGracePeriodOver({ nowMs, limits }: ChangeState, sinceMs: number): boolean {
  return nowMs - sinceMs >= limits.graceMs;
}
