import type { ChangeAssessment, Member, ProposedChange, Stable } from "@quorate/membership";
import { joiningMembersOf } from "@quorate/membership/internal";
import { defaultReplicaLimits } from "@quorate/replica";
import { type StoreId, majority } from "@quorate/synod";
import { type HealthProblem, type MemberState, type MembersHealth, assessMembers } from "./model.ts";
import type { MemberReport } from "./survey.ts";

// Decides from the health model whether a membership change would make the cluster worse (R31).

/** The result of surveying the nodes of a change. */
export interface ChangeSurvey {
  readonly reports: readonly MemberReport[];
  /** The nodes that responded to the coordinator. One that declined the survey has no report. */
  readonly responded: readonly StoreId[];
}

/** Whether every one of these members can write and reaches all others. A change to such members is always safe. */
export function areFaultless(members: readonly Member[], survey: ChangeSurvey): boolean {
  return describeFaults(healthOf(members, survey)).length === 0;
}

/**
 * Whether a change only updates addresses, which also restores a suspended voter that has moved. That repairs links, so
 * it must be possible however many are broken.
 */
export function keepsAllStores(change: ProposedChange): boolean {
  const hasMoved = ({ store, address }: Member) =>
    change.old.some((old) => old.store === store && old.address !== address);
  return change.old.length === change.new.length && joiningMembersOf(change).every(hasMoved);
}

/** Compares the health of the old members with that of the new ones. */
export function judgeChange(change: ProposedChange, survey: ChangeSurvey): ChangeAssessment {
  // A member that only others reach may be part of today's quorum, but the new quorum must not depend on it.
  const running = change.old.filter(({ store }) => survey.reports.some(({ reached }) => reached.get(store)));
  const before = healthOf(change.old, {
    ...survey,
    responded: [...survey.responded, ...running.map(({ store }) => store)],
  });
  const after = healthOf(change.new, survey);
  const failuresTolerated = { before: before.tolerated, after: after.tolerated };
  const faults = describeFaults(after);
  const harm = faults.length === 0 || keepsAllStores(change) ? undefined : findHarm(change, before, after);
  const counts = `failures tolerated: ${before.tolerated} before, ${after.tolerated} after`;
  return { failuresTolerated, objection: harm && `${harm}: ${faults.slice(0, faultsMax).join("; ")} (${counts})` };
}

/** Keeps the message within the size of a gRPC status. */
const faultsMax = 3;
const noQuorum = "the new member list would have no quorum";

function findHarm(change: ProposedChange, before: MembersHealth, after: MembersHealth): string | undefined {
  const served = votersWithQuorum(before, canWrite);
  const serving = votersWithQuorum(after, canWrite).filter(canWrite);
  const isImpaired = serving.length === 0;
  if (isImpaired && weakensQuorum(before, after)) return noQuorum;
  const joining = joiningMembersOf(change);
  const isFit = isImpaired ? syncsWithinRound : canWrite;
  const unfit = after.members.filter((member) => includes(joining, member) && !isFit(member));
  if (unfit.length > 0) return `${namesOf(unfit)} cannot join`;
  if (isImpaired) return undefined;
  const cutOff = after.members.filter(
    (member) =>
      member.role === undefined &&
      canWrite(member) &&
      includes([...served, ...joining], member) &&
      !includes(serving, member),
  );
  if (cutOff.length > 0) return `after the change, ${namesOf(cutOff)} would reach no quorum`;
  const writers = before.members.filter(canWrite);
  const healthyLeaving = writers.filter(
    (member) => !includes(change.new, member) && writers.every((other) => areLinked(member, other)),
  );
  const losesLastSpare = after.tolerated === 0 && (before.tolerated > 0 || healthyLeaving.length > joining.length);
  return losesLastSpare ? "after the change, one more failure would cost the cluster its quorum" : undefined;
}

/**
 * Judges new members that have no quorum of healthy disks. A cluster with slow or full disks still serves in part, and must
 * be able to replace them one at a time, but its best quorum must not get worse.
 */
function weakensQuorum(before: MembersHealth, after: MembersHealth): boolean {
  if (votersWithQuorum(before, canWrite).length > 0) return true;
  if (votersWithQuorum(after, ({ isRunning }) => isRunning).length === 0) return true;
  if (after.members.filter(canWrite).length < before.members.filter(canWrite).length) return true;
  return [syncsWithinRound, syncsEventually].some(
    (isUsable) => votersWithQuorum(before, isUsable).length > 0 && votersWithQuorum(after, isUsable).length === 0,
  );
}

/** Runs the health model on a member list. A link that one end did not probe is as the other end found it. */
function healthOf(members: readonly Member[], { reports, responded }: ChangeSurvey): MembersHealth {
  const reportOf = (store: StoreId) => reports.find(({ observer }) => observer === store);
  const reaches = (from: StoreId, to: StoreId): boolean =>
    responded.includes(to) && (reportOf(from)?.reached.get(to) ?? reportOf(to)?.reached.get(from) ?? true);
  const completed = responded.map((observer) => ({
    process: "",
    ...reportOf(observer),
    observer,
    reached: new Map(members.map(({ store }) => [store, reaches(observer, store)])),
  }));
  const configuration: Stable = { kind: "stable", epoch: 0, id: "" as Stable["id"], parent: undefined, members };
  const status = { full: reports.flatMap(({ full = [] }) => full) };
  return assessMembers(configuration, { reports: completed, status, disconnected: [] });
}

/** The running voters that reach a majority of the voters, counting only the usable ones. */
function votersWithQuorum({ members }: MembersHealth, isUsable: (member: MemberState) => boolean): MemberState[] {
  const voters = members.filter(({ role }) => role === undefined);
  const usable = voters.filter(isUsable);
  return voters.filter(
    ({ isRunning, misses }) =>
      isRunning && usable.filter(({ store }) => !misses.includes(store)).length >= majority(voters.length),
  );
}

function describeFaults({ members, networkProblems }: MembersHealth): readonly string[] {
  const local = members.flatMap(({ node, address, isRunning, diskProblem }) => {
    if (!isRunning) return [`no answer from ${node} at ${address}; restart, remove or replace it first`];
    if (diskProblem?.kind === "disk-full") return [`the disk of ${node} at ${address} is full; ${diskProblem.advice}`];
    return diskProblem === undefined ? [] : [diskProblem.message];
  });
  const links = networkProblems.filter(({ kind }) => kind === "partitioned");
  // Each direction of a link has a handshake of its own, so a certificate can fail in only one.
  const hint = ({ member }: HealthProblem): string =>
    members.some(({ node, address }) => node === member && address.startsWith("https:"))
      ? ` (if ${member} rejects a certificate, its log says why)`
      : "";
  return [...local, ...links.map((problem) => problem.message + hint(problem))];
}

function canWrite({ isRunning, diskProblem }: MemberState): boolean {
  return isRunning && diskProblem === undefined;
}

function syncsEventually(member: MemberState): boolean {
  return canWrite(member) || (member.isRunning && member.diskProblem?.kind === "disk-slow");
}

function syncsWithinRound(member: MemberState): boolean {
  return syncsEventually(member) && (member.condition?.disk?.ms ?? 0) < defaultReplicaLimits.roundMs;
}

function areLinked(a: MemberState, b: MemberState): boolean {
  return !a.misses.includes(b.store) && !b.misses.includes(a.store);
}

function includes(members: readonly Member[], { store }: Member): boolean {
  return members.some((member) => member.store === store);
}

function namesOf(members: readonly Member[]): string {
  return members.map(({ node }) => node).join(", ");
}
