import { type StoreId, majority } from "@quorate/synod";
import { type Joint, type Member, storesIn } from "./configuration.ts";

/** The old and new members of a change. */
export type Sets = Pick<Joint, "old" | "new">;

/** The stores that answered the last call for signs of life, and whether the time to answer it is over. */
export interface RollCall {
  readonly answered: ReadonlySet<StoreId>;
  readonly isOver: boolean;
}

/** Returns the members that a change adds. Their stores start out empty. */
export function newcomersIn({ old, new: members }: Sets): readonly Member[] {
  const present = new Set(storesIn(old));
  return members.filter(({ store }) => !present.has(store));
}

/**
 * Whose answer is missing, after a complete catch-up, before the new set may be decided (R31): silent newcomers, or if
 * there are none, the silent members that `missedIn` finds.
 */
export function awaitedForCommit(sets: Sets, call: RollCall): readonly Member[] {
  const silent = newcomersIn(sets).filter(({ store }) => !call.answered.has(store));
  return silent.length > 0 ? silent : missedIn(sets, call);
}

/**
 * The silent members of the new set, if one more failure would stop it and the change takes living members away (R31).
 * Whoever replaces or removes the dead, or adds to a set in which some are down, leaves the cluster no worse than it was.
 */
export function missedIn(sets: Sets, { answered, isOver }: RollCall): readonly Member[] {
  const silent = sets.new.filter(({ store }) => !answered.has(store));
  const spare = sets.new.length - silent.length - majority(sets.new.length);
  if (silent.length === 0 || spare > 0) return [];
  const staying = new Set(storesIn(sets.new));
  // Before the call is over a leaving member may be as alive as any.
  const leaving = sets.old.filter(({ store }) => !staying.has(store) && (answered.has(store) || !isOver));
  return spare < 0 || leaving.length > newcomersIn(sets).length ? silent : [];
}
