import { type StoreId, majority } from "@quorate/synod";
import { type Joint, type Member, storesIn } from "./configuration.ts";

/** The old and new members of a change. */
export type Sets = Pick<Joint, "old" | "new">;

/** The stores that answered the last heartbeat, and whether its timeout has expired. */
export interface RollCall {
  readonly answered: ReadonlySet<StoreId>;
  readonly isOver: boolean;
}

/** Returns the members that a change adds, whose stores start out empty, and a suspended voter that it restores (R31). */
export function newcomersIn({ old, new: members }: Sets): readonly Member[] {
  const present = new Set(storesIn(old.filter(({ role }) => role !== "suspended")));
  return members.filter(({ store }) => !present.has(store));
}

/**
 * Returns the members that must still respond before a caught-up change may commit (R31): the unresponsive joining
 * members or, if there are none, the result of `missingForFaultTolerance`.
 */
export function awaitedForCommit(sets: Sets, call: RollCall): readonly Member[] {
  const silent = newcomersIn(sets).filter(({ store }) => !call.answered.has(store));
  return silent.length > 0 ? silent : missedIn(sets, call);
}

/**
 * Returns the unresponsive members of the new set, if the change removes healthy members and one more failure would
 * then cost the quorum (R31). Replacing or removing failed members, or adding members while some are down, leaves the
 * cluster no worse off and is allowed.
 */
export function missedIn(sets: Sets, { answered, isOver }: RollCall): readonly Member[] {
  const silent = sets.new.filter(({ store }) => !answered.has(store));
  const spare = sets.new.length - silent.length - majority(sets.new.length);
  if (silent.length === 0 || spare > 0) return [];
  const staying = new Set(storesIn(sets.new));
  // Until the timeout expires, a leaving member that has not answered may still be healthy.
  const leaving = sets.old.filter(({ store }) => !staying.has(store) && (answered.has(store) || !isOver));
  return spare < 0 || leaving.length > newcomersIn(sets).length ? silent : [];
}
