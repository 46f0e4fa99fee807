import type { ScanPage } from "@quorate/membership";
import { type MergeablePage, lowestEndOf, mergePages } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import type { StorePage } from "../api/ports.ts";
import { isAtOrBelow } from "../encoding/keys.ts";
import type { MissingRegister } from "../ranges/copier.ts";

/** One anti-entropy pass: a comparison of this store with others, from the first key on. */
export interface AntiEntropyPass {
  readonly isUrgent: boolean;
  /** The stores being compared, excluding those that stopped responding. */
  readonly stores: Set<StoreId>;
  /** The cursor: comparison has started for all ranges up to this key. */
  after: string | undefined;
  /** The last key to compare; undefined if there is no limit. */
  readonly until: string | undefined;
}

/** Creates the slow background pass, which covers all other members. */
export function createBackgroundPass(stores: Iterable<StoreId>): AntiEntropyPass {
  return { isUrgent: false, stores: new Set(stores), after: undefined, until: undefined };
}

/**
 * Creates a fast pass for a store that may be missing data. `wanted` maps each store to the last key to compare with
 * it, or to undefined for all keys.
 */
export function createUrgentPass(wanted: ReadonlyMap<StoreId, string | undefined>): AntiEntropyPass {
  const ends = [...wanted.values()];
  const until = ends.reduce((a, b) => (a === undefined || b === undefined ? undefined : isAtOrBelow(a, b) ? b : a));
  return { isUrgent: true, stores: new Set(wanted.keys()), after: undefined, until };
}

/** Whether a pass ends with this range. */
export function isLastRangeOf({ until }: AntiEntropyPass, { end }: LocalRange): boolean {
  return end === undefined || (until !== undefined && isAtOrBelow(until, end));
}

/** This store's registers in a range of keys. */
export interface LocalRange {
  /** The exclusive lower bound, or undefined for none. */
  readonly after: string | undefined;
  /** The inclusive upper bound, or undefined for none. */
  readonly end: string | undefined;
  readonly entries: StorePage["entries"];
}

/** Another store's reply for a range: none, a matching digest, or a page of its ballots. */
export type PeerComparison = "silent" | "same" | ScanPage;

/** The result of comparing a range. */
export interface RangeComparison {
  /** The registers that this store is missing, grouped by the store that has their highest ballot. */
  readonly lacking: ReadonlyMap<StoreId, readonly MissingRegister[]>;
  /** The part of the range that did not fit in a store's reply, and must be compared again. */
  readonly rest: LocalRange | undefined;
}

/** The range that a page of this store covers. */
export function rangeOfPage(after: string | undefined, { entries, last }: StorePage): LocalRange {
  return { after, end: last ? undefined : entries.at(-1)?.[0], entries };
}

/** Compares a range with the other stores' replies. Some of the registers that it lacks may be tombstones. */
export function compareRange(range: LocalRange, comparisons: ReadonlyMap<StoreId, PeerComparison>): RangeComparison {
  const { entries } = range;
  const [keys, ballots] = [entries.map(([key]) => key), entries.map(([, { accepted }]) => accepted)];
  const pages = new Map<StoreId | "own", MergeablePage>([
    ["own", { keys, ballots, values: undefined, end: range.end }],
  ]);
  for (const [store, finding] of comparisons) if (typeof finding !== "string") pages.set(store, finding);
  const lacking = new Map<StoreId, MissingRegister[]>();
  if (pages.size === 1) return { lacking, rest: undefined };
  const [present, end] = [new Set(keys), lowestEndOf(pages)];
  for (const { key, ballot, holders, largestBytes: valueBytes } of mergePages(pages)) {
    const [from = "own"] = holders;
    if (from !== "own") lacking.getOrInsert(from, []).push({ key, ballot, isAbsent: !present.has(key), valueBytes });
  }
  if (end === undefined || end === range.end) return { lacking, rest: undefined };
  return { lacking, rest: { after: end, end: range.end, entries: entries.filter(([key]) => !isAtOrBelow(key, end)) } };
}
