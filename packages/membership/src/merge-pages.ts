import { type Ballot, compareBallots, zeroBallot } from "@quorate/synod";
import type { ScanPage } from "./change.ts";
import { compareByCodePoint, isAboveBound, isAtOrBelowBound } from "./keys.ts";

/** The part of a store's page that a merge reads. */
export type MergeablePage = Pick<ScanPage, "keys" | "ballots" | "values" | "sizes" | "end">;

/** What the pages show of one key. Whether its value may be trusted or copied is the caller's rule. */
export interface MergedKey<Store> {
  readonly key: string;
  /** The highest ballot on any page (R6). */
  readonly ballot: Ballot;
  /** The stores that show this ballot, in the order of the pages. */
  readonly holders: readonly Store[];
  /** The value of this ballot, if the page of a holder has values. */
  readonly value: Uint8Array | undefined;
  /** The size of the largest version, at any ballot, if a page tells. */
  readonly largestBytes: number | undefined;
}

/**
 * Yields the keys of pages that start at the same key, in order and including tombstones. It stops at the lowest end of
 * any page, because that store may have further keys (R5).
 */
export function* mergePages<Store>(pages: ReadonlyMap<Store, MergeablePage>): Generator<MergedKey<Store>, void, void> {
  const end = lowestEndOf(pages);
  const cursors = [...pages].map(([store, page]) => ({ store, page, at: 0 }));
  for (let key = lowestKey(cursors); key !== undefined && isAtOrBelowBound(key, end); key = lowestKey(cursors)) {
    let [ballot, holders] = [zeroBallot, [] as Store[]];
    let value: Uint8Array | undefined;
    let largestBytes: number | undefined;
    for (const cursor of cursors) {
      const { store, page, at } = cursor;
      if (page.keys[at] !== key) continue;
      cursor.at++;
      const bytes = page.values?.[at]?.length ?? page.sizes?.[at];
      if (bytes !== undefined) largestBytes = Math.max(bytes, largestBytes ?? 0);
      const order = compareBallots(page.ballots[at] as Ballot, ballot);
      if (order < 0) continue;
      if (order > 0) [ballot, holders, value] = [page.ballots[at] as Ballot, [], undefined];
      holders.push(store);
      // Equal ballots carry equal values (R15).
      value ??= page.values?.[at];
    }
    yield { key, ballot, holders, value, largestBytes };
  }
}

/** Returns the last key that all pages cover, or undefined if they have no end. */
export function lowestEndOf(pages: ReadonlyMap<unknown, Pick<ScanPage, "end">>): string | undefined {
  return [...pages.values()].flatMap(({ end }) => end ?? []).toSorted(compareByCodePoint)[0];
}

/** Returns what a page shows above a key. */
export function pageAbove<Page extends MergeablePage>(page: Page, bound: string): Page {
  const { keys, ballots, values, sizes } = page;
  const above = keys.findIndex((key) => isAboveBound(key, bound));
  const first = above < 0 ? keys.length : above;
  const rest = { keys: keys.slice(first), ballots: ballots.slice(first), values: values?.slice(first) };
  return { ...page, ...rest, ...(sizes && { sizes: sizes.slice(first) }) };
}

function lowestKey(cursors: readonly { readonly page: MergeablePage; readonly at: number }[]): string | undefined {
  let lowest: string | undefined;
  for (const { page, at } of cursors) {
    const key = page.keys[at];
    // In the common case, all stores hold the same keys.
    if (key !== undefined && key !== lowest && isAtOrBelowBound(key, lowest)) lowest = key;
  }
  return lowest;
}
