import { assert } from "./assert.ts";
import type { StoreId } from "./ids.ts";

/**
 * A quorum system that requires a majority of every group. A stable configuration has one group, and a joint
 * configuration has two.
 */
export interface Quorum {
  /** The voting groups. Voters are identified by store id, never by node name (R12). */
  readonly groups: readonly (readonly StoreId[])[];
}

/** The state of a vote: a quorum agreed, a quorum is no longer possible, or more replies are needed. */
export type Tally = "won" | "lost" | "pending";

/** Creates a quorum system. Throws if there are no groups, or if a group is empty or contains a store twice. */
export function quorumOf(...groups: readonly (readonly StoreId[])[]): Quorum {
  assert(groups.length > 0, "a quorum must have at least one group");
  for (const group of groups) {
    assert(group.length > 0, "a quorum group must not be empty");
    assert(!hasDuplicates(group), "a quorum group must not contain a store twice");
  }
  return { groups };
}

/** Creates a quorum system that requires all of the given stores, as garbage collection does (R14). */
export function unanimityOf(stores: readonly StoreId[]): Quorum {
  return quorumOf(...stores.map((store) => [store]));
}

/** Returns the size of the smallest majority of `size` stores. */
export function majority(size: number): number {
  const needed = Math.floor(size / 2) + 1;
  assert(2 * needed > size && needed <= size, "any two majorities must intersect");
  return needed;
}

/** Returns a store's vote, or undefined if it has not replied. */
export type Opinion = (store: StoreId) => boolean | undefined;

/**
 * Counts votes. The vote is won if every group has a majority, and lost if any group can no longer reach one. Stores
 * outside the groups are ignored.
 */
export function tally(quorum: Quorum, yes: readonly StoreId[], no: readonly StoreId[]): Tally {
  return tallyOf(quorum, (store) => (yes.includes(store) ? true : no.includes(store) ? false : undefined));
}

/** Like {@link tally}, but looks up each store's vote with a function. */
export function tallyOf(quorum: Quorum, voteOf: Opinion): Tally {
  let verdict: Tally = "won";
  for (const group of quorum.groups) {
    const vote = tallyGroup(group, voteOf);
    if (vote === "lost") return "lost";
    if (vote === "pending") verdict = "pending";
  }
  return verdict;
}

/** Returns whether the given stores form a quorum. */
export function isQuorum(quorum: Quorum, stores: readonly StoreId[]): boolean {
  return tally(quorum, stores, []) === "won";
}

/** Returns the stores of all groups, without duplicates. */
export function storesOf(quorum: Quorum): readonly StoreId[] {
  return [...new Set(quorum.groups.flat())];
}

/** Groups are small, so a quadratic scan is cheaper than a Set. */
function hasDuplicates(group: readonly StoreId[]): boolean {
  return group.some((store, index) => group.indexOf(store) !== index);
}

function tallyGroup(group: readonly StoreId[], voteOf: Opinion): Tally {
  const needed = majority(group.length);
  let agreed = 0;
  let refused = 0;
  for (const store of group) {
    const vote = voteOf(store);
    if (vote === true) agreed++;
    else if (vote === false) refused++;
  }
  if (agreed >= needed) return "won";
  return group.length - refused < needed ? "lost" : "pending";
}
