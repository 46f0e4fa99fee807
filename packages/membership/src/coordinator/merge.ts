import { type Ballot, type StoreId, compareBallots, isQuorum, sameBallot, zeroBallot } from "@quorate/synod";
import type { Copies, ScanPage } from "../change.ts";
import { type Joint, storesIn } from "../configuration.ts";
import { compareByCodePoint, isAboveBound, isAscending, isAtOrBelowBound } from "../keys.ts";
import { majorityOfVoters, votersIn } from "../roles.ts";
import { mayCopy } from "../trusted-ballots.ts";

/** The merged pages of a majority of the old members, up to the lowest end of any page (R5). */
export interface MergedRange {
  /** Where the next range begins; undefined after the last one. */
  readonly bound: string | undefined;
  /** For each key the value accepted at the highest ballot, if a page has that value (R6). */
  readonly copies: Copies;
  /** For each scanned store, the copies that it lacks. */
  readonly lacking: ReadonlyMap<StoreId, Copies>;
  /**
   * The keys whose highest ballot appeared only in pages without values, only with a transaction record (M10), or in too
   * few stores (R43). They must be rewritten by a Paxos round.
   */
  readonly rounds: readonly string[];
  /** The approximate size of each of those keys and its value. */
  readonly roundBytes: readonly number[];
  /** Whether the pages of more stores could prove one of those values chosen (R43). */
  readonly lacksProof: boolean;
  /** The approximate size of the keys and values in `copies`. */
  readonly bytes: number;
  /** The part of `bytes` that at least one store must receive. */
  readonly sentBytes: number;
}

interface Columns {
  readonly keys: string[];
  readonly ballots: Ballot[];
  readonly values: Uint8Array[];
}

/** A position in a store's page, and the copies that the store is missing. */
interface Cursor {
  readonly store: StoreId;
  readonly page: ScanPage;
  readonly recorded: ReadonlySet<string>;
  readonly missing: Columns;
  at: number;
}

/**
 * Merges pages that start at the same key, taking the highest ballot for each key, including tombstones (R6). It stops
 * at the lowest end of any page, because the keys beyond it are not covered by a majority (R5), or before the values to
 * send would exceed `bytesMax` (R54).
 */
export function mergeScanPages(
  pages: ReadonlyMap<StoreId, ScanPage>,
  joint: Joint,
  bytesMax: number = Number.POSITIVE_INFINITY,
): MergedRange {
  let bound = lowestPageEnd(pages);
  const sendsAll = needsUnscannedStore(joint, [...pages.keys()]);
  const byStore = new Map(
    [...pages].map(([store, page]): [StoreId, Cursor] => [
      store,
      { store, page, recorded: new Set(page.recorded), missing: emptyColumns(), at: 0 },
    ]),
  );
  const cursors = [...byStore.values()];
  const copies = emptyColumns();
  const [rounds, roundBytes] = [[] as string[], [] as number[]];
  let [bytes, sentBytes, loadBytes] = [0, 0, 0];
  let previous: string | undefined;
  let lacksProof = false;
  for (let key = lowestKey(cursors); key !== undefined && isAtOrBelowBound(key, bound); key = lowestKey(cursors)) {
    const { ballot, value: found } = findHighestAccepted(cursors, key);
    const isProven = mayCopy(joint, ballot, holdersOf(cursors, key, ballot));
    const value = isProven ? found : undefined;
    const size = key.length + (value?.length ?? largestSizeOf(cursors, key));
    const isSent = value === undefined || sendsAll || !cursors.every((cursor) => holds(cursor, key, ballot));
    if (isSent && loadBytes > 0 && loadBytes + size > bytesMax) {
      bound = previous;
      break;
    }
    previous = key;
    if (isSent) loadBytes += size;
    lacksProof ||= !isProven && found !== undefined;
    if (value === undefined) {
      rounds.push(key);
      roundBytes.push(size);
    } else {
      append(copies, key, ballot, value);
      bytes += size;
      if (isSent) sentBytes += size;
    }
    for (const cursor of cursors) {
      if (value !== undefined && !holds(cursor, key, ballot)) append(cursor.missing, key, ballot, value);
      if (cursor.page.keys[cursor.at] === key) cursor.at++;
    }
  }
  const lacking = new Map([...byStore].map(([store, { missing }]) => [store, missing]));
  return { bound, copies, lacking, rounds, roundBytes, lacksProof, bytes, sentBytes };
}

/** Whether every copy goes to a store that was not scanned: an added one, or one that the new majority needs. */
function needsUnscannedStore(joint: Joint, scanned: readonly StoreId[]): boolean {
  const [voters, old] = [votersIn(joint.new), storesIn(votersIn(joint.old))];
  const isAdded = (store: StoreId) => !scanned.includes(store) && !old.includes(store);
  return storesIn(voters).some(isAdded) || !isQuorum(majorityOfVoters(voters), scanned);
}

/** A store that still has a record needs the copy too, which makes it delete the record (M10). */
function holds({ page, recorded, at }: Cursor, key: string, ballot: Ballot): boolean {
  return page.keys[at] === key && !recorded.has(key) && sameBallot(page.ballots[at] ?? zeroBallot, ballot);
}

/** A round receives the value of every store, and sends one of them. */
function largestSizeOf(cursors: readonly Cursor[], key: string): number {
  const sizeIn = ({ page, at }: Cursor) =>
    page.keys[at] === key ? (page.values?.[at]?.length ?? page.sizes?.[at] ?? 0) : 0;
  return Math.max(...cursors.map(sizeIn));
}

/**
 * Returns what the pages show beyond a merged range, so that short ranges do not cost a read or a round trip each. The
 * remainder of a page without values is dropped if it would make the next range shorter.
 */
export function remaindersOf(pages: ReadonlyMap<StoreId, ScanPage>, bound: string): ReadonlyMap<StoreId, ScanPage> {
  const remainders = new Map<StoreId, ScanPage>();
  for (const [store, page] of pages) {
    const { keys, ballots, values, sizes, end } = page;
    const above = keys.findIndex((key) => isAboveBound(key, bound));
    const merged = above < 0 ? keys.length : above;
    const isShort = values === undefined && keys.length < 2 * merged;
    if (end !== undefined && (isShort || !isAboveBound(end, bound))) continue;
    const rest = { keys: keys.slice(merged), ballots: ballots.slice(merged), values: values?.slice(merged) };
    remainders.set(store, { ...page, ...rest, ...(sizes && { sizes: sizes.slice(merged) }) });
  }
  return remainders;
}

/** Validates a page: its keys must be sorted and within its range, and no ballot may be from a later epoch. */
export function isValidScanPage(page: ScanPage, after: string | undefined, epoch: number): boolean {
  const { keys, ballots, values, sizes, end, total } = page;
  const hasMatchingLengths = [ballots, values ?? keys, sizes ?? keys].every(({ length }) => length === keys.length);
  if (!hasMatchingLengths || !Number.isSafeInteger(total) || total < 0) return false;
  if (!isAscending(keys, after)) return false;
  // A page that makes no progress would be requested forever.
  if (end !== undefined && !(keys.length === 0 ? isAboveBound(end, after) : isAtOrBelowBound(keys.at(-1) ?? "", end)))
    return false;
  return ballots.every((ballot) => ballot.epoch > 0 && ballot.epoch <= epoch);
}

function lowestPageEnd(pages: ReadonlyMap<StoreId, ScanPage>): string | undefined {
  let bound: string | undefined;
  for (const { end } of pages.values()) {
    if (end !== undefined && (bound === undefined || compareByCodePoint(end, bound) < 0)) bound = end;
  }
  return bound;
}

function lowestKey(cursors: readonly Cursor[]): string | undefined {
  let lowest: string | undefined;
  for (const { page, at } of cursors) {
    const key = page.keys[at];
    // In the common case, all stores hold the same keys.
    if (key === undefined || key === lowest) continue;
    if (lowest === undefined || compareByCodePoint(key, lowest) < 0) lowest = key;
  }
  return lowest;
}

function findHighestAccepted(
  cursors: readonly Cursor[],
  key: string,
): { readonly ballot: Ballot; readonly value: Uint8Array | undefined } {
  let ballot = zeroBallot;
  let value: Uint8Array | undefined;
  let isFinished = false;
  for (const { page, recorded, at } of cursors) {
    const accepted = page.ballots[at];
    if (accepted === undefined || page.keys[at] !== key) continue;
    const order = compareBallots(accepted, ballot);
    if (order > 0) ballot = accepted;
    // Equal ballots carry equal values (R15).
    if (order > 0 || (order === 0 && value === undefined)) value = page.values?.[at];
    // One store without a record proves that the value's transaction, if any, is finished (M5).
    if (order >= 0) isFinished = !recorded.has(key) || (order === 0 && isFinished);
  }
  return { ballot, value: isFinished ? value : undefined };
}

function holdersOf(cursors: readonly Cursor[], key: string, ballot: Ballot): readonly StoreId[] {
  return cursors
    .filter(({ page, at }) => page.keys[at] === key && sameBallot(page.ballots[at] as Ballot, ballot))
    .map(({ store }) => store);
}

function emptyColumns(): Columns {
  return { keys: [], ballots: [], values: [] };
}

function append(columns: Columns, key: string, ballot: Ballot, value: Uint8Array): void {
  columns.keys.push(key);
  columns.ballots.push(ballot);
  columns.values.push(value);
}
