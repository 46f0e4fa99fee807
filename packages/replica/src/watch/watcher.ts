import type { OperationError } from "../api/error.ts";
import type { Watch, WatchEvent, WatchQuery } from "../api/watching.ts";
import { revisionOf } from "../encoding/envelope.ts";
import { copyForCaller } from "../encoding/slab.ts";
import type { DeliveryPacer } from "./delivery-pacer.ts";
import type { RangeLearner } from "./range-learner.ts";
import { type KeyState, type LogEntry, wasCreatedOrDeletedIn, isLatestChange, wasPresentAt } from "./view.ts";

export interface WatcherOptions extends Pick<WatchQuery, "waitForSpace"> {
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

/** The maximum number of events per batch, and the approximate limit on the size of their payloads. */
const eventsMax = 1_000;
const bytesMax = 1024 * 1024;
/** The heap of an event on its way to the client, without its key and payload. */
const eventBytes = 400;
/** The number of payloads that are read together. */
const concurrentLoadsMax = 32;

const emptyPayload = new Uint8Array(0);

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
      for (;;) {
        if (this.#end === "closed") return undefined;
        if (this.#end !== undefined) throw this.#end;
        const { waitForSpace, pacer } = this.#options;
        const turn = this.#hasMore ? (waitForSpace?.() ?? pacer?.waitForTurn()) : undefined;
        if (turn !== undefined) {
          await turn;
          continue;
        }
        const result = this.#takeEvents();
        // Avoid an unnecessary await: the events are usually available synchronously, and this runs thousands of times
        // per second.
        const events = result instanceof Promise ? await (pacer?.trackLoad(result) ?? result) : result;
        if (this.#end === undefined && events.length > 0) return events;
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

  #takeEvents(): readonly WatchEvent[] | Promise<readonly WatchEvent[]> {
    const { view } = this.#options.rangeLearner;
    if (this.#at > 0 && this.#at < view.forgotten) this.#reset();
    if (!this.#isOpen) return [];
    const events: WatchEvent[] = [];
    if (this.#isReset) events.push({ kind: "reset", position: this.#options.formatPosition(0) });
    this.#isReset = false;
    const before = this.#at;
    if (before === 0) this.#prunedAt = view.last;
    const { places: entries, upTo } = view.changesAfter(before, eventsMax);
    if (!entries.every((entry) => this.#isPayloadAvailable(entry)))
      return this.#loadEvictedEvents(events, entries, upTo);
    let bytes = 0;
    for (const entry of entries) {
      if (bytes >= bytesMax) break;
      bytes += this.#addEvent(events, entry, before, entry.known.content.payload);
      this.#at = entry.at;
    }
    return this.#finishBatch(events, entries, upTo);
  }

  /** Reads evicted payloads in batches. */
  async #loadEvictedEvents(
    events: WatchEvent[],
    entries: readonly LogEntry[],
    upTo: number,
  ): Promise<readonly WatchEvent[]> {
    const before = this.#at;
    for (let [start, bytes] = [0, 0]; start < entries.length && bytes < bytesMax;) {
      // A payload may exceed a mebibyte, so size the next batch by the average of the payloads loaded so far.
      const fitting = start === 0 ? 1 : Math.ceil(((bytesMax - bytes) * start) / Math.max(bytes, 1));
      const batch = entries.slice(start, start + Math.min(concurrentLoadsMax, fitting));
      start += batch.length;
      const payloads = await Promise.all(batch.map((entry) => this.#payloadOf(entry)));
      for (const [index, entry] of batch.entries()) bytes += this.#addEvent(events, entry, before, payloads[index]);
      this.#at = (batch.at(-1) as LogEntry).at;
    }
    return this.#finishBatch(events, entries, upTo);
  }

  /** Appends the synced and progress events that are due, if the batch has caught up with the view. */
  #finishBatch(events: WatchEvent[], entries: readonly LogEntry[], upTo: number): readonly WatchEvent[] {
    const { view } = this.#options.rangeLearner;
    if (entries.length > 0 && this.#at < (entries.at(-1) as LogEntry).at) return events;
    this.#at = upTo;
    if (upTo < view.last) return events;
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

  /** Resets the watch, because it may have missed deletions that are no longer remembered. */
  #reset(): void {
    this.#at = 0;
    this.#caughtUpAt = 0;
    this.#withheld = undefined;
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

  /**
   * Adds the event for a log entry and returns the size of its payload. Skips a key that was both created and deleted,
   * or that has changed again since.
   */
  #addEvent(events: WatchEvent[], entry: LogEntry, before: number, payload: Uint8Array | undefined): number {
    const { formatPosition, keysOnly } = this.#options;
    const { at, known } = entry;
    if (!isLatestChange(entry)) return 0;
    const { key, isPresent, content } = known;
    if (known.transactionAt > this.#caughtUpAt) this.#isPartial = true;
    if (!isPresent) {
      // An earlier batch may have skipped a deletion, because the key had changed again.
      const mayBeKnown = wasPresentAt(known, before) || wasCreatedOrDeletedIn(known, this.#prunedAt, before);
      if (mayBeKnown) this.#appendChange(events, { kind: "delete", key, position: formatPosition(at) });
      return 0;
    }
    if (keysOnly) {
      this.#appendChange(events, putEventOf(known, emptyPayload, formatPosition(at)));
      return 0;
    }
    if (payload === undefined) return 0;
    const put = known.put ?? putEventOf(known, copyForCaller(payload), formatPosition(at));
    // All watchers of the range share the event, unless the payload was evicted.
    if (content.payload !== undefined) known.put = put;
    this.#appendChange(events, put);
    return payload.length;
  }

  #appendChange(events: WatchEvent[], change: Change): void {
    const payloadBytes = change.kind === "put" ? change.current.payload.length : 0;
    this.#options.pacer?.charge(eventBytes + change.key.length + payloadBytes);
    if (!this.#isPartial) return void events.push(change);
    if (this.#withheld !== undefined) events.push({ ...this.#withheld, more: true });
    this.#withheld = change;
  }
}

function putEventOf({ key, content }: KeyState, payload: Uint8Array, position: string): NonNullable<KeyState["put"]> {
  const current = { payload, revision: revisionOf(content), version: content.version, tag: content.tag };
  return { kind: "put", key, current, position };
}
