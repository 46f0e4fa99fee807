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
}

/**
 * A request for one part of an atomic snapshot of a key range. The snapshot is valid only once its last part has been
 * returned.
 */
export interface SnapshotQuery extends ListQuery {
  /**
   * The `next` and `mark` of the previous part, or undefined for the first part. The range and order must not change.
   */
  readonly before: { readonly next: string; readonly mark: string } | undefined;
}

/** One part of an atomic snapshot of a key range. */
export interface SnapshotPart extends Listing {
  /** The continuation token to pass, with `next`, to the same replica. Undefined in the last part. */
  readonly mark: string | undefined;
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
