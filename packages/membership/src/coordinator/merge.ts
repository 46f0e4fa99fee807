import { type Ballot, type StoreId, isQuorum } from "@quorate/synod";
import type { Copies, ScanPage } from "../change.ts";
import { type Joint, storesIn } from "../configuration.ts";
import { isAboveBound, isAscending, isAtOrBelowBound } from "../keys.ts";
import { lowestEndOf, mergePages, pageAbove } from "../merge-pages.ts";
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
   * few stores (R43). They must be rewritten by a Paxos round. Each has the approximate size of the key and its value.
   */
  readonly rounds: ReadonlyMap<string, number>;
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
  let bound = lowestEndOf(pages);
  const sendsAll = needsUnscannedStore(joint, [...pages.keys()]);
  const recorded = new Map([...pages].map(([store, page]) => [store, new Set(page.recorded)]));
  const lacking = new Map([...pages.keys()].map((store) => [store, emptyColumns()]));
  const copies = emptyColumns();
  const rounds = new Map<string, number>();
  let [bytes, sentBytes, loadBytes] = [0, 0, 0];
  let previous: string | undefined;
  let lacksProof = false;
  for (const { key, ballot, holders, value: highest, largestBytes = 0 } of mergePages(pages)) {
    // One store without a record proves that the value's transaction, if any, is finished (M5). A store that still has
    // one needs the copy too, which makes it delete the record (M10).
    const finished = holders.filter((store) => recorded.get(store)?.has(key) !== true);
    const found = finished.length > 0 ? highest : undefined;
    const isProven = mayCopy(joint, ballot, holders);
    const value = isProven ? found : undefined;
    // A round receives the value of every store, and sends one of them.
    const size = key.length + (value?.length ?? largestBytes);
    const isSent = value === undefined || sendsAll || finished.length < pages.size;
    if (isSent && loadBytes > 0 && loadBytes + size > bytesMax) {
      bound = previous;
      break;
    }
    previous = key;
    if (isSent) loadBytes += size;
    lacksProof ||= !isProven && found !== undefined;
    if (value === undefined) rounds.set(key, size);
    else {
      append(copies, key, ballot, value);
      bytes += size;
      if (isSent) sentBytes += size;
      for (const [store, missing] of lacking) if (!finished.includes(store)) append(missing, key, ballot, value);
    }
  }
  return { bound, copies, lacking, rounds, lacksProof, bytes, sentBytes };
}

/** Whether every copy goes to a store that was not scanned: an added one, or one that the new majority needs. */
function needsUnscannedStore(joint: Joint, scanned: readonly StoreId[]): boolean {
  const [voters, old] = [votersIn(joint.new), storesIn(votersIn(joint.old))];
  const isAdded = (store: StoreId) => !scanned.includes(store) && !old.includes(store);
  return storesIn(voters).some(isAdded) || !isQuorum(majorityOfVoters(voters), scanned);
}

/**
 * Returns what the pages show beyond a merged range, so that short ranges do not cost a read or a round trip each. The
 * remainder of a page without values is dropped if it would make the next range shorter.
 */
export function remaindersOf(pages: ReadonlyMap<StoreId, ScanPage>, bound: string): ReadonlyMap<StoreId, ScanPage> {
  const remainders = new Map<StoreId, ScanPage>();
  for (const [store, page] of pages) {
    const rest = pageAbove(page, bound);
    const isShort = page.values === undefined && 2 * rest.keys.length < page.keys.length;
    if (page.end === undefined || (!isShort && isAboveBound(page.end, bound))) remainders.set(store, rest);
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

function emptyColumns(): Columns {
  return { keys: [], ballots: [], values: [] };
}

function append(columns: Columns, key: string, ballot: Ballot, value: Uint8Array): void {
  columns.keys.push(key);
  columns.ballots.push(ballot);
  columns.values.push(value);
}
