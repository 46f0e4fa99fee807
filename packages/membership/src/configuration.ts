import { type Quorum, type StoreId, assert, isQuorum } from "@quorate/synod";
import { type ChangeIdentity, onRequest, recordAbort, recordStart, validateChanges } from "./change-record.ts";
import type {
  AbortReason,
  Configuration,
  ConfigurationId,
  Joint,
  Lineage,
  Member,
  Stable,
} from "./configuration-types.ts";
import { levelFields, newestLevel, featureLevels, supports } from "./level.ts";
import {
  type Voters,
  canFailOver,
  decidersOf,
  validateRoleLayout,
  majorityOfDeciders,
  majorityOfVoters,
  votersIn,
} from "./roles.ts";

export type {
  AbortReason,
  ChangeRecord,
  Configuration,
  ConfigurationId,
  Joint,
  Lineage,
  ConfigurationEntry,
  Member,
  NodeId,
  Stable,
} from "./configuration-types.ts";

/**
 * Returns the first configuration of a new cluster, with `self` as its only member. `level` defaults to the newest
 * format level.
 */
export function initialConfiguration(self: Member, id: ConfigurationId, level: number = newestLevel): Stable {
  const lineage = supports({ level }, "truncation") ? { since: 1, joined: [1] } : {};
  return assertValidConfiguration({
    kind: "stable",
    epoch: 1,
    id,
    parent: undefined,
    ...levelFields(level),
    ...lineage,
    members: [self],
  });
}

/** Returns a configuration's format level (R26). */
export function levelOf({ level = 1 }: Configuration): number {
  return level;
}

/**
 * Returns a successor with the same members at another format level: `stable(O)@k → stable(O)@k+1` (R26). `since` is
 * the first epoch with these members, for a parent that does not record it.
 */
export function withLevel(from: Configuration, level: number, id: ConfigurationId, since?: number): Stable {
  assertValidConfiguration(from);
  assert(from.kind === "stable", "the format level can only change from a stable configuration");
  return withLineage(from, { kind: "stable", ...successorFields(from, id, level), members: from.members }, since);
}

/** Returns the joint configuration that starts a membership change: `stable(O)@k → joint(O, N)@k+1`. */
export function enterJoint(
  from: Configuration,
  members: readonly Member[],
  id: ConfigurationId,
  change: ChangeIdentity = { id },
): Joint {
  assertValidConfiguration(from);
  assert(from.kind === "stable", "a membership change must start from a stable configuration");
  const joint: Joint = { kind: "joint", ...successorFields(from, id), old: from.members, new: members };
  return withLineage(from, { ...joint, ...recordStart(from, joint, change) });
}

/** Returns the stable configuration that commits a membership change: `joint(O, N)@k+1 → stable(N)@k+2`. */
export function leaveJoint(from: Configuration, id: ConfigurationId): Stable {
  return stableSuccessorOf(from, "new", id);
}

/** Returns the stable configuration that aborts a membership change: `joint(O, N)@k+1 → stable(O)@k+2`. */
export function abortJoint(from: Configuration, id: ConfigurationId, reason: AbortReason = onRequest): Stable {
  return { ...stableSuccessorOf(from, "old", id), ...recordAbort(from, reason) };
}

/**
 * Returns the configuration in which `survivor` is the only voter and the other voter is suspended: `stable(a, b)@k →
 * stable(a)@k+1` (W3). It keeps `since` (W5), and ends any backup snapshot (R25).
 */
export function failOver(from: Configuration, survivor: StoreId, id: ConfigurationId): Stable {
  assertValidConfiguration(from);
  assert(from.kind === "stable" && canFailOver(from.members), "a failover requires two voters and a witness");
  assert(findMemberIn(votersIn(from.members), survivor) !== undefined, "the survivor of a failover must be a voter");
  const members = withSoleVoter(from.members, survivor);
  return withLineage(from, { kind: "stable", ...successorFields(from, id), members });
}

/** Returns the members with every voter except `survivor` suspended. */
export function withSoleVoter(members: readonly Member[], survivor: StoreId): readonly Member[] {
  return members.map((member) =>
    member.role === undefined && member.store !== survivor ? { ...member, role: "suspended" } : member,
  );
}

/**
 * Returns the membership epochs that `child` inherits from `parent` (T1). The members of a
 * parent below format level 4 count as having joined in its epoch: a member that is further behind must replay
 * the history, or else retires (T5).
 */
export function inheritLineage(parent: Configuration, child: Configuration, since: number = parent.epoch): Lineage {
  if (!supports(child, "truncation")) return {};
  const keepsMembers = parent.kind === "stable" && child.kind === "stable";
  const lineage = {
    since: keepsMembers ? (parent.since ?? Math.min(since, parent.epoch)) : child.epoch,
    joined: membersOf(child).map(({ store }) =>
      findMember(parent, store) === undefined ? child.epoch : (joinEpochOf(parent, store) ?? parent.epoch),
    ),
  };
  const trustedSince = supports(parent, "trustedBallots") ? (parent.trustedSince ?? 1) : lineage.since;
  return supports(child, "trustedBallots") && trustedSince > 1 ? { ...lineage, trustedSince } : lineage;
}

/** Adds the inherited membership epochs and change records to `child`, and validates the result. */
export function withLineage<C extends Configuration>(parent: Configuration, child: C, since?: number): C {
  const records = parent.changes && { changes: parent.changes };
  return assertValidConfiguration({ ...records, ...child, ...inheritLineage(parent, child, since) });
}

/** The first epoch of a store's uninterrupted membership; undefined for a non-member and below format level 4. */
export function joinEpochOf(configuration: Configuration, store: StoreId): number | undefined {
  return configuration.joined?.[membersOf(configuration).findIndex((member) => member.store === store)];
}

/**
 * Returns all members of a configuration. A store in both sets of a joint configuration appears once, with its new
 * entry.
 */
export function membersOf(configuration: Configuration): readonly Member[] {
  if (configuration.kind === "stable") return configuration.members;
  return [...membersNotIn(configuration.old, new Set(storesIn(configuration.new))), ...configuration.new];
}

/**
 * Returns the members that vote on data. In a joint configuration they are the voters of both sets, including a
 * suspended voter that is being restored.
 */
export function votersOf(configuration: Configuration): Voters {
  return votersIn(membersOf(configuration));
}

/** Returns the member with this store id, if there is one. */
export function findMember(configuration: Configuration, store: StoreId): Member | undefined {
  if (configuration.kind === "stable") return findMemberIn(configuration.members, store);
  return findMemberIn(configuration.new, store) ?? findMemberIn(configuration.old, store);
}

function findMemberIn(members: readonly Member[], store: StoreId): Member | undefined {
  for (const member of members) if (member.store === store) return member;
  return undefined;
}

/**
 * Returns the quorum system for data registers: a majority of the voters, or of both sets of voters in a joint
 * configuration (W1).
 */
export function dataQuorum(configuration: Configuration): Quorum {
  return configuration.kind === "stable"
    ? majorityOfVoters(votersIn(configuration.members))
    : majorityOfVoters(votersIn(configuration.old), votersIn(configuration.new));
}

/**
 * Returns the quorum system for the configuration register. In a joint configuration it is a majority of the old
 * members only, so that a change can be aborted even if all new members are down (R10).
 */
export function registerQuorum(configuration: Configuration): Quorum {
  return majorityOfDeciders(decidersOf(configuration));
}

/**
 * Returns whether the other members can replace a store that has lost its data. They must form a majority for the
 * configuration register, and have a data quorum either now or after a failover. A sole voter is never replaceable
 * (R29).
 */
export function isReplaceable(configuration: Configuration, store: StoreId): boolean {
  const deciders = decidersOf(configuration);
  const others = storesIn(deciders).filter((other) => other !== store);
  if (!isQuorum(majorityOfDeciders(deciders), others)) return false;
  return canFailOver(deciders) || isQuorum(majorityOfVoters(votersIn(deciders)), others);
}

/** Returns the members' store ids, in the same order. */
export function storesIn(members: readonly Member[]): readonly StoreId[] {
  return members.map(({ store }) => store);
}

/** Returns the members whose stores are not among `stores`. */
export function membersNotIn(members: readonly Member[], stores: { has(store: StoreId): boolean }): readonly Member[] {
  return members.filter(({ store }) => !stores.has(store));
}

/** Returns whether two lists contain the same members, by name, store, address and role, in any order. */
export function sameMembers(a: readonly Member[], b: readonly Member[]): boolean {
  const isInB = ({ node, store, address, role }: Member): boolean =>
    b.some((other) => other.node === node && other.store === store && other.address === address && other.role === role);
  return a.length === b.length && a.every(isInB);
}

/**
 * Validates a member list. Returns an error message, or undefined if the list is valid. It compares all pairs, because
 * this runs at every step of a change, lists are short, and building a set would cost more.
 */
export function validateMembers(members: readonly Member[]): string | undefined {
  if (members.length === 0) return "a configuration must have at least one member";
  for (const field of ["node", "store", "address"] as const) {
    for (let index = 0; index < members.length; index++) {
      const value = (members[index] as Member)[field];
      if (value === "") return `a member must not have an empty ${field}`;
      for (let other = 0; other < index; other++) {
        if ((members[other] as Member)[field] === value) return `two members have the same ${field}: ${value}`;
      }
    }
  }
  return undefined;
}

/** Validates a configuration. Returns an error message, or undefined if the configuration is valid. */
export function validateConfiguration(configuration: Configuration): string | undefined {
  const { epoch, id, parent, level } = configuration;
  if (!Number.isSafeInteger(epoch) || epoch < 1) return `epoch must be a positive integer, got ${epoch}`;
  if (level !== undefined && !(Number.isSafeInteger(level) && level > 1)) {
    return `format level must be omitted or an integer above 1, got ${level}`;
  }
  if (id.length === 0) return "a configuration must have an id";
  if ((parent === undefined) !== (epoch === 1))
    return "the configuration of epoch 1 must have no parent, and every later one must have a parent";
  if (parent === id) return "a configuration must not be its own parent";
  const problem =
    configuration.kind === "stable"
      ? validateMembers(configuration.members)
      : (validateMembers(configuration.old) ?? validateMembers(configuration.new));
  return (
    problem ??
    validateRoles(configuration) ??
    validateSnapshotStores(configuration) ??
    validateLineage(configuration) ??
    validateChanges(configuration)
  );
}

function validateRoles(configuration: Configuration): string | undefined {
  const hasRoles = (members: readonly Member[]): boolean => members.some(({ role }) => role !== undefined);
  const isStable = configuration.kind === "stable";
  if (!hasRoles(decidersOf(configuration)) && (isStable || !hasRoles(configuration.new))) return undefined;
  if (!supports(configuration, "roles"))
    return `member roles require format level ${featureLevels.roles}, got ${levelOf(configuration)}`;
  if (isStable) return validateRoleLayout(configuration.members);
  return (
    validateRoleLayout(configuration.old) ?? validateRoleLayout(configuration.new) ?? validateRoleChanges(configuration)
  );
}

/**
 * Validates the role changes in a joint configuration: a suspended voter must be restored or removed, and no store may
 * become or stop being a witness (R12).
 */
function validateRoleChanges({ old, new: members }: Joint): string | undefined {
  for (const { node, store, role } of members) {
    if (role === "suspended") return `a membership change must restore or remove the suspended voter ${node}`;
    const before = findMemberIn(old, store);
    if (before !== undefined && (before.role === "witness") !== (role === "witness")) {
      return `${node} must get a new store to change between voter and witness`;
    }
  }
  return undefined;
}

function validateLineage(configuration: Configuration): string | undefined {
  const { epoch, since, joined, trustedSince = 1 } = configuration;
  if (!supports(configuration, "truncation")) {
    const isAbsent = since === undefined && joined === undefined;
    return isAbsent ? undefined : `the fields since and joined require format level ${featureLevels.truncation}`;
  }
  const isEpoch = (value = 0): boolean => Number.isSafeInteger(value) && value >= 1 && value <= epoch;
  if (!isEpoch(since)) return `since must be an epoch from 1 to ${epoch}, got ${since}`;
  if (!isEpoch(trustedSince)) return `trustedSince must be an epoch from 1 to ${epoch}, got ${trustedSince}`;
  const isComplete = joined?.length === membersOf(configuration).length && joined.every((each) => isEpoch(each));
  return isComplete ? undefined : `joined must hold an epoch from 1 to ${epoch} for each member`;
}

function validateSnapshotStores(configuration: Configuration): string | undefined {
  if (configuration.kind === "joint" || configuration.cut === undefined) return undefined;
  const { members, cut, level = 1 } = configuration;
  if (!supports(configuration, "snapshots"))
    return `a cut (backup snapshot) requires format level ${featureLevels.snapshots}, got ${level}`;
  const voters = votersIn(members);
  const hasDistinctVoters = cut.every((store, index) => findMemberIn(voters, store) && cut.indexOf(store) === index);
  const isMajority = hasDistinctVoters && isQuorum(majorityOfVoters(voters), cut);
  return isMajority ? undefined : "a cut (backup snapshot) must list a majority of the voters, without duplicates";
}

/** Returns the configuration if it is valid, and throws otherwise. */
export function assertValidConfiguration<C extends Configuration>(configuration: C): C {
  const problem = validateConfiguration(configuration);
  assert(problem === undefined, problem ?? "");
  return configuration;
}

/** Returns the fields that make a configuration the successor of `from`. */
function successorFields(from: Configuration, id: ConfigurationId, level = from.level) {
  return { epoch: from.epoch + 1, id, parent: from.id, ...levelFields(level) };
}

function stableSuccessorOf(from: Configuration, side: "old" | "new", id: ConfigurationId): Stable {
  assertValidConfiguration(from);
  assert(from.kind === "joint", "the configuration to commit or abort must be a joint configuration");
  return withLineage(from, { kind: "stable", ...successorFields(from, id), members: from[side] });
}
