import type { Current } from "./change.ts";

/**
 * An entry that an {@link Indexer} derives from a register. A queue is sorted by group, order, key and id, which
 * together identify the entry. Unpaired surrogates in its strings are replaced with U+FFFD.
 */
export interface IndexItem {
  /** The queue. Each has a counter in memory, so the number of queues must not grow with the data. */
  readonly queue: string;
  /** A part of the queue that can be read separately. There may be any number of groups. Default: "". */
  readonly group?: string | undefined;
  /** Usually a due time. It is rounded up to an integer between 0 and 2^53 - 1. Default: 0. */
  readonly order?: number | undefined;
  /** Distinguishes the entries of one register. Default: "". */
  readonly id?: string | undefined;
  /** A short text. The entry is rewritten whenever it changes. Default: "". */
  readonly data?: string | undefined;
  /** How much the entry adds to the count of its queue: a positive integer. Default: 1. */
  readonly weight?: number | undefined;
  /**
   * Replaces `order` with a time from {@link Indexer.countdowns}. At most one entry of a register may have it. A renewal
   * may leave an entry that has data at its earlier order, with empty data. Pass such a placeholder to
   * {@link LocalIndex.requeue} when it is due.
   */
  readonly countdown?: Countdown | undefined;
}

/** A duration that each node counts from when it stored the renewal (R24). */
export interface Countdown {
  readonly ttlMs: number;
  /** The countdown restarts when this changes. */
  readonly renewal: string;
}

/** The end of a register's countdown on this node. */
export interface StoredCountdown {
  readonly order: number;
  readonly renewal: string;
}

/** A clock for countdowns that continues across restarts. Its methods must not throw. */
export interface CountdownClock {
  /** Returns when a countdown ends. Called when a renewal is stored, and when a build finds it. */
  dueOf(key: string, countdown: Countdown): number;
  /** Called when a write replaces or removes a register's countdown, before the write is durable. */
  onEnded?(key: string, countdown: StoredCountdown): void;
  /** Returns the clock's state, which is stored in every batch that starts a countdown. */
  stamp(): string;
  /** Called with the last stored state when the store is opened or reformatted, before the other methods. */
  resume(stamp: string | undefined): void;
}

/** An entry of the {@link LocalIndex}. See {@link IndexItem} for its fields. */
export interface IndexEntry {
  readonly queue: string;
  readonly group: string;
  readonly order: number;
  /** The key of the register. */
  readonly key: string;
  readonly id: string;
  readonly data: string;
  /** Identifies the entry. Positions sort like their entries under {@link compareKeys}. */
  readonly position: string;
}

/** Derives index entries from registers. Its functions must depend only on their arguments. */
export interface Indexer {
  /** Change it whenever the functions change. The index is then rebuilt. */
  readonly version: string;
  /** Whether a register can have entries. It is called for every write, so it must be cheap. */
  selects(key: string, isTagged: boolean): boolean;
  /**
   * Returns the entries of a register. A locked register is indexed by its content before the transaction. If this
   * throws, the register has no entries.
   */
  itemsOf(key: string, current: Current): readonly IndexItem[];
  /** Without it, no countdown ends. */
  readonly countdowns?: CountdownClock;
  /** The queues whose registers are passed to {@link WriteSubscription.stored} at startup. */
  readonly startupQueues?: readonly string[];
}

/** A queue, or one of its groups. */
export interface IndexRange {
  readonly queue: string;
  /** Default: all groups. */
  readonly group?: string | undefined;
}

/** Selects a page of the index. */
export interface IndexQuery extends IndexRange {
  /**
   * Only entries after this one, which need not exist. Omitted trailing fields match everything: `{ group }` skips that
   * whole group, and `{ group, order, key }` all entries of that register.
   */
  readonly after?: Partial<Pick<IndexEntry, "group" | "order" | "key" | "id">> | undefined;
  /** A page with fewer entries is the last one. */
  readonly entriesMax: number;
}

/** A durable change of the index. A register's removals are reported before its other changes. */
export interface IndexChange {
  /** `updated` means that only the data has changed. */
  readonly kind: "added" | "updated" | "removed";
  readonly entry: IndexEntry;
  /** Whether this process proposed the register's value. */
  readonly isOwn: boolean;
}

/** Options for {@link LocalIndex.openWindow}. The callbacks may call the window, and must not throw. */
export interface IndexWindowOptions extends IndexRange {
  /** Default: {@link LocalIndex.windowEntriesMax}. */
  readonly entriesMax?: number | undefined;
  /**
   * Called when an entry enters the window, and again when its data changes. `isOwn` is undefined for an entry that was
   * read from the store. If that read overtook the report of the entry's write, the report causes another call.
   */
  readonly onEnter: (entry: IndexEntry, isOwn: boolean | undefined) => void;
  /** Called when an entry leaves the window. Unless it was removed from the index, it enters again later. */
  readonly onLeave: (entry: IndexEntry, isRemoved: boolean) => void;
}

/**
 * The first `entriesMax` entries of a range, kept in memory and refilled when half of them are gone. With postponed
 * entries and their retries, it holds at most three times that number. An entry counts once more for every 128
 * characters of its position.
 */
export interface IndexWindow {
  /** Whether every entry of the range is in the window. */
  readonly holdsAll: boolean;
  /**
   * Gives the place of an entry that is due but cannot be finished now to the entries behind it. Up to `entriesMax`
   * postponed entries stay in the window, and the caller retries them. Any other leaves at once, and enters again in a
   * later pass over such entries. Passes are separated by the shortest `delayMs` of their entries, which may be infinite.
   */
  postpone(entry: Pick<IndexEntry, "position">, delayMs: number): void;
  /**
   * Gives the place of an entry to those behind it, like {@link postpone} without a delay, but only the first time. A
   * caller that is slow to finish some entries can thereby look past them.
   */
  skip?(entry: Pick<IndexEntry, "position">): void;
  /** Starts the next pass over the postponed entries that have left the window without its delay. */
  retryNow(): void;
  /** Stops all callbacks. */
  close(): void;
}

/** The state of a node's {@link LocalIndex}. */
export interface IndexStatus {
  /** Whether the index covers the whole store, and the registers found at startup have been reported. */
  readonly isReady: boolean;
  /** The number of registers that a running build has read. */
  readonly registersDone: number;
  /** The number of registers in the store. */
  readonly registersTotal: number;
}

/**
 * The index of pending work in this node's store (R46). Entries are written in the same batch as their register, and
 * like it are only hints (R8). Methods reject with NOT_READY once the replica has stopped.
 */
export interface LocalIndex {
  readonly status: IndexStatus;
  /** See {@link ReplicaLimits.windowEntriesMax}. */
  readonly windowEntriesMax: number;
  /** Resolves when the index is ready. Rejects with NOT_READY at the deadline. */
  whenReady(deadline: number): Promise<void>;
  /** Returns the total weight of a queue's entries. It may be too low until the index is ready. */
  count(queue: string): number;
  /** Returns the queues with this prefix that have entries, in order. Some may be missing until the index is ready. */
  queues(prefix: string): readonly string[];
  /** Reads entries in order. Rejects with NOT_READY while the index is being built. */
  page(query: IndexQuery): Promise<readonly IndexEntry[]>;
  /** Reads registers from the local store as the indexer sees them. A concurrent write may or may not be included. */
  load(keys: readonly string[]): Promise<readonly (Current | undefined)[]>;
  /** Returns a register's countdown. Undefined if it has none, or while the index is being built. */
  dueOf(key: string): Promise<StoredCountdown | undefined>;
  /**
   * Moves a placeholder to the end of its countdown in the next batch, unless it is gone or the disk has no space.
   * Rejects with NOT_READY if that batch is not durable by the deadline, although it may become so later.
   */
  requeue(entry: IndexEntry, deadline?: number): Promise<void>;
  /**
   * Moves the end of an entry's countdown forward to `end.order` in the next batch. Does nothing if the entry is gone, has
   * another renewal or ends sooner, or if the disk has no space.
   */
  shorten?(entry: IndexEntry, end: StoredCountdown): Promise<void>;
  /**
   * Reports the changes of the queues with this prefix, including the entries that a build adds. Returns a function
   * that ends the subscription.
   */
  subscribe(prefix: string, listener: (change: IndexChange) => void): () => void;
  /** Opens a window. It fills asynchronously, once the index is ready. */
  openWindow(options: IndexWindowOptions): IndexWindow;
}
