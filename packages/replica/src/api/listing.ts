import type { Current } from "./change.ts";

/** A half-open range of keys. */
export interface KeyRange {
  /** The inclusive lower bound. */
  readonly from: string;
  /** The exclusive upper bound, or undefined for no bound. */
  readonly end: string | undefined;
}

/** A request for one page of a key range. */
export interface ListQuery extends KeyRange {
  /** The maximum number of entries. Fewer are returned if `bytesMax` or the time limit is reached first. */
  readonly entriesMax: number;
  /** The size limit of the page, in bytes. */
  readonly bytesMax: number;
  /** Omit the payloads, which then do not count towards `bytesMax`. */
  readonly keysOnly?: boolean;
  /** List in descending key order. */
  readonly reverse?: boolean;
  /**
   * Lists only the keys that also lie in one of these sorted, disjoint ranges. The keys between them affect neither the
   * entries nor `next`.
   */
  readonly within?: readonly KeyRange[] | undefined;
  /** The keys between the ranges of `within` are omitted but not confidential, so a page may end among them. */
  readonly showsGaps?: boolean | undefined;
  /** Omits the keys whose content this function rejects. They do not count towards `entriesMax`. */
  readonly selects?: ((current: Current) => boolean) | undefined;
}

/** A request for one part of a snapshot of a key range. */
export interface SnapshotQuery extends ListQuery {
  /**
   * The `next` and `mark` of the previous part, or undefined for the first part. The range and order must not change.
   * With an `entriesMax` of 0, that snapshot is released instead.
   */
  readonly before: { readonly next: string; readonly mark: string } | undefined;
  /** Ends the snapshot after the first part's `entriesMax` entries, so that the keys beyond them are not compared. */
  readonly isLimited?: boolean;
}

/** One part of a snapshot of a key range. */
export interface SnapshotPart extends Listing {
  /**
   * The token to pass, with `next`, to any voter. Undefined in the last part, whose `next` is set only if the snapshot
   * has reached its limit.
   */
  readonly mark: string | undefined;
  /** Set in the empty parts before the snapshot is taken: the number of keys that have been compared. */
  readonly compared?: number;
}

/** One page of a key range. */
export interface Listing {
  /** The entries, in the requested key order. */
  readonly entries: readonly ListedEntry[];
  /**
   * The cursor for the next page: the remaining keys are above this key, or below it with `reverse`. Undefined if no
   * keys remain.
   */
  readonly next: string | undefined;
}

/** A key and its content. */
export interface ListedEntry {
  /** The key. */
  readonly key: string;
  /** The key's value, revision and version. */
  readonly current: Current;
}
