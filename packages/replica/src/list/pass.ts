import type { ScanPage } from "@quorate/membership";
import { type MergedKey, lowestEndOf, mergePages } from "@quorate/membership/internal";
import { type Ballot, type Quorum, type StoreId, isQuorum } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import { compareKeys } from "../encoding/keys.ts";
import { KeyRanges } from "./key-ranges.ts";

/** The result of a quorum scan for one key. */
export interface ScannedKey {
  readonly key: string;
  /** The highest ballot at which any store accepted a value. */
  readonly ballot: Ballot;
  /** The stores that reported that ballot. Present only if the value is undefined. */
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
  const least = lowestEndOf(pages);
  const inRange = new KeyRanges([{ from, end }]).select([...mergePages(pages)], ({ key }) => key);
  const found = inRange.map((each) => judgeKey(each, pages.size, context));
  const coversRange = least === undefined || (end !== undefined && compareKeys(least, end) >= 0);
  return { found, upTo: coversRange ? undefined : least, stores: [...pages.keys()] };
}

/**
 * Whether a quorum's acceptance of this ballot proves that it was chosen (R8). A page is read after its request
 * arrives, and may show accepts from a later epoch with other members.
 */
function isTrusted(ballot: Ballot, { epoch, since }: Context): boolean {
  return ballot.epoch >= since && ballot.epoch <= epoch;
}

/** The key has the local store's value if a quorum holds that at the highest ballot seen, and the ballot is trusted. */
function judgeKey(merged: MergedKey<StoreId>, stores: number, context: Context): ScannedKey {
  const { key, ballot, holders, value, largestBytes } = merged;
  const isChosen = holders.includes(context.self) && isTrusted(ballot, context) && isQuorum(context.quorum, holders);
  if (!isChosen) return { key, ballot, holders, value: undefined, localBytes: largestBytes };
  return holders.length < stores ? { key, ballot, value, chosenBy: holders } : { key, ballot, value };
}
