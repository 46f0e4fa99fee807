import type { ScanPage } from "@quorate/membership";
import { type Ballot, type StoreId, compareBallots, zeroBallot } from "@quorate/synod";
import type { StorePage } from "../api/ports.ts";
import { compareKeys, isAtOrBelow } from "../encoding/keys.ts";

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

/** Compares a range with the other stores' replies. */
export function compareRange(range: LocalRange, comparisons: ReadonlyMap<StoreId, PeerComparison>): RangeComparison {
  const pages = [...comparisons].flatMap(([store, finding]) =>
    typeof finding === "string" ? [] : ([[store, finding]] as const),
  );
  const end = pages.reduce((least, [, page]) => minUpperBound(least, page.end), range.end);
  const highest = new Map<string, MissingRegister & { readonly from: StoreId }>();
  for (const [from, page] of pages) {
    for (const missing of findMissingRegisters(range.entries, page, end)) {
      if (isAbove(missing.ballot, highest.get(missing.key)?.ballot)) highest.set(missing.key, { ...missing, from });
    }
  }
  const lacking = new Map<StoreId, MissingRegister[]>();
  for (const { from, ...missing } of highest.values()) {
    const known = lacking.get(from);
    if (known === undefined) lacking.set(from, [missing]);
    else known.push(missing);
  }
  return { lacking, rest: rangeAfter(range, end) };
}

/** Returns the part of a range after `end`. */
function rangeAfter(range: LocalRange, end: string | undefined): LocalRange | undefined {
  if (end === undefined || end === range.end) return undefined;
  return { after: end, end: range.end, entries: range.entries.filter(([key]) => !isAtOrBelow(key, end)) };
}

/** Returns the lower of two upper bounds. Undefined means unbounded. */
function minUpperBound(a: string | undefined, b: string | undefined): string | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareKeys(a, b) <= 0 ? a : b;
}

function isAbove(ballot: Ballot, other: Ballot | undefined): boolean {
  return other === undefined || compareBallots(ballot, other) > 0;
}

/** A register that another store accepted at a higher ballot, or that this store does not have. */
export interface MissingRegister {
  readonly key: string;
  readonly ballot: Ballot;
  /** Whether this store has no record of the key. */
  readonly isAbsent: boolean;
  /** The size of the other store's value. */
  readonly valueBytes?: number | undefined;
}

/**
 * Returns the registers in another store's page that this store lacks, up to `end`, or to the last key if it is
 * undefined. Some of them may be deleted at the other store.
 */
export function findMissingRegisters(
  own: StorePage["entries"],
  page: ScanPage,
  end: string | undefined,
): readonly MissingRegister[] {
  const lacking: MissingRegister[] = [];
  let [ownIndex, pageIndex] = [0, 0];
  for (;;) {
    const mine = own[ownIndex];
    const theirs = page.keys[pageIndex];
    if (mine === undefined && theirs === undefined) return lacking;
    const order = mine === undefined ? 1 : theirs === undefined ? -1 : compareKeys(mine[0], theirs);
    const key = (order <= 0 ? mine?.[0] : theirs) as string;
    if (!isAtOrBelow(key, end)) return lacking;
    const register = order <= 0 ? mine?.[1] : undefined;
    const ballot = (order >= 0 ? page.ballots[pageIndex] : undefined) ?? zeroBallot;
    const ballotOrder = compareBallots(ballot, register?.accepted ?? zeroBallot);
    const valueBytes = page.sizes?.[pageIndex];
    if (ballotOrder > 0) lacking.push({ key, ballot, isAbsent: register === undefined, valueBytes });
    if (order <= 0) ownIndex++;
    if (order >= 0) pageIndex++;
  }
}
