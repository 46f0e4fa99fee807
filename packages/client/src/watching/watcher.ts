import { offAbort, onAbort } from "../abort.ts";
import { type QuorateError, createError } from "../error.ts";
import { queuedBytesMax } from "../limits.ts";
import type { Platform, Timer } from "../platform.ts";
import { EventDeduplicator, type DeliverableEvent } from "./deduplication.ts";
import { WatchEventQueue } from "./queue.ts";
import type { AwaitedMark, Listener, Source, Target, Told } from "./source.ts";

/**
 * An async iterator over the events of a watch: the current values, then `synced`, then changes. It continues across
 * node failures until it is closed. No change is delivered twice, and the latest value of each key is always delivered,
 * but intermediate values may be skipped.
 */
export interface Watching<Event> extends AsyncIterableIterator<Event, undefined> {
  /** Ends the watch and discards unread events, like `break` in a `for await` loop. */
  close(): void;
  return(): Promise<IteratorResult<Event, undefined>>;
  [Symbol.asyncIterator](): Watching<Event>;
}

/** The constructor options of a {@link Watcher}. */
export interface WatcherOptions<Event> {
  readonly target: Target;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly platform: Platform;
  readonly eventOf: (event: DeliverableEvent) => Event;
  /** Delivers a state again if new machine code migrates it. */
  readonly reportsMigrations?: boolean;
  /** Called when the watch has ended. */
  readonly onEnd: () => void;
}

type NextResult<Event> = IteratorResult<Event, undefined>;

const iterationDone = { done: true, value: undefined } as const;
/** Delays the watcher's own timeout, so that the source can report its more specific error first. */
const graceMs = 250;
/** A position that no node recognizes, so that it sends the current values again. */
const resetPosition = "reset";

/** One watch of a client. Buffers events until the consumer reads them. */
export class Watcher<Event> implements Watching<Event>, Listener {
  readonly target: Target;
  readonly deadline: number;
  hasStarted = false;
  lastError: QuorateError | undefined;
  awaitedMark: AwaitedMark | undefined;
  /** The consumer has handled every write that was acknowledged before this time. */
  currentAt: Date | undefined;
  /** Like `currentAt`, but for the events received so far, some of which may still be queued. */
  private receivedAt: Date | undefined;
  private readonly source: Source;
  private readonly options: WatcherOptions<Event>;
  private readonly deduplicator: EventDeduplicator;
  private readonly queue = new WatchEventQueue();
  private readonly pendingReads: ((result: NextResult<Event> | Promise<NextResult<Event>>) => void)[] = [];
  /** Called when the buffer has space again. */
  private spaceWaiters: (() => void)[] = [];
  /** When the current series of OVERLOADED errors began. */
  private overloadedAt = 0;
  private isOver = false;
  /** The error that ended the watch, until the consumer has received it. */
  private error: QuorateError | undefined;
  private readonly startTimer: Timer;

  constructor(source: Source, options: WatcherOptions<Event>) {
    const { target, timeoutMs, signal } = options;
    this.source = source;
    this.options = options;
    this.target = target;
    this.deduplicator = new EventDeduplicator(options.reportsMigrations);
    this.deadline = options.platform.now() + timeoutMs;
    // A fallback: the source normally reports a more specific error before this fires.
    this.startTimer = options.platform.setTimeout(
      () => this.end(this.lastError ?? watchTimeoutError(timeoutMs)),
      timeoutMs + graceMs,
    );
    if (signal?.aborted === true) this.abort();
    else {
      onAbort(signal, this.abort);
      source.add(this);
    }
  }

  get position(): string {
    const { position } = this.deduplicator;
    // The node may have reloaded its code while the watch was disconnected.
    return this.options.reportsMigrations === true && position !== "" ? resetPosition : position;
  }

  receive(events: readonly Told[]): void {
    if (this.isOver) return;
    this.hasStarted = true;
    this.lastError = undefined;
    this.options.platform.clear(this.startTimer);
    // Copy the value: a view would keep the whole received message in memory.
    for (const one of this.deduplicator.process(events)) this.queue.push({ ...one, value: new Uint8Array(one.value) });
    while (this.pendingReads.length > 0 && this.queue.length > 0) this.pendingReads.shift()?.(this.dequeue());
    const mark = this.awaitedMark;
    if (mark === undefined || !events.some(({ kind }) => kind === mark.kind)) return;
    this.awaitedMark = undefined;
    this.receivedAt = mark.requestedAt;
    if (this.pendingReads.length > 0) this.currentAt = this.receivedAt;
  }

  recordRejection(error: QuorateError): void {
    const { platform, timeoutMs } = this.options;
    if (this.lastError?.reason !== "OVERLOADED") this.overloadedAt = platform.now();
    this.lastError = error;
    // Unlike an outage, a prefix that has outgrown the node does not recover, so the application must learn of it.
    if (error.reason === "OVERLOADED" && platform.now() - this.overloadedAt >= timeoutMs) this.end(error);
  }

  /** Keeps {@link currentAt} advancing while no key changes. */
  trackProgress(): void {
    if (!this.isOver) this.source.trackProgress(this);
  }

  waitForSpace(): Promise<void> | undefined {
    if (this.queue.bytes < queuedBytesMax) return undefined;
    return new Promise((resolve) => this.spaceWaiters.push(resolve));
  }

  end(error: QuorateError | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    this.error = error;
    this.options.platform.clear(this.startTimer);
    offAbort(this.options.signal, this.abort);
    this.source.remove(this);
    this.options.onEnd();
    this.notifySpaceWaiters();
    for (const resolve of this.pendingReads.splice(0)) resolve(this.finishIteration());
  }

  /** Not `async`, which would make each idle watch retain two more promises until a full garbage collection. */
  next(): Promise<NextResult<Event>> {
    if (this.queue.length > 0) return Promise.try(() => this.dequeue());
    if (this.isOver) return this.finishIteration();
    this.currentAt = this.receivedAt;
    return new Promise((resolve) => this.pendingReads.push(resolve));
  }

  close(): void {
    this.queue.clear();
    this.end(undefined);
  }

  async return(): Promise<NextResult<Event>> {
    this.close();
    return iterationDone;
  }

  [Symbol.asyncIterator](): Watching<Event> {
    return this;
  }

  private dequeue(): NextResult<Event> {
    const event = this.queue.shift();
    if (event === undefined) return iterationDone;
    if (this.queue.bytes < queuedBytesMax / 2) this.notifySpaceWaiters();
    return { done: false, value: this.options.eventOf(event) };
  }

  /** Throws the error once. Later calls report the end of the iteration. */
  private async finishIteration(): Promise<typeof iterationDone> {
    const { error } = this;
    this.error = undefined;
    if (error !== undefined) throw error;
    return iterationDone;
  }

  private notifySpaceWaiters(): void {
    for (const resolve of this.spaceWaiters.splice(0)) resolve();
  }

  private readonly abort = (): void => {
    this.queue.clear();
    const cause: unknown = this.options.signal?.reason;
    this.end(createError("CANCELLED", "the watch was cancelled by its AbortSignal", { cause }));
  };
}

/** Returns a watch that failed to start: its first `next()` rejects with the error. */
export function createFailedWatch(error: unknown): Watching<never> {
  // oxlint-disable-next-line require-yield -- the error is all that this watch delivers
  const events = (async function* (): AsyncGenerator<never, undefined> {
    throw error;
  })();
  const watching: Watching<never> = {
    next: () => events.next(),
    return: () => events.return(undefined),
    close: () => void events.return(undefined),
    [Symbol.asyncIterator]: () => watching,
  };
  return watching;
}

function watchTimeoutError(timeoutMs: number): QuorateError {
  return createError(
    "DEADLINE",
    `the watch did not start within ${timeoutMs} ms; the cluster may have lost its quorum`,
  );
}
