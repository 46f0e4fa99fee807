import type { ScanPage } from "@quorate/membership";
import { type Ballot, type StoreId, compareBallots } from "@quorate/synod";
import { compareKeys, isWithin } from "../content/keys.ts";
import type { StorePage } from "../api/ports.ts";
import { type Lack, differenceOf } from "./difference.ts";

/** One comparison of this store with others, from the first key on. */
export interface AntiEntropyPass {
  readonly isUrgent: boolean;
  /** The stores compared, without those that fell silent. */
  readonly stores: Set<StoreId>;
  /** The comparison of all ranges up to this key has begun. */
  after: string | undefined;
  /** The last key to compare; undefined if there is no limit. */
  readonly until: string | undefined;
}

/** The slow comparison, with all other members. */
export function backgroundPassOf(stores: Iterable<StoreId>): AntiEntropyPass {
  return { isUrgent: false, stores: new Set(stores), after: undefined, until: undefined };
}

/** An urgent comparison with these stores, each needed up to some key; undefined stands for the last one. */
export function urgentPassOf(wanted: ReadonlyMap<StoreId, string | undefined>): AntiEntropyPass {
  const ends = [...wanted.values()];
  const until = ends.reduce((a, b) => (a === undefined || b === undefined ? undefined : isWithin(a, b) ? b : a));
  return { isUrgent: true, stores: new Set(wanted.keys()), after: undefined, until };
}

/** Whether a tour ends with this range. */
export function isLastOf({ until }: AntiEntropyPass, { end }: Range): boolean {
  return end === undefined || (until !== undefined && isWithin(until, end));
}

/** What this store holds of a range of keys. */
export interface Range {
  /** It begins above this key, or with the first one. */
  readonly after: string | undefined;
  /** The last key that it covers; undefined if it covers all that follow. */
  readonly end: string | undefined;
  readonly entries: StorePage["entries"];
}

/** Another store's answer to a range: none, that it holds the same, or a page of what it holds. */
export type Finding = "silent" | "same" | ScanPage;

/** The result of comparing a range. */
export interface Judgement {
  /** The registers that this store lacks, by the store to fetch them from: the one that accepted the highest ballot. */
  readonly lacking: ReadonlyMap<StoreId, readonly Lack[]>;
  /** The keys that each other store lacks, as far as its page shows. */
  readonly ahead: ReadonlyMap<StoreId, readonly string[]>;
  /** The part that a store has not shown yet, because it did not fit into the answer. */
  readonly rest: Range | undefined;
}

/** The range that a page of this store covers. */
export function rangeOf(after: string | undefined, { entries, last }: StorePage): Range {
  return { after, end: last ? undefined : entries.at(-1)?.[0], entries };
}

/** Judges what other stores say to a range. */
export function judge(range: Range, findings: ReadonlyMap<StoreId, Finding>): Judgement {
  const pages = [...findings].flatMap(([store, finding]) =>
    typeof finding === "string" ? [] : ([[store, finding]] as const),
  );
  const end = pages.reduce((least, [, page]) => lowest(least, page.end), range.end);
  const highest = new Map<string, Lack & { readonly from: StoreId }>();
  const ahead = new Map<StoreId, readonly string[]>();
  for (const [from, page] of pages) {
    const difference = differenceOf(range.entries, page, end);
    ahead.set(from, difference.ahead);
    for (const { key, ballot } of difference.lacking) {
      if (isAbove(ballot, highest.get(key)?.ballot)) highest.set(key, { key, ballot, from });
    }
  }
  const lacking = new Map<StoreId, Lack[]>();
  for (const { from, ...lack } of highest.values()) {
    const known = lacking.get(from);
    if (known === undefined) lacking.set(from, [lack]);
    else known.push(lack);
  }
  return { lacking, ahead, rest: restOf(range, end) };
}

/** What a range covers behind `end`. */
function restOf(range: Range, end: string | undefined): Range | undefined {
  if (end === undefined || end === range.end) return undefined;
  return { after: end, end: range.end, entries: range.entries.filter(([key]) => !isWithin(key, end)) };
}

/** The lower of two ends; undefined is the end of all. */
function lowest(a: string | undefined, b: string | undefined): string | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareKeys(a, b) <= 0 ? a : b;
}

function isAbove(ballot: Ballot, other: Ballot | undefined): boolean {
  return other === undefined || compareBallots(ballot, other) > 0;
}
