// The contract between an acceptor and its storage. A store needs nothing else from quorate.
import type { Register } from "./acceptor.ts";

export type { Register };

/**
 * The name of a metadata record. The replica encodes these records, and the store persists them with the registers.
 * Most are small, but one can be as large as a batch.
 */
export type MetaName = string;

/** A record of the index of pending work (R46). The replica encodes it, and the key is never empty. */
export type IndexRecord = readonly [key: string, value: string];

/** A set of writes that a store applies atomically and durably. */
export interface StoreBatch {
  /** The registers to write. An undefined register removes the key. */
  readonly registers: readonly (readonly [key: string, register: Register | undefined])[];
  /** The metadata records to write. An undefined value removes the record. */
  readonly meta: readonly (readonly [name: MetaName, value: Uint8Array | undefined])[];
  /** The index records to write, if the store has {@link AcceptorStore.listIndex}. Undefined removes a record. */
  readonly index?: readonly (readonly [key: string, value: string | undefined])[];
  /** The highest ballot counter that the replica has seen (R20). It is stored with the batch's sequence number. */
  readonly counter: number;
  /**
   * The number of registers after this batch. The caller counts them, so the store only needs to persist the number.
   */
  readonly registersTotal: number;
  /**
   * If present, raises the store's format level (R26). The replica refuses a store above {@link newestLevel}.
   */
  readonly level?: number;
  /**
   * Makes a series of batches atomic. After a batch sets this to true, and until one sets it to false, reopening the
   * store erases it. A restore writes such a series to a store without a level, and gives `level` only in its last batch.
   */
  readonly isUnfinished?: boolean;
}

/** The state that a store reports when it is opened. */
export interface StoreHead {
  /** The sequence number of the last durable batch, or 0 if the store has never been written (R19). */
  readonly sequence: number;
  /** The number of registers: the `registersTotal` of the last batch. */
  readonly registers: number;
  /** The highest ballot counter, as stored with the last batch. */
  readonly counter: number;
  /** All metadata records. */
  readonly meta: ReadonlyMap<MetaName, Uint8Array>;
  /** The last storage format level that a batch recorded. Default: 1. */
  readonly level?: number;
}

/** One page of a store's registers. */
export interface StorePage {
  /** The keys and their registers, in key order. */
  readonly entries: readonly (readonly [key: string, register: Register])[];
  /** Whether this is the last page. */
  readonly last: boolean;
}

/** A point-in-time view of a store, unaffected by later writes. */
export interface StoreSnapshot {
  /**
   * Like {@link AcceptorStore.list}. Resolves with undefined once the snapshot is closed. It may also do so if the store
   * has lost the snapshot or was closed.
   */
  list(after: string | undefined, entriesMax: number, bytesMax: number, end?: string): Promise<StorePage | undefined>;
  /** Releases the snapshot. */
  close(): Promise<void>;
}

/**
 * The state of a store's free disk space. With `low`, only writes that free space or serve existing data are allowed.
 * With `none`, any write would make the store fail.
 */
export type FreeSpace = "ample" | "low" | "none";

/**
 * The durable storage of an acceptor. `acceptorStoreSuite` of `@quorate/replica/testing` checks these rules by name:
 *
 * - **Lifecycle.** `open` succeeds once. The other asynchronous methods reject before it and after `close`. `close` first
 *   finishes the pending writes, and may be repeated.
 * - **Durability.** Once `write` has resolved, its batch survives a crash (R18).
 * - **Atomicity.** A batch is applied entirely or not at all, also if its write fails.
 * - **Order.** Writes and erasures take effect in call order, even if the caller does not wait between them.
 * - **Sequence.** The first batch has the number 1, and each further one, even an empty one, the next (R19).
 * - **Head.** `open` reports the last batch's number, `counter` and `registersTotal`, and all metadata records. It writes
 *   no batch, and reports zeros for a new store.
 * - **Level.** `open` reports the last `level` that any batch had (R26).
 * - **Unfinished.** `open` erases a store whose last `isUnfinished` was true.
 * - **Fail-stop.** After a storage error, every asynchronous method but `close` rejects. A retry could report success for
 *   data that the system has dropped.
 * - **Arguments.** A call rejects if a key has an unpaired surrogate, which UTF-8 would turn into another key, or if
 *   `counter` is negative. That changes nothing, and is not a storage error.
 * - **Copies.** The store shares no bytes with its caller, who may modify those of a batch as soon as `write` has
 *   returned its promise, and those of any result.
 * - **Records.** A read returns exactly what the last resolved write left. Registers, metadata and index records have
 *   separate keys. Every well-formed string is a distinct key, also the empty one, and an empty value is not a missing one.
 * - **Listing.** Pages are as {@link AcceptorStore.list} describes.
 * - **Erasure.** `erase` durably makes the store new again, without a level. No later call sees the old records.
 * - **Snapshots.** A snapshot, if supported, lists the registers as they were when it was taken.
 * - **Index.** A store has both `listIndex` and `getIndex` or neither. With them, it stores `StoreBatch.index`.
 * - **Optional methods.** `lastKeys`, `probe`, `room` and `largestBytesAtOpen` do what they describe, if present.
 *
 * No suite can check three further duties: sync a batch to the device, so that it also survives a power failure; treat a
 * damaged record as a storage error (R19); and let only one instance use the storage at a time.
 */
export interface AcceptorStore {
  /** Opens and checks the store, and returns its state. Called once, before any other method. */
  open(): Promise<StoreHead>;
  /** Returns the register of each key, in the same order, with undefined for absent keys. */
  get(keys: readonly string[]): Promise<readonly (Register | undefined)[]>;
  /**
   * Lists the registers after `after` in {@link compareKeys} order. A page has as many entries as fit into
   * `entriesMax` and `bytesMax`, but at least one if any remain. An entry counts with its value, and up to 300 bytes more
   * if its key is short. `last` is true exactly if no entry follows. `end` is a hint: the store may act as if it had no
   * keys from there on.
   */
  list(after: string | undefined, entriesMax: number, bytesMax: number, end?: string): Promise<StorePage>;
  /**
   * Returns the highest keys in the range [`from`, `end`), in descending order. Without this method, a reverse listing
   * scans the range from its start.
   */
  lastKeys?(from: string, end: string | undefined, entriesMax: number): Promise<readonly string[]>;
  /**
   * Returns the first `entriesMax` index records in the range [`from`, `end`), in {@link compareKeys} order. Their keys
   * are separate from those of registers. Without this method and `getIndex`, the replica keeps the index in memory, and
   * reads the whole store at every start to build it.
   */
  listIndex?(from: string, end: string | undefined, entriesMax: number): Promise<readonly IndexRecord[]>;
  /** Returns the value of each index record, in the same order, with undefined for absent keys. */
  getIndex?(keys: readonly string[]): Promise<readonly (string | undefined)[]>;
  /**
   * Takes a snapshot as of the last written batch. It is never called during a write. A store without this method
   * cannot take part in backups (R25), and loses a long list if many of its keys are overwritten (L8).
   */
  snapshot?(): StoreSnapshot;
  /** Writes a batch and resolves with its sequence number once it is durable. */
  write(batch: StoreBatch): Promise<number>;
  /**
   * Makes a durable write that changes neither a record nor the sequence number. Without this method, a hung disk is
   * noticed only when a batch is written.
   */
  probe?(): Promise<void>;
  /**
   * Returns the state of free disk space. Called before each request is processed. Without this method, space is
   * assumed to be ample.
   */
  room?(): FreeSpace;
  /**
   * Returns roughly the size of the largest register that the store had when it was opened. Without this method, any
   * register that is not cached may have the maximum size, so fewer operations on such keys run at once.
   */
  largestBytesAtOpen?(): number;
  /**
   * Durably removes all records and resets the sequence number to 0. Used to reformat the store of a removed member
   * (R12).
   */
  erase(): Promise<void>;
  /** Releases the storage. */
  close(): Promise<void>;
}

/**
 * The newest format level that this release reads and writes (R26). The level increases whenever stored data changes in
 * a way that the previous release would reject or misread. Levels up to 8 are closed: new formats share level 9 until the
 * next release.
 */
export const newestLevel = 9;

/**
 * Compares two keys by Unicode code point, the order in which all stores list keys (R5). Returns a negative number,
 * zero or a positive number.
 */
export function compareKeys(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let index = 0;
  while (index < shorter && a.charCodeAt(index) === b.charCodeAt(index)) index++;
  if (index === shorter) return a.length - b.length;
  return codeUnitRank(a.charCodeAt(index)) - codeUnitRank(b.charCodeAt(index));
}

/** UTF-16 encodes code points above U+FFFF as surrogates, which are below U+E000 but must sort last. */
function codeUnitRank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}
