import { shortenBallot, formatBytes, formatElapsed } from "./format.ts";
import type { ChangeProgress, Member, Membership, NodeStatus, Register, ReplicationStatus } from "./node-api.ts";
import { type LiveState, type MemberInSets, type SeenConfiguration, allMembersOf } from "./state.ts";
import { labels } from "./labels.ts";
import { changePhases } from "../ui/labels.ts";

/** A member, as a row of the members table and a dot in the drawing. */
export interface MemberRow extends MemberInSets {
  readonly reach: "self" | "up" | "down" | "unknown";
  /** A description of whether the member's data is up to date. */
  readonly data: string;
  /** Whether the member runs, but cannot do its work. */
  readonly isFaulty?: boolean;
}

/** Returns the rows of the members table, in the same order as in the drawing. */
export function buildMemberRows({ membership, status, peers }: LiveState): readonly MemberRow[] {
  if (membership === undefined) return [];
  return allMembersOf(membership).map((member) => {
    const up = peers.get(member.peerUrl);
    const isSelf = member.storeId === status?.storeId;
    const reach = isSelf ? "self" : up === undefined ? "unknown" : up ? "up" : "down";
    const replication = status?.standings.find(({ storeId }) => storeId === member.storeId);
    const own = status?.problems.filter((problem) => problem.member === member.name) ?? [];
    const faults = own.flatMap(({ kind }) => labels.members.faults[kind] ?? []);
    const data = labels.members.dataOfRoles[member.role] ?? describeReplication(replication);
    return {
      ...member,
      reach,
      // The last comparison of the data says little about a member that has since stopped writing.
      ...(faults.length === 0 ? { data } : { data: faults.join(", "), isFaulty: true }),
    };
  });
}

/** The rows of the standbys. Members keep no peer connection to them, so their reachability is unknown. */
export function buildStandbyRows({ membership, status }: LiveState): readonly MemberRow[] {
  return (membership?.standbys ?? []).map((standby) => ({
    ...standby,
    part: "member",
    reach: standby.storeId === status?.storeId ? "self" : "unknown",
    data: labels.members.dataOfRoles["standby"] ?? "",
  }));
}

/** Formats a member's role and, during a membership change, whether it is leaving, staying or joining. */
export function formatRole({ role, part }: MemberInSets): string {
  return part === "member" ? role : `${role}, ${labels.members.parts[part]}`;
}

/** Only voters count towards the quorum of a read or write. */
function filterVoters(members: readonly Member[]): readonly Member[] {
  return members.filter(({ role }) => role === "voter");
}

function canFailOver({ joint, members }: Membership): boolean {
  return !joint && filterVoters(members).length === 2 && members.some(({ role }) => role === "witness");
}

/** A warning that names the suspended voter; undefined if there is none. */
export function suspendedVoterWarning({ membership }: LiveState): string | undefined {
  const members = membership?.members ?? [];
  const [suspended, survivor] = [members.find(({ role }) => role === "suspended"), filterVoters(members)[0]];
  return suspended && survivor && labels.suspended(suspended.name, survivor.name);
}

function describeReplication(replication: ReplicationStatus | undefined): string {
  const { states, missing } = labels.members;
  if (replication === undefined) return states["unheard"] ?? "";
  const state = states[replication.state] ?? replication.state;
  return replication.missing > 0 ? `${state}, ${missing(replication.missing)}` : state;
}

/** A member set in which a majority is required. */
export interface QuorumSet {
  readonly label: string;
  readonly stores: ReadonlySet<string>;
}

/** The voter sets of the configuration: one, or the old and the new one while joint. */
export function quorumSetsOf(membership: Membership): readonly QuorumSet[] {
  return voterSetsOf(membership).map(({ name, set }) => ({
    label: `${name === "" ? "" : `${name}: `}${labels.members.majority(majorityOf(set.length), set.length)}`,
    stores: new Set(set.map(({ storeId }) => storeId)),
  }));
}

/** The voters of each set, and its name. The single set of a stable configuration has no name. */
function voterSetsOf({ joint, members, joining }: Membership): readonly { name: string; set: readonly Member[] }[] {
  if (!joint) return [{ name: "", set: filterVoters(members) }];
  return [
    { name: labels.members.old, set: filterVoters(members) },
    { name: labels.members.new, set: filterVoters(joining) },
  ];
}

/** The majority size for `count` members. */
function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** A warning for each member set whose majority is unreachable from this node; empty while reachability is unknown. */
export function lostMajorityWarnings(state: LiveState): readonly string[] {
  const { membership } = state;
  if (membership === undefined || state.membershipProblem !== undefined) return [];
  const rows = buildMemberRows(state);
  const sets = canFailOver(membership) ? [{ name: "", set: membership.members }] : voterSetsOf(membership);
  return sets.flatMap(({ name, set }) => {
    const reaches = set.map(({ storeId }) => rows.find((row) => row.storeId === storeId)?.reach);
    const reached = reaches.filter((reach) => reach === "self" || reach === "up").length;
    const needed = majorityOf(set.length);
    if (reached >= needed || reaches.includes("unknown")) return [];
    return [labels.noMajority(reached, set.length, needed, name)];
  });
}

/** The node's health in one sentence, and its problems, the most severe first. */
export interface HealthSummary {
  readonly level: "good" | "warn" | "bad";
  readonly verdict: string;
  readonly problems: readonly string[];
}

/** Summarizes the health of the node that serves the page; undefined until it has reported its status. */
export function summarizeHealth(state: LiveState): HealthSummary | undefined {
  if (state.status === undefined) return undefined;
  const { name, stage, role, problems } = state.status;
  const described = problems
    .toSorted((one, other) => Number(other.unhealthy) - Number(one.unhealthy))
    .map(({ message, advice }) => `${message}; ${advice}`);
  const outside = role === "standby" ? undefined : labels.outsideVerdicts[stage];
  if (outside !== undefined) return { level: "warn", verdict: outside(name), problems: described };
  const hasMajority = lostMajorityWarnings(state).length === 0;
  const hasOwnCause = problems.some(({ unhealthy }) => unhealthy);
  const isUnhealthy = !state.isReady || !hasMajority || hasOwnCause;
  const level = isUnhealthy ? "bad" : problems.length > 0 ? "warn" : "good";
  return {
    level,
    verdict: labels.verdicts[level](name),
    problems: state.isReady || !hasMajority || hasOwnCause ? described : [labels.notReady(name), ...described],
  };
}

/** A warning that names the lagging members; undefined if all are up to date. */
export function laggingMembersWarning(state: LiveState): string | undefined {
  const names = buildMemberRows(state)
    .filter(({ storeId }) =>
      state.status?.standings.some((each) => each.storeId === storeId && each.state === "catching up"),
    )
    .map(({ name }) => name);
  return names.length === 0 ? undefined : labels.behind(names.join(", "));
}

/** Describes the configuration in one sentence. */
export function describeConfiguration(membership: Membership): string {
  const { epoch, joint, members } = membership;
  if (joint) return labels.members.joint(epoch);
  const voters = filterVoters(members).length;
  const quorum = labels.members.stable(epoch, voters, majorityOf(voters));
  return canFailOver(membership) ? `${quorum} ${labels.members.failover}` : quorum;
}

/** Briefly describes an observed configuration. */
export function describeObservedConfiguration({ joint, members, joining, isAbort }: SeenConfiguration): string {
  const formatNames = (set: Membership["members"]): string =>
    set.map(({ name, role }) => (role === "voter" ? name : `${name} (${role})`)).join(", ");
  if (joint) return labels.change.jointOf(formatNames(members), formatNames(joining));
  return isAbort ? labels.change.abortedTo(formatNames(members)) : formatNames(members);
}

/** The longest name that fits beside a member in the drawing. */
const drawnNameLengthMax = 12;

/** Whether the drawing must number the members. Abbreviations could make two names equal. */
export function needsNumbers(names: readonly string[]): boolean {
  return names.some((name) => name.length > drawnNameLengthMax);
}

/** One phase of a membership change. Phases are listed in execution order. */
export interface PhaseRow {
  readonly phase: string;
  readonly text: string;
  readonly state: "done" | "now" | "to-come";
}

/** The phases of a change. None is marked if the page does not recognize the current phase. */
export function buildPhaseRows({ phase }: ChangeProgress): readonly PhaseRow[] {
  const phases = Object.keys(changePhases);
  const current = phases.indexOf(phase);
  return phases.map((each, index) => ({
    phase: each,
    text: changePhases[each] ?? each,
    state: index < current ? "done" : index === current ? "now" : "to-come",
  }));
}

/** The keys copied so far; undefined if there is nothing to copy. The total is an estimate and may be exceeded. */
export function describeKeysCopied({ keysDone, keysTotal }: ChangeProgress): { done: number; all: number } | undefined {
  const all = Math.max(keysDone, keysTotal);
  return all === 0 ? undefined : { done: keysDone, all };
}

/** The bytes copied, the rate and the time left, as far as they are known; undefined if none is. */
export function describeTransfer({ bytesDone = 0, bytesPerSecond, remainingMs }: ChangeProgress): string | undefined {
  const parts = [
    bytesDone > 0 && labels.change.bytes(formatBytes(bytesDone)),
    bytesPerSecond !== undefined && labels.change.rate(formatBytes(bytesPerSecond)),
    remainingMs !== undefined && labels.change.remaining(formatElapsed(Math.max(1_000, remainingMs))),
  ];
  return parts.filter(Boolean).join(", ") || undefined;
}

/** A row of the table of registers. */
export interface RegisterRow {
  readonly key: string;
  readonly kind: string;
  /** What garbage collection of a deleted key is waiting for. */
  readonly note: string | undefined;
  readonly promised: DisplayedBallot;
  readonly accepted: DisplayedBallot;
  readonly version: string;
  readonly size: string;
}

export interface DisplayedBallot {
  readonly text: string;
  /** The untruncated text. */
  readonly title: string;
}

/** A register as the table shows it. */
export function buildRegisterRow(register: Register, status: NodeStatus | undefined): RegisterRow {
  const { key, kind, promised, accepted, version, bytes, collection } = register;
  return {
    key,
    kind: labels.registers.kinds[kind] ?? kind,
    note: collection === null ? undefined : describeCollectionState(collection, status?.collection.blockedBy ?? []),
    promised: abbreviateBallot(promised),
    accepted: accepted === null ? { text: labels.registers.nothing, title: "" } : abbreviateBallot(accepted),
    version: version === null ? labels.registers.nothing : String(version),
    size: kind === "promise" ? labels.registers.nothing : formatBytes(bytes),
  };
}

function describeCollectionState(collection: string, blockedBy: readonly string[]): string {
  if (collection === "waiting" && blockedBy.length > 0) return labels.registers.waitsFor(blockedBy.join(", "));
  return labels.registers.collections[collection] ?? collection;
}

function abbreviateBallot(ballot: string): DisplayedBallot {
  return { text: shortenBallot(ballot), title: ballot };
}
