import type { ScanPage } from "@quorate/membership";
import { type Ballot, type Quorum, type StoreId, isQuorum, maxBallot, sameBallot } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import { compareKeys } from "../encoding/keys.ts";
import { findFirstIndex } from "../encoding/search.ts";

/** The result of a quorum scan for one key. */
export interface ScannedKey {
  readonly key: string;
  /** The highest ballot at which any store accepted a value. */
  readonly ballot: Ballot;
  /** The stores that reported that ballot. Present only if the pages differ and the value is undefined. */
  readonly holders?: readonly StoreId[];
  /** The stores that reported that ballot, if its value is chosen although some page differs. */
  readonly chosenBy?: readonly StoreId[];
  /**
   * A value that was chosen at some moment during the scan. Undefined if the stores disagree or the ballot is not
   * trusted; the key must then be read individually.
   */
  readonly value: Uint8Array | undefined;
  /** If the value is undefined, the size of the version that the local store has. */
  readonly localBytes?: number | undefined;
}

export interface PassResult {
  /** The keys found, in order. */
  readonly found: readonly ScannedKey[];
  /** The last key that the scan covers, or undefined if it covers the whole range. */
  readonly upTo: string | undefined;
  /** The stores whose pages were merged. */
  readonly stores: readonly StoreId[];
}

interface Context {
  readonly self: StoreId;
  /** The epoch in which the pages were requested. `since` is the first epoch whose ballots are trusted (R8). */
  readonly epoch: number;
  readonly since: number;
  readonly quorum: Quorum;
}

/** One store's page, and the merge's position in it. */
interface Cursor {
  readonly store: StoreId;
  readonly page: ScanPage;
  at: number;
}

/**
 * Merges a quorum's pages for the start of a range (R21). They were requested together, and each shows all that its
 * store had accepted. So a key that existed throughout is on at least one page, and its value was chosen if a quorum
 * shows its highest ballot (R8). Only the local store supplies values.
 */
export function mergeQuorumPages(
  pages: ReadonlyMap<StoreId, ScanPage>,
  { from, end }: KeyRange,
  context: Context,
): PassResult {
  const local = pages.get(context.self);
  const stores = [...pages.keys()];
  if (local !== undefined && [...pages.values()].every(({ keys }) => keys === local.keys)) {
    return {
      ...mergeIdenticalPages(local, { from, end }, isQuorum(context.quorum, stores) ? context : undefined),
      stores,
    };
  }
  const ends = [...pages.values()].flatMap((page) => (page.end === undefined ? [] : [page.end]));
  const least = ends.toSorted(compareKeys)[0];
  const coversRange = least === undefined || (end !== undefined && compareKeys(least, end) >= 0);
  const found: ScannedKey[] = [];
  const cursors = [...pages].map(([store, page]): Cursor => ({ store, page, at: 0 }));
  for (let key = lowestKey(cursors); key !== undefined; key = lowestKey(cursors)) {
    if (end !== undefined && compareKeys(key, end) >= 0) break;
    if (least !== undefined && compareKeys(key, least) > 0) break;
    const holders = cursors.filter(({ page, at }) => page.keys[at] === key);
    if (compareKeys(key, from) >= 0) found.push(mergeKey(key, holders, cursors.length, context));
    for (const cursor of holders) cursor.at++;
  }
  return { found, upTo: coversRange ? undefined : least, stores };
}

/** The fast path for when all checksums matched the local page, so that no keys need to be compared. */
function mergeIdenticalPages(
  { keys, ballots, values, end: upTo }: ScanPage,
  { from, end }: KeyRange,
  context: Context | undefined,
): Omit<PassResult, "stores"> {
  const found: ScannedKey[] = [];
  const endIndex = end === undefined ? keys.length : lowerBoundIndex(end, keys);
  for (let index = lowerBoundIndex(from, keys); index < endIndex; index++) {
    const ballot = ballots[index] as Ballot;
    const isChosen = context !== undefined && isTrusted(ballot, context);
    const key = keys[index] as string;
    const value = values?.[index];
    found.push(isChosen ? { key, ballot, value } : { key, ballot, value: undefined, localBytes: value?.length });
  }
  const coversRange = upTo !== undefined && end !== undefined && compareKeys(upTo, end) >= 0;
  return { found, upTo: coversRange ? undefined : upTo };
}

/**
 * Whether a quorum's acceptance of this ballot proves that it was chosen (R8). A page is read after its request
 * arrives, and may show accepts from a later epoch with other members.
 */
function isTrusted(ballot: Ballot, { epoch, since }: Context): boolean {
  return ballot.epoch >= since && ballot.epoch <= epoch;
}

/** Returns the index of the first of the sorted keys that is not below `key`. */
function lowerBoundIndex(key: string, keys: readonly string[]): number {
  return findFirstIndex(keys.length, (index) => compareKeys(keys[index] as string, key) >= 0);
}

/** Returns the lowest key that any cursor points at. */
function lowestKey(cursors: readonly Cursor[]): string | undefined {
  let least: string | undefined;
  for (const { page, at } of cursors) {
    const key = page.keys[at];
    if (key !== undefined && key !== least && (least === undefined || compareKeys(key, least) < 0)) least = key;
  }
  return least;
}

/** The key has the local store's value if a quorum holds that at the highest ballot seen, and the ballot is trusted. */
function mergeKey(key: string, cursors: readonly Cursor[], stores: number, context: Context): ScannedKey {
  const ballot = cursors.map(ballotOf).reduce(maxBallot);
  const highest = cursors.filter((cursor) => sameBallot(ballotOf(cursor), ballot));
  const holders = highest.map(({ store }) => store);
  const local = cursors.find(({ store }) => store === context.self);
  const value = local?.page.values?.[local.at];
  const isChosen = holders.includes(context.self) && isTrusted(ballot, context) && isQuorum(context.quorum, holders);
  if (!isChosen) return { key, ballot, holders, value: undefined, localBytes: value?.length };
  return holders.length < stores ? { key, ballot, value, chosenBy: holders } : { key, ballot, value };
}

function ballotOf({ page, at }: Cursor): Ballot {
  return page.ballots[at] as Ballot;
}
