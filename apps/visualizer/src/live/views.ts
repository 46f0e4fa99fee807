import { shortBallot, size } from "./format.ts";
import type { ChangeProgress, Member, Membership, NodeStatus, Register, Standing } from "./node-api.ts";
import { type LiveState, type MemberInSets, type SeenConfiguration, membersIn } from "./state.ts";
import { words } from "./words.ts";

/** A row of the table of members, and a dot of the drawing. */
export interface MemberRow extends MemberInSets {
  readonly reach: "self" | "up" | "down" | "unknown";
  /** Whether its data is up to date. */
  readonly data: string;
}

/** The rows of the table of members, in the order in which the drawing has them. */
export function memberRows({ membership, status, peers }: LiveState): readonly MemberRow[] {
  if (membership === undefined) return [];
  return membersIn(membership).map((member) => {
    const up = peers.get(member.peerUrl);
    const isSelf = member.storeId === status?.storeId;
    const reach = isSelf ? "self" : up === undefined ? "unknown" : up ? "up" : "down";
    const standing = status?.standings.find(({ storeId }) => storeId === member.storeId);
    return { ...member, reach, data: words.members.dataOfRoles[member.role ?? ""] ?? dataSentence(standing) };
  });
}

/** The rows of the standbys. Members keep no peer connection to them, so their reachability is unknown. */
export function standbyRows({ membership, status }: LiveState): readonly MemberRow[] {
  return (membership?.standbys ?? []).map((standby) => ({
    ...standby,
    part: "member",
    reach: standby.storeId === status?.storeId ? "self" : "unknown",
    data: words.members.dataOfRoles["standby"] ?? "",
  }));
}

/** A member's role and, during a change, its part in it. */
export function roleText({ role = "voter", part }: MemberInSets): string {
  return part === "member" ? role : `${role}, ${words.members.parts[part]}`;
}

/** Only voters count towards the quorum of a read or write. */
function votersIn(members: readonly Member[]): readonly Member[] {
  return members.filter(({ role = "voter" }) => role === "voter");
}

function canFailOver({ joint, members }: Membership): boolean {
  return !joint && votersIn(members).length === 2 && members.some(({ role }) => role === "witness");
}

/** A warning that names the suspended voter; undefined if there is none. */
export function suspendedSentence({ membership }: LiveState): string | undefined {
  const members = membership?.members ?? [];
  const [suspended, survivor] = [members.find(({ role }) => role === "suspended"), votersIn(members)[0]];
  return suspended && survivor && words.suspended(suspended.name, survivor.name);
}

function dataSentence(standing: Standing | undefined): string {
  const { states, missing } = words.members;
  if (standing === undefined) return states["unheard"] ?? "";
  const state = states[standing.state] ?? standing.state;
  return standing.missing > 0 ? `${state}, ${missing(standing.missing)}` : state;
}

/** A member set in which a majority is required. */
export interface Ring {
  readonly label: string;
  readonly stores: ReadonlySet<string>;
}

/** The voter sets of the configuration: one, or the old and the new one while joint. */
export function ringsOf({ joint, members, joining }: Membership): readonly Ring[] {
  const ring = (name: string, set: Membership["members"]): Ring => ({
    label: `${name}${words.members.majority(majorityOf(set.length), set.length)}`,
    stores: new Set(set.map(({ storeId }) => storeId)),
  });
  return joint
    ? [ring(`${words.members.old}: `, votersIn(members)), ring(`${words.members.new}: `, votersIn(joining))]
    : [ring("", votersIn(members))];
}

/** The majority size for `count` members. */
function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** A warning for each member set whose majority is unreachable from this node; empty while reachability is unknown. */
export function lostMajorities(state: LiveState): readonly string[] {
  const { membership } = state;
  if (membership === undefined) return [];
  const rows = memberRows(state);
  const { members, joining, joint } = membership;
  const sets = joint
    ? [
        { name: words.members.old, set: votersIn(members) },
        { name: words.members.new, set: votersIn(joining) },
      ]
    : [{ name: "", set: canFailOver(membership) ? members : votersIn(members) }];
  return sets.flatMap(({ name, set }) => {
    const reaches = set.map(({ storeId }) => rows.find((row) => row.storeId === storeId)?.reach);
    const reached = reaches.filter((reach) => reach === "self" || reach === "up").length;
    const needed = majorityOf(set.length);
    if (reached >= needed || reaches.includes("unknown")) return [];
    return [words.noMajority(reached, set.length, needed, name)];
  });
}

/** A warning that names the lagging members; undefined if all are up to date. */
export function behindSentence(state: LiveState): string | undefined {
  const names = memberRows(state)
    .filter(({ storeId }) =>
      state.status?.standings.some((each) => each.storeId === storeId && each.state === "catching up"),
    )
    .map(({ name }) => name);
  return names.length === 0 ? undefined : words.behind(names.join(", "));
}

/** Describes the configuration in one sentence. */
export function configurationSentence(membership: Membership): string {
  const { epoch, joint, members } = membership;
  if (joint) return words.members.joint(epoch);
  const voters = votersIn(members).length;
  const quorum = words.members.stable(epoch, voters, majorityOf(voters));
  return canFailOver(membership) ? `${quorum} ${words.members.failover}` : quorum;
}

/** Briefly describes an observed configuration. */
export function seenSentence({ joint, members, joining }: SeenConfiguration): string {
  const names = (set: Membership["members"]): string =>
    set.map(({ name, role = "voter" }) => (role === "voter" ? name : `${name} (${role})`)).join(", ");
  return joint ? words.change.jointOf(names(members), names(joining)) : words.change.stableOf(names(members));
}

/** One phase of a change, in the order in which they come. */
export interface PhaseRow {
  readonly phase: string;
  readonly text: string;
  readonly state: "done" | "now" | "to-come";
}

/** The phases of a change. None is marked if the page does not recognize the current phase. */
export function phaseRows({ phase }: ChangeProgress): readonly PhaseRow[] {
  const phases = Object.keys(words.change.phases);
  const current = phases.indexOf(phase);
  return phases.map((each, index) => ({
    phase: each,
    text: words.change.phases[each] ?? each,
    state: index < current ? "done" : index === current ? "now" : "to-come",
  }));
}

/** The keys copied so far; undefined if there is nothing to copy. The total is an estimate and may be exceeded. */
export function keysCopied({ keysDone, keysTotal }: ChangeProgress): { done: number; all: number } | undefined {
  const all = Math.max(keysDone, keysTotal);
  return all === 0 ? undefined : { done: keysDone, all };
}

/** A row of the table of registers. */
export interface RegisterRow {
  readonly key: string;
  readonly kind: string;
  /** What garbage collection of a deleted key is waiting for. */
  readonly note: string | undefined;
  readonly promised: BallotShown;
  readonly accepted: BallotShown;
  readonly version: string;
  readonly size: string;
}

export interface BallotShown {
  readonly text: string;
  /** The untruncated text. */
  readonly title: string;
}

/** A register as the table shows it. */
export function registerRow(register: Register, status: NodeStatus | undefined): RegisterRow {
  const { key, kind, promised, accepted, version, bytes, collection } = register;
  return {
    key,
    kind: words.registers.kinds[kind] ?? kind,
    note: collection === null ? undefined : noteOf(collection, status?.collection.blockedBy ?? []),
    promised: ballotShown(promised),
    accepted: accepted === null ? { text: words.registers.nothing, title: "" } : ballotShown(accepted),
    version: version === null ? words.registers.nothing : String(version),
    size: kind === "promise" ? words.registers.nothing : size(bytes),
  };
}

function noteOf(collection: string, blockedBy: readonly string[]): string {
  if (collection === "waiting" && blockedBy.length > 0) return words.registers.waitsFor(blockedBy.join(", "));
  return words.registers.collections[collection] ?? collection;
}

function ballotShown(ballot: string): BallotShown {
  return { text: shortBallot(ballot), title: ballot };
}
