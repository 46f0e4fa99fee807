import { type Ballot, compareBallots, isZeroBallot, maxBallot, sameBallot } from "@quorate/synod";
import type { WatchEvent, WatchFilter } from "../api/watching.ts";
import { type Content, decodeContentIfValid, emptyEnvelope } from "../encoding/envelope.ts";
import { findFirstIndex } from "../encoding/search.ts";

/**
 * Decodes a register's content. Returns undefined if it has no revision, because it was not written since its creation
 * or garbage collection. Also returns undefined for undecodable bytes; a read of the key reports that error.
 */
export function tryDecodeContent(value: Uint8Array): Content | undefined {
  const content = decodeContentIfValid(value);
  return content && undefinedIfBlank(content);
}

/** Returns undefined for a content that has neither a revision nor a lock. */
export function undefinedIfBlank(content: Content): Content | undefined {
  return isZeroBallot(content.ballot) && !isLocked(content) ? undefined : content;
}

/** Whether a transaction has locked the register. It may have committed a write that `content` lacks (R23). */
export function isLocked(content: Content | undefined): boolean {
  return lockOwnerOf(content) !== undefined;
}

/** Returns the id of the transaction that has locked the register. */
export function lockOwnerOf(content: Content | undefined): string | undefined {
  return content?.transactionState?.lock?.transaction;
}

/** A content whose payload may be evicted. It then records the size, which a watcher reserves before it reads it again. */
export type EvictableContent = Content & { readonly evictedBytes?: number };

/** Returns the revision and metadata of a content. It refers to no buffer, whereas a transaction's lock may. */
export function withoutPayload({ ballot, index, version, payload, tag, stamp }: Content): EvictableContent {
  const evictedBytes = payload?.length ?? 0;
  // Literals take less memory than the result of a spread.
  if (stamp !== undefined) return { ballot, index, version, payload: undefined, evictedBytes, tag, stamp };
  if (tag !== undefined) return { ballot, index, version, payload: undefined, evictedBytes, tag };
  return { ballot, index, version, payload: undefined, evictedBytes };
}

/** Estimates the heap of the optional parts of a content, which stay when its payload is evicted. */
export function metadataBytesOf({ tag, stamp }: Content): number {
  return (tag === undefined ? 0 : 32 + textBytesOf(tag)) + (stamp === undefined ? 0 : 210);
}

/** The heap of a string's characters. */
export function textBytesOf(text: string): number {
  return /[\u0100-\uffff]/.test(text) ? 2 * text.length : text.length;
}

/** The chosen value of a key. */
export interface Chosen {
  /** The value was chosen at this ballot or at a later one. */
  readonly accepted: Ballot;
  /** Undefined if no store has a value for the key. */
  readonly content: Content | undefined;
  /** Set if the key exists, but the payload of `content` has been evicted. */
  readonly isEvicted?: boolean;
}

/** The state of one key as reported to watchers. */
export interface KeyState {
  readonly key: string;
  accepted: Ballot;
  /** The latest content. Its payload may be evicted and read again later. */
  content: EvictableContent;
  isPresent: boolean;
  /** The position of the key's last change, or 0 if it never existed. */
  at: number;
  /** The position of the last write that caused no event, because it repeated the content. */
  repeatedAt?: number;
  /** The position of the key's last change that included a transaction's write, or 0. */
  transactionAt: number;
  /**
   * The most recent positions at which the key was alternately created and deleted. Most keys have one, which is stored
   * without an array.
   */
  presenceChanges: number | readonly number[];
  /** The cached event for the content, built for the first watcher and evicted with the payload. */
  put: Extract<WatchEvent, { readonly kind: "put" }> | undefined;
}

/** The position at which the latest content of a key was learned. */
export function learnedAt({ at, repeatedAt = 0 }: Pick<KeyState, "at" | "repeatedAt">): number {
  return Math.max(at, repeatedAt);
}

/** The limit on `presenceChanges` for a key that is repeatedly created and deleted. Must be even. */
const presenceChangesMax = 16;

function presenceChangesOf({ presenceChanges }: KeyState): readonly number[] {
  return typeof presenceChanges === "number" ? [presenceChanges] : presenceChanges;
}

/** Whether a key existed at a position. May return a false positive for old positions. */
export function wasPresentAt(known: KeyState, position: number): boolean {
  const presenceChanges = presenceChangesOf(known);
  const next = presenceChanges.findIndex((changedAt) => changedAt > position);
  return next < 0
    ? presenceChanges.length % 2 === 1
    : next % 2 === 1 || (next === 0 && presenceChanges.length >= presenceChangesMax);
}

/** Whether a key was created or deleted after position `after`, and no later than `upTo`. */
export function wasCreatedOrDeletedIn(known: KeyState, after: number, upTo: number): boolean {
  return presenceChangesOf(known).some((changedAt) => changedAt > after && changedAt <= upTo);
}

/** The number of deleted keys remembered. A watcher that missed a forgotten deletion is reset. */
const deletedMax = 10_000;

/** Superseded log entries are removed once they outnumber the live ones by at least this many. */
const staleMin = 16;

/** The heap of a key's state and of a log entry, as measured on 64-bit V8. */
const stateBytes = 260;
const logEntryBytes = 50;

function sizeOf({ key, content, presenceChanges }: KeyState): number {
  const historyBytes = typeof presenceChanges === "number" ? 0 : 80 + 8 * presenceChanges.length;
  return stateBytes + textBytesOf(key) + metadataBytesOf(content) + historyBytes;
}

/** A change of a key. */
export interface LogEntry {
  readonly at: number;
  readonly known: KeyState;
}

/** Returns whether the entry is still the latest change of its key. */
export function isLatestChange({ at, known }: LogEntry): boolean {
  return known.at === at;
}

/**
 * The learned state of a range, ordered by last change. A watcher at any position catches up by continuing from there,
 * however slow it is (R22).
 */
export class View {
  readonly #nextPosition: () => number;
  readonly #filter: WatchFilter | undefined;
  readonly #known = new Map<string, KeyState>();
  /** The deleted keys, in order of deletion. */
  readonly #deleted = new Map<string, KeyState>();
  #log: LogEntry[] = [];
  #stateBytes = 0;
  #last = 0;
  #forgotten = 0;
  #hasTransactions = false;

  constructor(nextPosition: () => number, filter?: WatchFilter) {
    this.#nextPosition = nextPosition;
    this.#filter = filter;
  }

  /** The estimated heap of the view, without payloads. */
  get bytes(): number {
    return this.#stateBytes + logEntryBytes * this.#log.length;
  }

  /** By how many the remembered deletions outnumber the existing keys. */
  get surplusDeletions(): number {
    return 2 * this.#deleted.size - this.#known.size;
  }

  /** The position of the last change. */
  get last(): number {
    return this.#last;
  }

  /** Deletions up to this position may be forgotten. */
  get forgotten(): number {
    return this.#forgotten;
  }

  /** Whether any change has included a transaction's write. */
  get hasTransactions(): boolean {
    return this.#hasTransactions;
  }

  /** The content, or a tombstone with its revision if the filter hides it. */
  applyFilter(content: Content): Content {
    const { payload, tag } = content;
    const isHidden = payload !== undefined && this.#filter?.isAbsent({ payload, tag }) === true;
    return isHidden ? { ...content, payload: undefined, tag: undefined } : content;
  }

  get(key: string): KeyState | undefined {
    return this.#known.get(key);
  }

  /** Returns the keys that currently exist, in no particular order. */
  presentKeys(): readonly string[] {
    return [...this.#known.values()].filter(({ isPresent }) => isPresent).map(({ key }) => key);
  }

  /**
   * Records the state of a key from requests sent at position `requestedAt`. Returns false if its order relative to the
   * known state is unclear, in which case the key must be read again.
   */
  learn(key: string, { accepted, content, isEvicted = false }: Chosen, requestedAt: number): boolean {
    const known = this.#known.get(key);
    const isPresent = isEvicted || content?.payload !== undefined;
    if (known === undefined) {
      // Also remember that a key is known never to have existed.
      if (content !== undefined || !isZeroBallot(accepted))
        this.#addKey(key, accepted, content ?? emptyEnvelope, isPresent);
      return true;
    }
    // An absent key has no revision, so it can be ordered only by ballot and by the time of the request.
    if (content === undefined) {
      if (!isZeroBallot(accepted) && compareBallots(accepted, known.accepted) < 0) return true;
      if (known.isPresent && learnedAt(known) > requestedAt) return false;
      known.accepted = maxBallot(known.accepted, accepted);
      if (known.isPresent) this.#recordChange(known, known.content, false);
      return true;
    }
    known.accepted = maxBallot(known.accepted, sharedBallot(accepted, content));
    const order = compareContents(content, known.content);
    if (order > 0) this.#recordChange(known, content, isPresent);
    else if (order === 0 && known.isPresent && known.content.payload === undefined) known.content = content;
    return true;
  }

  /** Frees the keys. A failed watcher refers to its view until its client reads again, which may be never. */
  clear(): void {
    this.#known.clear();
    this.#deleted.clear();
    this.#log = [];
    this.#stateBytes = 0;
  }

  /** Records that the last change of a key included a transaction's write (R32). */
  markTransactional(key: string): void {
    const known = this.#known.get(key);
    if (known !== undefined) known.transactionAt = known.at;
    this.#hasTransactions = true;
  }

  /**
   * Returns the latest log entry of each key that changed after a position, up to a limit, and the position that they
   * reach.
   */
  changesAfter(position: number, entriesMax: number): { readonly places: readonly LogEntry[]; readonly upTo: number } {
    const places: LogEntry[] = [];
    for (let index = this.#firstIndexAfter(position); index < this.#log.length; index++) {
      const entry = this.#log[index] as LogEntry;
      if (!isLatestChange(entry)) continue;
      places.push(entry);
      if (places.length === entriesMax) return { places, upTo: entry.at };
    }
    return { places, upTo: this.#last };
  }

  #addKey(key: string, accepted: Ballot, content: Content, isPresent: boolean): void {
    const known: KeyState = {
      key,
      accepted: sharedBallot(accepted, content),
      content: isPresent ? content : withoutPayload(content),
      isPresent: false,
      at: 0,
      transactionAt: 0,
      presenceChanges: [],
      put: undefined,
    };
    this.#known.set(key, known);
    this.#stateBytes += sizeOf(known);
    if (isPresent) this.#recordChange(known, content, true);
    else this.#recordDeletion(known);
  }

  #recordChange(known: KeyState, content: Content, isPresent: boolean): void {
    const wasPresent = known.isPresent;
    const isRepeat = wasPresent && this.#isSameValue(known.content, content);
    this.#stateBytes += metadataBytesOf(content) - metadataBytesOf(known.content);
    known.content = isPresent ? content : withoutPayload(content);
    known.put = undefined;
    known.isPresent = isPresent;
    if (!isPresent && !wasPresent) return;
    if (isRepeat) {
      known.repeatedAt = this.#nextPosition();
      return;
    }
    known.at = this.#nextPosition();
    this.#last = known.at;
    if (isPresent !== wasPresent) this.#recordPresenceChange(known);
    if (!wasPresent) this.#deleted.delete(known.key);
    this.#log.push({ at: known.at, known });
    if (!isPresent) this.#recordDeletion(known);
    if (this.#log.length > staleMin + 2 * this.#known.size) this.#log = this.#log.filter(isLatestChange);
  }

  #recordPresenceChange(known: KeyState): void {
    const earlier = presenceChangesOf(known);
    // Drop positions in pairs, so that the first one is always a creation.
    const kept = earlier.length > presenceChangesMax ? earlier.slice(2) : earlier;
    this.#stateBytes -= sizeOf(known);
    // Unlike a spread, `concat` allocates no spare capacity.
    known.presenceChanges = kept.length === 0 ? known.at : kept.concat(known.at);
    this.#stateBytes += sizeOf(known);
  }

  #isSameValue(before: Content, after: Content): boolean {
    if (this.#filter === undefined || before.payload === undefined || after.payload === undefined) return false;
    return this.#filter.isRepeat(
      { payload: before.payload, tag: before.tag },
      { payload: after.payload, tag: after.tag },
    );
  }

  #recordDeletion(known: KeyState): void {
    this.#deleted.set(known.key, known);
    if (this.#deleted.size <= deletedMax) return;
    const [oldest] = this.#deleted.values();
    if (oldest === undefined) return;
    this.#deleted.delete(oldest.key);
    this.#known.delete(oldest.key);
    this.#stateBytes -= sizeOf(oldest);
    this.#forgotten = Math.max(this.#forgotten, oldest.at);
    oldest.at = -1;
  }

  #firstIndexAfter(position: number): number {
    return findFirstIndex(this.#log.length, (index) => (this.#log[index] as LogEntry).at > position);
  }
}

/** Most values are accepted at the ballot of their revision, so one object can serve as both. */
function sharedBallot(accepted: Ballot, { ballot }: Content): Ballot {
  return sameBallot(accepted, ballot) ? ballot : accepted;
}

/** The fields of a content that form its revision. */
export type Revision = Pick<Content, "ballot" | "index">;

export function isSameContent(a: Revision, b: Revision): boolean {
  return compareContents(a, b) === 0;
}

export function compareContents(a: Revision, b: Revision): number {
  return compareBallots(a.ballot, b.ballot) || a.index - b.index;
}
