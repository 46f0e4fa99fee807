import type { OperationError } from "../api/error.ts";
import type { Watch, WatchEvent } from "../api/watching.ts";
import { revisionOf } from "../content/envelope.ts";
import { copyForCaller } from "../content/slab.ts";
import type { Follower } from "./follower.ts";
import { type Known, type Place, hasTurnedIn, isLast, wasPresentAt } from "./view.ts";

export interface WatcherOptions {
  readonly follower: Pick<Follower, "view" | "mark">;
  readonly keysOnly: boolean;
  /** The last position delivered. Undefined for a reset, and 0 for a new watch. */
  readonly after: number | undefined;
  /** Encodes a position as the string that clients receive. */
  readonly print: (position: number) => string;
  /** Reads an evicted payload. Resolves to undefined if the key has changed since. */
  readonly payloadOf: (known: Known) => Promise<Uint8Array | undefined>;
  readonly onClose: (watcher: Watcher) => void;
}

/** The maximum number of events per batch, and the approximate limit on the size of their payloads. */
const eventsMax = 1_000;
const bytesMax = 1024 * 1024;
/** The number of payloads that are read together. */
const togetherMax = 32;

const nothing = new Uint8Array(0);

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
  /** The client has no key that has been absent since this position. Unknown, and so 0, after a resumption. */
  #prunedAt = 0;
  /** Whether it has passed a transaction's write since it caught up. */
  #isPartial: boolean;
  /** The last change while `#isPartial`. It is held back until it is known whether another one follows. */
  #withheld: Change | undefined;
  /** Pending markers, delivered after all events that precede them. */
  #isSynced = false;
  #isProgress = false;
  /** Whether a progress marker is pending, and whether another was requested since. */
  #isAsked = false;
  #isAskedAgain = false;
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
    this.#isPartial = this.#at > 0 && options.follower.view.hasTransactions;
    options.follower.mark(this.#grantSynced, this.#isWatching);
  }

  next(): Promise<readonly WatchEvent[] | undefined> {
    const before = this.#last;
    const take = (): Promise<readonly WatchEvent[] | undefined> => this.#next();
    this.#calls++;
    const taken = before === undefined ? take() : before.then(take, take);
    // The call may already have completed synchronously.
    if (this.#calls > 0) this.#last = taken;
    return taken;
  }

  progress(): void {
    // A marker that is already pending may have been granted too early for this request.
    if (!this.#isAsked) this.#isProgress = false;
    if (this.#isAsked) this.#isAskedAgain = true;
    else this.#options.follower.mark(this.#grantProgress, this.#isWatching);
    this.#isAsked = true;
  }

  /** Schedules an unsolicited progress marker, unless the client requests one first. */
  remind(): void {
    if (!this.#isAsked && this.#isOpen) this.#options.follower.mark(this.#grantReminder, this.#isWatching);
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
  look(): void {
    this.#wake?.();
  }

  readonly #isWatching = (): boolean => this.#end === undefined;

  readonly #grantSynced = (): void => {
    this.#isOpen = true;
    this.#isSynced = true;
    this.look();
  };

  readonly #grantProgress = (): void => {
    this.#isProgress = true;
    this.look();
  };

  readonly #grantReminder = (): void => {
    if (!this.#isAsked) this.#grantProgress();
  };

  async #next(): Promise<readonly WatchEvent[] | undefined> {
    try {
      for (;;) {
        if (this.#end === "closed") return undefined;
        if (this.#end !== undefined) throw this.#end;
        const taken = this.#take();
        // Avoid an unnecessary await: the events are usually available synchronously, and this runs thousands of times
        // per second.
        const events = taken instanceof Promise ? await taken : taken;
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
    const isMarked = this.#isReset || this.#isSynced || this.#isProgress;
    return this.#isOpen && (isMarked || this.#options.follower.view.last > this.#at);
  }

  #take(): readonly WatchEvent[] | Promise<readonly WatchEvent[]> {
    const { view } = this.#options.follower;
    if (this.#at > 0 && this.#at < view.forgotten) this.#beginAnew();
    if (!this.#isOpen) return [];
    const events: WatchEvent[] = [];
    if (this.#isReset) events.push({ kind: "reset", position: this.#options.print(0) });
    this.#isReset = false;
    const before = this.#at;
    if (before === 0) this.#prunedAt = view.last;
    const { places, upTo } = view.after(before, eventsMax);
    if (!places.every((place) => this.#isAtHand(place))) return this.#lookUp(events, places, upTo);
    let bytes = 0;
    for (const place of places) {
      if (bytes >= bytesMax) break;
      bytes += this.#add(events, place, before, place.known.content.payload);
      this.#at = place.at;
    }
    return this.#taken(events, places, upTo);
  }

  /** Reads evicted payloads in batches. */
  async #lookUp(events: WatchEvent[], places: readonly Place[], upTo: number): Promise<readonly WatchEvent[]> {
    const before = this.#at;
    for (let [start, bytes] = [0, 0]; start < places.length && bytes < bytesMax; ) {
      // A payload may exceed a mebibyte, so size the next batch by the average of the payloads loaded so far.
      const fitting = start === 0 ? 1 : Math.ceil(((bytesMax - bytes) * start) / Math.max(bytes, 1));
      const some = places.slice(start, start + Math.min(togetherMax, fitting));
      start += some.length;
      const payloads = await Promise.all(some.map((place) => this.#payloadOf(place)));
      for (const [index, place] of some.entries()) bytes += this.#add(events, place, before, payloads[index]);
      this.#at = (some.at(-1) as Place).at;
    }
    return this.#taken(events, places, upTo);
  }

  /** Appends the pending synced and progress markers if the batch has caught up with the view. */
  #taken(events: WatchEvent[], places: readonly Place[], upTo: number): readonly WatchEvent[] {
    const { view } = this.#options.follower;
    if (places.length > 0 && this.#at < (places.at(-1) as Place).at) return events;
    this.#at = upTo;
    if (upTo < view.last) return events;
    if (this.#withheld !== undefined) events.push(this.#withheld);
    this.#withheld = undefined;
    this.#isPartial = false;
    this.#caughtUpAt = upTo;
    this.#prunedAt = upTo;
    if (!this.#isSynced && !this.#isProgress) return events;
    const position = this.#options.print(upTo);
    if (this.#isSynced) events.push({ kind: "synced", position });
    this.#isSynced = false;
    if (this.#isProgress) {
      events.push({ kind: "progress", position });
      this.#toldProgress();
    }
    return events;
  }

  /** Resets the watch, because it may have missed deletions that are no longer remembered. */
  #beginAnew(): void {
    this.#at = 0;
    this.#caughtUpAt = 0;
    this.#withheld = undefined;
    this.#isReset = true;
    this.#isOpen = false;
    this.#options.follower.mark(this.#grantSynced, this.#isWatching);
  }

  #toldProgress(): void {
    const isAskedAgain = this.#isAskedAgain;
    this.#isProgress = false;
    this.#isAsked = false;
    this.#isAskedAgain = false;
    if (isAskedAgain) this.progress();
  }

  #isAtHand({ known }: Place): boolean {
    return this.#options.keysOnly || !known.isPresent || known.content.payload !== undefined;
  }

  async #payloadOf(place: Place): Promise<Uint8Array | undefined> {
    return this.#isAtHand(place) ? place.known.content.payload : await this.#options.payloadOf(place.known);
  }

  /**
   * Adds the event for a position and returns the size of its payload. Skips a key that was both created and deleted,
   * or that is changing again right now.
   */
  #add(events: WatchEvent[], place: Place, before: number, payload: Uint8Array | undefined): number {
    const { print, keysOnly } = this.#options;
    const { at, known } = place;
    if (!isLast(place)) return 0;
    const { key, isPresent, content } = known;
    if (known.transactionAt > this.#caughtUpAt) this.#isPartial = true;
    if (!isPresent) {
      // An earlier batch may have skipped a deletion, because the key had changed again.
      const mayBeKnown = wasPresentAt(known, before) || hasTurnedIn(known, this.#prunedAt, before);
      if (mayBeKnown) this.#push(events, { kind: "delete", key, position: print(at) });
      return 0;
    }
    if (keysOnly) {
      const current = { payload: nothing, revision: revisionOf(content), version: content.version, tag: content.tag };
      this.#push(events, { kind: "put", key, current, position: print(at) });
      return 0;
    }
    if (payload === undefined) return 0;
    const put = known.put ?? {
      kind: "put",
      key,
      current: {
        payload: copyForCaller(payload),
        revision: revisionOf(content),
        version: content.version,
        tag: content.tag,
      },
      position: print(at),
    };
    // All watchers of the range share the event, unless the payload was evicted.
    if (content.payload !== undefined) known.put = put;
    this.#push(events, put);
    return payload.length;
  }

  #push(events: WatchEvent[], change: Change): void {
    if (!this.#isPartial) return void events.push(change);
    if (this.#withheld !== undefined) events.push({ ...this.#withheld, more: true });
    this.#withheld = change;
  }
}
