import { type StoreId, majority } from "@quorate/synod";
import { type Joint, type Member, storesIn, membersNotIn } from "./configuration.ts";

/** The old and new members of a change. */
export type MemberSets = Pick<Joint, "old" | "new">;

/** The stores that answered the last heartbeat, and whether its timeout has expired. */
export interface HeartbeatResponses {
  readonly responded: ReadonlySet<StoreId>;
  readonly hasTimedOut: boolean;
}

/** Returns the members that a change adds, whose stores start out empty, and a suspended voter that it restores (R31). */
export function joiningMembersOf({ old, new: members }: MemberSets): readonly Member[] {
  const present = new Set(storesIn(old.filter(({ role }) => role !== "suspended")));
  return membersNotIn(members, present).filter(({ role }) => role !== "suspended");
}

/**
 * Returns whether a change keeps every store in its role, so that it changes addresses only. The quorums then stay the
 * same, as in an abort, and no data needs to be copied (R59).
 */
export function keepsStores({ old, new: members }: MemberSets): boolean {
  const isKept = ({ store, role }: Member): boolean => old.some((each) => each.store === store && each.role === role);
  return old.length === members.length && members.every(isKept);
}

/**
 * Returns the members that must still respond before a change may commit after its data is copied (R31): the
 * unresponsive joining members or, if there are none, the other unresponsive members of the new set when
 * `findMissingMembers` requires them for fault tolerance.
 */
export function membersBlockingCommit(sets: MemberSets, responses: HeartbeatResponses): readonly Member[] {
  const unresponsive = membersNotIn(joiningMembersOf(sets), responses.responded);
  return unresponsive.length > 0 ? unresponsive : findMissingMembers(sets, responses);
}

/**
 * Returns the unresponsive members of the new set, if the change removes healthy members and one more failure would
 * then cost the quorum (R31). Replacing or removing failed members, or adding members while some are down, leaves the
 * cluster no worse off and is allowed.
 */
export function findMissingMembers(
  sets: MemberSets,
  { responded, hasTimedOut }: HeartbeatResponses,
): readonly Member[] {
  const unresponsive = membersNotIn(sets.new, responded);
  const spare = sets.new.length - unresponsive.length - majority(sets.new.length);
  if (unresponsive.length === 0 || spare > 0) return [];
  const staying = new Set(storesIn(sets.new));
  // Until the timeout expires, a leaving member that has not answered may still be healthy.
  const leaving = sets.old.filter(({ store }) => !staying.has(store) && (responded.has(store) || !hasTimedOut));
  return spare < 0 || leaving.length > joiningMembersOf(sets).length ? unresponsive : [];
}
