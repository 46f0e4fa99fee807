import type { OperationError } from "../api/error.ts";
import type { Watch, WatchEvent, WatchQuery } from "../api/watching.ts";
import { revisionOf } from "../encoding/envelope.ts";
import { copyForCaller } from "../encoding/slab.ts";
import type { DeliveryPacer } from "./delivery-pacer.ts";
import type { RangeLearner } from "./range-learner.ts";
import { type KeyState, type LogEntry, wasCreatedOrDeletedIn, isLatestChange, wasPresentAt } from "./view.ts";

export interface WatcherOptions extends Pick<WatchQuery, "waitForSpace" | "reserve"> {
  readonly pacer?: DeliveryPacer;
  readonly rangeLearner: Pick<RangeLearner, "view" | "requestProgress">;
  readonly keysOnly: boolean;
  /** The last position delivered. Undefined for a reset, and 0 for a new watch. */
  readonly after: number | undefined;
  /** Encodes a position as the string that clients receive. */
  readonly formatPosition: (position: number) => string;
  /** Reads an evicted payload. Resolves to undefined if the key has changed since. */
  readonly loadPayload: (known: KeyState) => Promise<Uint8Array | undefined>;
  readonly onClose: (watcher: Watcher) => void;
}

/** The maximum number of events per batch, and the limit on the size of their payloads, unless there is only one. */
const eventsMax = 1_000;
const bytesMax = 1024 * 1024;
/** The heap of an event on its way to the client, without its key and payload. */
const eventBytes = 400;
/** The number of payloads that are read together. */
const concurrentLoadsMax = 32;

/** A change with a larger payload is not withheld, because a watcher may wait for long between two batches. */
const withheldBytesMax = 16 * 1024;

const emptyPayload = new Uint8Array(0);

/** The log entries of a batch, the position that they reach, and the size of their keys and payloads. */
interface Batch {
  readonly entries: readonly LogEntry[];
  readonly upTo: number;
  readonly bytes: number;
}

type Change = Extract<WatchEvent, { readonly kind: "put" | "delete" }>;

/**
 * A cursor into the change order of a range (R22). That is a watcher's only state, so a slow watcher gets the latest
 * state of each key and costs no more than a fast one.
 */
export class Watcher implements Watch {
  readonly #options: WatcherOptions;
  #at: number;
  #isReset: boolean;
  /** The last position at which the watcher had caught up with the view, which never has part of a transaction (R32). */
  #caughtUpAt = 0;
  /**
   * The client holds no key that has been absent since this position. It is 0 after a watch resumes, because the
   * position is unknown.
   */
  #prunedAt = 0;
  /** Whether the watcher has passed a transaction's write since it last caught up with the view. */
  #isPartial: boolean;
  /**
   * The last change of a possibly incomplete transaction. It is held back until it is known whether another change
   * follows.
   */
  #withheld: Change | undefined;
  /** Whether the last change was sent with `more` instead. Another must then follow, even a needless deletion. */
  #owesChange = false;
  /** Whether a synced or a progress event is ready to be sent. Each is delivered after all changes that precede it. */
  #isSyncedDue = false;
  #isProgressDue = false;
  /** Whether a progress request is outstanding, and whether another was made since. */
  #isProgressPending = false;
  #isProgressRequestedAgain = false;
  /**
   * Whether the view has caught up with the start of the watch. A client from another node may have seen newer state.
   */
  #isOpen = false;
  #end: OperationError | "closed" | undefined;
  #wake: (() => void) | undefined;
  /** The number of pending calls of `next`, and the promise of the last one. */
  #calls = 0;
  #last: Promise<unknown> | undefined;

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#at = options.after ?? 0;
    this.#isReset = options.after === undefined;
    // The earlier watch may have ended in the middle of a transaction.
    this.#isPartial = this.#at > 0 && options.rangeLearner.view.hasTransactions;
    options.rangeLearner.requestProgress(this.#grantSynced, this.#isWatching);
  }

  next(): Promise<readonly WatchEvent[] | undefined> {
    const before = this.#last;
    const readNext = (): Promise<readonly WatchEvent[] | undefined> => this.#next();
    this.#calls++;
    const result = before === undefined ? readNext() : before.then(readNext, readNext);
    // The call may already have completed synchronously.
    if (this.#calls > 0) this.#last = result;
    return result;
  }

  progress(): void {
    // A progress event that is already pending may not cover the writes that precede this request.
    if (!this.#isProgressPending) this.#isProgressDue = false;
    if (this.#isProgressPending) this.#isProgressRequestedAgain = true;
    else this.#options.rangeLearner.requestProgress(this.#grantProgress, this.#isWatching);
    this.#isProgressPending = true;
  }

  /** Schedules an unsolicited progress event, unless the client requests one first. */
  schedulePeriodicProgress(): void {
    if (!this.#isProgressPending && this.#isOpen)
      this.#options.rangeLearner.requestProgress(this.#grantPeriodicProgress, this.#isWatching);
  }

  close(): void {
    this.fail("closed");
  }

  /** Ends the watch, with the reason why this node can no longer serve it. */
  fail(end: OperationError | "closed"): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    void this.#options.reserve?.(0);
    this.#wake?.();
    this.#options.onClose(this);
  }

  /** Wakes a pending `next` call, because there may be new events. */
  wakeUp(): void {
    this.#wake?.();
  }

  readonly #isWatching = (): boolean => this.#end === undefined;

  readonly #grantSynced = (): void => {
    this.#isOpen = true;
    this.#isSyncedDue = true;
    this.wakeUp();
  };

  readonly #grantProgress = (): void => {
    this.#isProgressDue = true;
    this.wakeUp();
  };

  readonly #grantPeriodicProgress = (): void => {
    if (!this.#isProgressPending) this.#grantProgress();
  };

  async #next(): Promise<readonly WatchEvent[] | undefined> {
    try {
      const { waitForSpace, reserve, pacer } = this.#options;
      void reserve?.(0);
      for (;;) {
        if (this.#end === "closed") return undefined;
        if (this.#end !== undefined) throw this.#end;
        const space = this.#hasMore ? waitForSpace?.() : undefined;
        if (space !== undefined) void reserve?.(0);
        const turn = space ?? (this.#hasMore ? pacer?.waitForTurn() : undefined);
        const result = turn === undefined ? this.#takeEvents() : { turn };
        if ("turn" in result) {
          await result.turn;
          continue;
        }
        // Avoid an unnecessary await: the events are usually available synchronously, and this runs thousands of times
        // per second.
        const events = result instanceof Promise ? await (pacer?.trackLoad(result) ?? result) : result;
        if (this.#end === undefined && events.length > 0) return events;
        void reserve?.(0);
        if (this.#end !== undefined || this.#hasMore) continue;
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        this.#wake = undefined;
      }
    } finally {
      if (--this.#calls === 0) this.#last = undefined;
    }
  }

  get #hasMore(): boolean {
    const hasMarker = this.#isReset || this.#isSyncedDue || this.#isProgressDue;
    return this.#isOpen && (hasMarker || this.#options.rangeLearner.view.last > this.#at);
  }

  #takeEvents(): readonly WatchEvent[] | Promise<readonly WatchEvent[]> | { readonly turn: Promise<void> } {
    const { view } = this.#options.rangeLearner;
    if (this.#at > 0 && this.#at < view.forgotten) this.#reset();
    if (!this.#isOpen) return [];
    const before = this.#at;
    const { entries, upTo, bytes } = this.#selectBatch();
    const turn = this.#options.reserve?.(bytes);
    if (turn !== undefined) return { turn };
    const events: WatchEvent[] = [];
    if (this.#isReset) events.push({ kind: "reset", position: this.#options.formatPosition(0) });
    this.#isReset = false;
    if (before === 0) this.#prunedAt = view.last;
    if (!entries.every((entry) => this.#isPayloadAvailable(entry)))
      return this.#loadEvictedEvents(events, entries, upTo);
    for (const entry of entries) this.#addEvent(events, entry, before, entry.known.content.payload);
    return this.#finishBatch(events, upTo);
  }

  #selectBatch(): Batch {
    const { rangeLearner, keysOnly } = this.#options;
    const { places: entries, upTo } = rangeLearner.view.changesAfter(this.#at, eventsMax);
    let [keyBytes, payloadBytes, count] = [0, 0, 0];
    for (const { known } of entries) {
      const { payload, evictedBytes = bytesMax } = known.content;
      const added = keysOnly || !known.isPresent ? 0 : (payload?.length ?? evictedBytes);
      if (payloadBytes >= bytesMax || (count > 0 && payloadBytes + added > bytesMax)) break;
      keyBytes += known.key.length;
      payloadBytes += added;
      count++;
    }
    const bytes = keyBytes + payloadBytes;
    if (count === entries.length) return { entries, upTo, bytes };
    return { entries: entries.slice(0, count), upTo: (entries[count - 1] as LogEntry).at, bytes };
  }

  /** Reads evicted payloads in batches. */
  async #loadEvictedEvents(
    events: WatchEvent[],
    entries: readonly LogEntry[],
    upTo: number,
  ): Promise<readonly WatchEvent[]> {
    const before = this.#at;
    for (let start = 0; start < entries.length; start += concurrentLoadsMax) {
      const batch = entries.slice(start, start + concurrentLoadsMax);
      const payloads = await Promise.all(batch.map((entry) => this.#payloadOf(entry)));
      for (const [index, entry] of batch.entries()) this.#addEvent(events, entry, before, payloads[index]);
    }
    return this.#finishBatch(events, upTo);
  }

  /** Appends the synced and progress events that are due, if the batch has caught up with the view. */
  #finishBatch(events: WatchEvent[], upTo: number): readonly WatchEvent[] {
    const { view } = this.#options.rangeLearner;
    this.#at = upTo;
    if (upTo < view.last) return this.#sendLargeWithheld(events);
    if (this.#withheld !== undefined) events.push(this.#withheld);
    this.#withheld = undefined;
    this.#isPartial = false;
    this.#caughtUpAt = upTo;
    this.#prunedAt = upTo;
    if (!this.#isSyncedDue && !this.#isProgressDue) return events;
    const position = this.#options.formatPosition(upTo);
    if (this.#isSyncedDue) events.push({ kind: "synced", position });
    this.#isSyncedDue = false;
    if (this.#isProgressDue) {
      events.push({ kind: "progress", position });
      this.#onProgressDelivered();
    }
    return events;
  }

  #sendLargeWithheld(events: WatchEvent[]): readonly WatchEvent[] {
    const withheld = this.#withheld;
    if (withheld?.kind !== "put" || withheld.current.payload.length <= withheldBytesMax) return events;
    this.#withheld = undefined;
    this.#owesChange = true;
    return [...events, { ...withheld, more: true }];
  }

  /** Resets the watch, because it may have missed deletions that are no longer remembered. */
  #reset(): void {
    this.#at = 0;
    this.#caughtUpAt = 0;
    this.#withheld = undefined;
    this.#owesChange = false;
    this.#isReset = true;
    this.#isOpen = false;
    this.#options.rangeLearner.requestProgress(this.#grantSynced, this.#isWatching);
  }

  #onProgressDelivered(): void {
    const isProgressRequestedAgain = this.#isProgressRequestedAgain;
    this.#isProgressDue = false;
    this.#isProgressPending = false;
    this.#isProgressRequestedAgain = false;
    if (isProgressRequestedAgain) this.progress();
  }

  #isPayloadAvailable({ known }: LogEntry): boolean {
    return this.#options.keysOnly || !known.isPresent || known.content.payload !== undefined;
  }

  async #payloadOf(entry: LogEntry): Promise<Uint8Array | undefined> {
    return this.#isPayloadAvailable(entry) ? entry.known.content.payload : await this.#options.loadPayload(entry.known);
  }

  /** Adds the event for a log entry. Skips a key that was both created and deleted, or that has changed again since. */
  #addEvent(events: WatchEvent[], entry: LogEntry, before: number, payload: Uint8Array | undefined): void {
    const { formatPosition, keysOnly } = this.#options;
    const { at, known } = entry;
    if (!isLatestChange(entry)) return;
    const { key, isPresent, content } = known;
    if (known.transactionAt > this.#caughtUpAt) this.#isPartial = true;
    if (!isPresent) {
      // An earlier batch may have skipped a deletion, because the key had changed again.
      const mayBeKnown = wasPresentAt(known, before) || wasCreatedOrDeletedIn(known, this.#prunedAt, before);
      if (mayBeKnown || this.#owesChange)
        this.#appendChange(events, { kind: "delete", key, position: formatPosition(at) });
      return;
    }
    if (keysOnly) return this.#appendChange(events, putEventOf(known, emptyPayload, formatPosition(at)));
    if (payload === undefined) return;
    const put = known.put ?? putEventOf(known, copyForCaller(payload), formatPosition(at));
    // All watchers of the range share the event, unless the payload was evicted.
    if (content.payload !== undefined) known.put = put;
    this.#appendChange(events, put);
  }

  #appendChange(events: WatchEvent[], change: Change): void {
    const payloadBytes = change.kind === "put" ? change.current.payload.length : 0;
    this.#options.pacer?.charge(eventBytes + change.key.length + payloadBytes);
    this.#owesChange = false;
    if (!this.#isPartial) return void events.push(change);
    if (this.#withheld !== undefined) events.push({ ...this.#withheld, more: true });
    this.#withheld = change;
  }
}

function putEventOf({ key, content }: KeyState, payload: Uint8Array, position: string): NonNullable<KeyState["put"]> {
  const current = { payload, revision: revisionOf(content), version: content.version, tag: content.tag };
  return { kind: "put", key, current, position };
}
