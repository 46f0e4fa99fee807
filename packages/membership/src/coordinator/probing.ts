import { type StoreId, isQuorum, majority, quorumOf } from "@quorate/synod";
import type { ChangeEvent, ChangeRejection, Effect, EventOf, Target } from "../change.ts";
import { type HeartbeatResponses, type MemberSets, findMissingMembers, joiningMembersOf } from "../commit-rule.ts";
import {
  type ConfigurationEntry,
  type Member,
  enterJoint,
  membersNotIn,
  storesIn,
  validateMembers,
} from "../configuration.ts";
import { type PlanEntry, checkEncryption, listsSameMembers, validateProbeResponse } from "../plan.ts";
import { majorityOfVoters, roleFields, suspendedIn, votersIn } from "../roles.ts";
import { type ChangeStage, type ChangeState, type Probing, progressOf } from "./change-state.ts";
import { noFaultToleranceMessage } from "./failure-detector.ts";
import { concurrentChangeRejection, createFinalStage, finishUnchanged, formatNodes, rejectChange } from "./outcome.ts";
import { markIfWiped, searchForWiped, unverifiedMembers } from "./wiped-members.ts";

/**
 * An objection is final after this fraction of `probeMs`. By default that is long enough for a peer to reconnect, and the
 * reason still reaches a client whose timeout is 5 s, such as etcdctl.
 */
const objectionFraction = 0.8;

/** Handles one event in the probing stage. */
export function handleProbingEvent(state: ChangeState, stage: Probing, event: ChangeEvent): ChangeStage {
  switch (event.kind) {
    case "abort":
      return finishUnchanged(state, stage.current);
    case "decided": {
      // A failover to a single voter invalidates the plan, so reject the change. The host then plans the request again.
      // So does any successor if the members are unchanged, because no later compare-and-set would detect it (R11).
      const { configuration } = event.link;
      const isLater = configuration.epoch > stage.current.configuration.epoch;
      return isLater && (isUnchanged(stage) || suspendedIn(configuration) !== undefined)
        ? rejectChange(state, concurrentChangeRejection(configuration))
        : followBackup(stage, event.link);
    }
    case "probed":
      return handleProbeResponse(state, markIfWiped(stage, event), event);
    case "unreachable":
      return isProbedAddress(stage, event.address)
        ? { ...stage, silences: new Map(stage.silences).set(event.address, event.detail) }
        : stage;
    case "reached":
      return storesIn(stage.current.configuration.members).includes(event.store)
        ? { ...recordDiskState(stage, event), reached: new Set(stage.reached).add(event.store) }
        : stage;
    default:
      return stage;
  }
}

/**
 * Builds the change on a configuration that only a backup separates from the current one. Otherwise its proposal would
 * lose, and frequent backups could keep a change with a long probe from ever starting (R57).
 */
function followBackup(stage: Probing, { configuration, ballot }: ConfigurationEntry): Probing {
  const current = stage.current.configuration;
  if (stage.probesOnly || configuration.kind !== "stable" || configuration.epoch <= current.epoch) return stage;
  const isSame =
    current.since !== undefined && configuration.since === current.since && configuration.level === current.level;
  return isSame ? { ...stage, current: { configuration, ballot } } : stage;
}

/** Advances once all required nodes have responded, and fails on timeout. */
export function advanceProbing(state: ChangeState, probing: Probing): ChangeStage {
  if (probing.wiped?.isOpen === true) return searchForWiped(state, probing);
  const hasTimedOut = state.nowMs - probing.sinceMs >= state.limits.probeMs;
  // A stage that keeps waiting must be returned as the same object.
  const stage = hasTimedOut && unansweredTargets(probing).length > 0 ? acceptDisplacedMembers(probing) : probing;
  const isAssessed = membersToAssess(state, stage) !== undefined;
  const missing =
    checkRequiredResponses(stage) ??
    (state.allowDegraded || isAssessed ? undefined : checkFaultTolerance(stage, hasTimedOut));
  const objection = stage.assessment?.objection;
  // The objection names the link or the disk because of which a member does not answer.
  if (objection !== undefined && (missing === undefined || missing.reason === "UNSAFE_RECONFIG"))
    return stage.isProvisional !== true && state.nowMs - stage.sinceMs >= objectionFraction * state.limits.probeMs
      ? rejectChange(state, { reason: "UNSAFE_RECONFIG", detail: objection })
      : stage;
  if (missing !== undefined) return hasTimedOut ? rejectChange(state, missing) : stage;
  const members = targetMembers(stage);
  const diskRejection = checkJoiningDiskSpace(stage, members);
  if (diskRejection !== undefined) return rejectChange(state, diskRejection);
  const problem = validateMembers(members);
  if (problem !== undefined)
    return rejectChange(state, { reason: "STORE_MISMATCH", detail: `invalid member list: ${problem}` });
  if (isAssessed && stage.assessment === undefined) return stage;
  if (stage.probesOnly) return finishProbe(state, stage);
  const joint = enterJoint(stage.current.configuration, members, state.ids.joint, stage.identity);
  return { kind: "entering", current: stage.current, joint, aborting: false, sinceMs: state.nowMs };
}

/** Returns the new members once all are identified, if the host must assess them before the change starts. */
export function membersToAssess(state: ChangeState, stage: Probing): readonly Member[] | undefined {
  // The dry run of a forced change still reports the tolerated failures.
  if (state.isAssessed !== true || (state.allowDegraded && !stage.probesOnly)) return undefined;
  if (stage.wiped?.isOpen === true) return undefined;
  return unansweredTargets(stage).length > 0 || isUnchanged(stage) ? undefined : targetMembers(stage);
}

function finishProbe(state: ChangeState, stage: Probing): ChangeStage {
  const { current, assessment } = stage;
  const joining = joiningMembersOf({ old: current.configuration.members, new: targetMembers(stage) });
  const preview = {
    failuresTolerated: assessment?.failuresTolerated,
    copyTo: votersIn(joining).map(({ node }) => node),
    ...(assessment === undefined && { members: targetMembers(stage) }),
  };
  // Only the search for wiped members has waited for all of them.
  const silent = stage.wiped === undefined ? [] : unverifiedMembers(stage).map(({ node }) => node);
  const progress = {
    ...progressOf(state),
    ...(!isUnchanged(stage) && { preview }),
    ...(silent.length > 0 && { silent }),
  };
  return createFinalStage({ kind: "done", link: current }, progress);
}

/** Returns the probes for targets that have not responded, and the heartbeats for current members. */
export function probingEffects(state: ChangeState, stage: Probing): readonly Effect[] {
  const suspects =
    stage.wiped?.isOpen === true ? unverifiedMembers(stage).filter(({ store }) => store !== state.self) : [];
  const probes = [...unansweredTargets(stage), ...suspects].map((target): Effect => ({ kind: "probe", target }));
  const progress = progressOf(state);
  const announcements = membersNotIn(stage.current.configuration.members, stage.reached).map(
    (member): Effect => ({ kind: "announce", member: withProbedAddress(stage, member), progress }),
  );
  return [...probes, ...announcements];
}

function handleProbeResponse(state: ChangeState, stage: Probing, { address, answer }: EventOf<"probed">): ChangeStage {
  const entry = stage.entries.find((each) => each.kind === "probe" && each.target.address === address);
  if (entry?.kind !== "probe") return stage;
  const { cluster, version } = stage;
  const verdict = validateProbeResponse(entry, answer, { current: stage.current.configuration, cluster, version });
  if (verdict.kind === "refused") return rejectChange(state, verdict.refusal);
  // The plan could not know that a wiped member needs the data.
  const unencrypted = state.allowDegraded ? undefined : checkEncryption(stage.current.configuration.members, [entry]);
  if (unencrypted !== undefined) return rejectChange(state, unencrypted.refusal);
  return { ...recordDiskState(stage, answer), joining: new Map(stage.joining).set(address, verdict.member) };
}

function recordDiskState(
  stage: Probing,
  { store, isFull }: { readonly store: StoreId; readonly isFull?: boolean },
): Probing {
  return isFull === true ? { ...stage, full: new Set(stage.full).add(store) } : stage;
}

/**
 * Returns a rejection if an added or returning member has a full disk. Writes would depend on it until the change
 * aborts.
 */
function checkJoiningDiskSpace(stage: Probing, members: readonly Member[]): ChangeRejection | undefined {
  const newcomers = joiningMembersOf({ old: stage.current.configuration.members, new: members });
  const full = newcomers.filter(({ store }) => stage.full?.has(store));
  if (full.length === 0) return undefined;
  const detail = `the disk of ${formatNodes(full, stage.silences)} is full; free space there, or leave it out of the new members`;
  return { reason: "UNSAFE_RECONFIG", detail };
}

/** Returns a rejection if a required response is missing, or undefined if the change may start. */
function checkRequiredResponses(stage: Probing): ChangeRejection | undefined {
  const old = stage.current.configuration.members;
  if (!hasBothQuorums(old, [...stage.reached])) {
    const unresponsive = membersNotIn(old, stage.reached);
    const detail = `no majority of the current members answered; unreachable: ${formatNodes(unresponsive, stage.silences)}`;
    return { reason: "NO_QUORUM", detail: isUnchanged(stage) ? `${formatUnconfirmedError(stage)}: ${detail}` : detail };
  }
  const unresponsive = unansweredTargets(stage);
  if (unresponsive.length > 0)
    return { reason: "MEMBER_UNREACHABLE", detail: `no answer from ${formatNodes(unresponsive, stage.silences)}` };
  const members = targetMembers(stage);
  const present = new Set<StoreId>(storesIn(old));
  // A new member is alive if it answered the probe. A current member must have answered a heartbeat.
  const alive = members.filter(({ store }) => stage.reached.has(store) || !present.has(store));
  const returning = joiningMembersOf({ old, new: members }).filter((member) => !alive.includes(member));
  if (returning.length > 0) {
    const detail = `a membership change must restore or remove the suspended voter, but ${formatNodes(returning, stage.silences)} does not answer; start it, or remove or replace it in the same change`;
    return { reason: "MEMBER_UNREACHABLE", detail };
  }
  if (new Set(storesIn(members)).size === members.length && !hasBothQuorums(members, storesIn(alive))) {
    const absent = members.filter((member) => !alive.includes(member));
    const detail = `the new member list would have no quorum: no answer from ${formatNodes(absent, stage.silences)}`;
    return { reason: "UNSAFE_RECONFIG", detail };
  }
  return undefined;
}

/**
 * Returns a rejection if the change removes a healthy member, keeps an unresponsive one, and could tolerate no further
 * failure (R31). It applies only if the host does not assess the change.
 */
function checkFaultTolerance(stage: Probing, hasTimedOut: boolean): ChangeRejection | undefined {
  const sets = { old: stage.current.configuration.members, new: targetMembers(stage) };
  const responded = new Set([...stage.reached, ...storesIn([...stage.joining.values()])]);
  const missing = findMissingMembers(sets, { responded, hasTimedOut });
  if (missing.length === 0) return checkWritableFaultTolerance(stage, sets, { responded, hasTimedOut });
  const detail = `${noFaultToleranceMessage}: no answer from ${formatNodes(missing, stage.silences)}; remove or replace the unreachable members first`;
  return { reason: "UNSAFE_RECONFIG", detail };
}

/**
 * Like `checkFaultTolerance`, but for members with full disks. They still vote on the change, so a cluster whose disks
 * are all full can replace its members one at a time.
 */
function checkWritableFaultTolerance(
  stage: Probing,
  sets: MemberSets,
  { responded, hasTimedOut }: HeartbeatResponses,
): ChangeRejection | undefined {
  const isFull = ({ store }: Member): boolean => stage.full?.has(store) === true;
  const canWrite = (member: Member): boolean => !isFull(member) && (responded.has(member.store) || !hasTimedOut);
  const full = sets.new.filter(isFull);
  const writers = sets.new.filter(canWrite).length;
  if (full.length === 0 || writers > majority(sets.new.length) || writers >= sets.old.filter(canWrite).length)
    return undefined;
  const detail = `${noFaultToleranceMessage}: the disk of ${formatNodes(full, stage.silences)} is full; free space there, or replace it first`;
  return { reason: "UNSAFE_RECONFIG", detail };
}

/** Whether the stores include a majority of the members and a majority of the voters among them. */
function hasBothQuorums(members: readonly Member[], stores: readonly StoreId[]): boolean {
  return isQuorum(quorumOf(storesIn(members)), stores) && isQuorum(majorityOfVoters(votersIn(members)), stores);
}

/** Whether the members are already as requested. */
function isUnchanged(stage: Probing): boolean {
  const old = stage.current.configuration.members;
  return listsSameMembers(old, stage.entries) && joiningMembersOf({ old, new: targetMembers(stage) }).length === 0;
}

/** Explains that success cannot be reported before a majority has adopted the requested members (R11). */
function formatUnconfirmedError({ current }: Probing): string {
  const { epoch } = current.configuration;
  return `the requested members are already configured at epoch ${epoch}, but no majority of them has confirmed it; try again`;
}

function unansweredTargets({ entries, joining }: Probing): readonly Target[] {
  return entries.flatMap((entry) =>
    entry.kind === "probe" && !joining.has(entry.target.address) ? [entry.target] : [],
  );
}

function targetMembers(stage: Probing): readonly Member[] {
  return stage.entries.flatMap((entry) => {
    const member = entry.kind === "keep" ? entry.member : stage.joining.get(entry.target.address);
    return member === undefined ? [] : [member];
  });
}

/** The member with its new address, once a probe has found its store there. */
function withProbedAddress(stage: Probing, member: Member): Member {
  return [...stage.joining.values()].find(({ store }) => store === member.store) ?? member;
}

function isProbedAddress(stage: Probing, address: string): boolean {
  return (
    stage.current.configuration.members.some((member) => member.address === address) ||
    stage.entries.some((entry) => entry.kind === "probe" && entry.target.address === address)
  );
}

/**
 * Accepts the unconfirmed new address of each member at whose current address a probe has found another member (R44).
 * That address is known to be wrong, and addresses are unique, so a member that is down would otherwise keep the other
 * one from recording it. The displaced member counts as running only if it answers a heartbeat.
 */
function acceptDisplacedMembers(stage: Probing): Probing {
  const { joining, current } = stage;
  const entries = stage.entries.map((entry): PlanEntry => {
    if (entry.kind === "keep" || entry.replaced || entry.present === undefined) return entry;
    const { target, present } = entry;
    const occupant = joining.get(present.address);
    const isDisplaced = current.configuration.members.some(({ store }) => store === occupant?.store);
    if (!isDisplaced || joining.has(target.address)) return entry;
    const { node, store } = present;
    return { kind: "keep", member: { node, store, address: target.address, ...roleFields(target.role) } };
  });
  return { ...stage, entries };
}
