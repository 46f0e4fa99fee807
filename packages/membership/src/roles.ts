import { type Quorum, type StoreId, majority, quorumOf } from "@quorate/synod";
import type { Configuration, Member } from "./configuration-types.ts";

/**
 * The role of a member. Every member votes on the configuration.
 *
 * - `voter`: holds current data and votes on it.
 * - `suspended`: a former voter that a failover excluded. Its data is stale until it returns (W7).
 * - `witness`: holds no data.
 */
export type Role = "voter" | "suspended" | "witness";

declare const votesOn: unique symbol;

/** The members that vote on data (W1). Only `votersIn` and `votersOf` create this type. */
export type Voters = readonly Member[] & { readonly [votesOn]: "data" };

/** The members that vote on the configuration (W2). Only `decidersOf` creates this type. */
export type Deciders = readonly Member[] & { readonly [votesOn]: "configuration" };

/** Returns a member's role. */
export function roleOf({ role }: Pick<Member, "role">): Role {
  return role ?? "voter";
}

/** Returns the `role` field to store or send. It is omitted for a voter. */
export function roleFields(role: Role | undefined): Pick<Member, "role"> {
  return role === undefined || role === "voter" ? {} : { role };
}

/**
 * Returns the role of a store, or undefined if it is not a member. A voter that is being restored stays `suspended`
 * until that change is committed (R31).
 */
export function roleIn(configuration: Configuration, store: StoreId): Role | undefined {
  const matchesStore = (member: Member): boolean => member.store === store;
  const member =
    configuration.kind === "stable"
      ? configuration.members.find(matchesStore)
      : (configuration.old.find(matchesStore) ?? configuration.new.find(matchesStore));
  return member && roleOf(member);
}

/**
 * Returns the voters of one member list. This runs for every forwarded operation, so a list without roles is not
 * copied.
 */
export function votersIn(members: readonly Member[]): Voters {
  const voters: readonly Member[] = members.every(isVoter) ? members : members.filter(isVoter);
  return voters as Voters;
}

function isVoter({ role }: Member): boolean {
  return role === undefined;
}

/** Returns the members that choose the next configuration, in all roles. In a joint configuration, the old ones (R10). */
export function decidersOf(configuration: Configuration): Deciders {
  return (configuration.kind === "stable" ? configuration.members : configuration.old) as Deciders;
}

/** Returns the quorum system that requires a majority of each list of voters (W1). */
export function majorityOfVoters(...lists: readonly Voters[]): Quorum {
  return quorumOf(...lists.map((voters) => voters.map(({ store }) => store)));
}

/** Returns the quorum system that requires a majority of the members that vote on the configuration register (W2). */
export function majorityOfDeciders(deciders: Deciders): Quorum {
  return quorumOf(deciders.map(({ store }) => store));
}

/** Returns whether a configuration names a witness, in either set of a joint configuration. */
export function hasWitness(configuration: Configuration): boolean {
  return memberListsOf(configuration).some((members) => members.some(({ role }) => role === "witness"));
}

/** Returns the suspended voter, if there is one. In a joint configuration, it is being restored or removed. */
export function suspendedIn(configuration: Configuration): Member | undefined {
  return decidersOf(configuration).find(({ role }) => role === "suspended");
}

/** Returns whether a member list has two voters and a witness, so that either voter can continue alone (W3). */
export function canFailOver(members: readonly Member[]): boolean {
  return votersIn(members).length === 2 && members.some(({ role }) => role === "witness");
}

/** Validates the roles of a member list. Returns an error message, or undefined if the layout is supported. */
export function validateRoleLayout(
  members: readonly { readonly node: string; readonly role?: Role | undefined }[],
): string | undefined {
  const nodesWithRole = (role: Role) =>
    members.filter((member) => (member.role ?? "voter") === role).map(({ node }) => node);
  const [voters, suspended, witnesses] = [nodesWithRole("voter"), nodesWithRole("suspended"), nodesWithRole("witness")];
  if (voters.length + suspended.length + witnesses.length < members.length) {
    return `a member's role must be voter, suspended or witness, got ${members.map(({ role }) => role ?? "voter").join(", ")}`;
  }
  if (voters.length === 0) return "a cluster must have at least one voter, got none; keep or add a voter";
  if (witnesses.length > 1) {
    return `a cluster can have at most one witness, got ${witnesses.join(", ")}; replace the witness instead of adding one`;
  }
  if (witnesses.length === 1 && voters.length > 2) {
    return (
      `a cluster with a witness can have at most two voters, got ${voters.join(", ")} and the witness ${witnesses[0]}; ` +
      "replace a voter with the witness, or the witness with a voter, in one change"
    );
  }
  const isFailedOver = suspended.length === 1 && voters.length === 1 && witnesses.length === 1;
  if (suspended.length === 0 || isFailedOver) return undefined;
  return `a suspended voter requires exactly one voter and one witness, got ${members.length} members`;
}

/**
 * Returns how many more members may fail, whichever they are, before the cluster stops serving. It is 0 if the cluster
 * already has no quorum. A failover counts as serving, but the abort of a membership change does not.
 */
export function failuresTolerated(configuration: Configuration, isLive: (member: Member) => boolean): number {
  const spareMembersIn = (members: readonly Member[]): number =>
    members.filter(isLive).length - majority(members.length);
  if (configuration.kind === "stable" && canFailOver(configuration.members)) {
    return Math.max(0, spareMembersIn(configuration.members));
  }
  return Math.max(0, Math.min(...memberListsOf(configuration).map((members) => spareMembersIn(votersIn(members)))));
}

function memberListsOf(configuration: Configuration): readonly (readonly Member[])[] {
  return configuration.kind === "stable" ? [configuration.members] : [configuration.old, configuration.new];
}
