import { BoundedMap, Timer, WeightedMap } from "@quorate/primitives";
import type { Clock, IndexEntry, IndexItem, IndexQuery, LocalIndex } from "@quorate/replica";
import { registerBytes } from "../../store/admission/sizes.ts";
import type { TaskErrors } from "../../store/base/task-errors.ts";
import { type PendingMessage, type Tag, activeWorkOf, parseActiveWork } from "../transitions/tag.ts";
import { type Route, type Routes, receiverOf, routeName, routeQueueOf, routeQueuePrefix } from "./routes.ts";

/** A position that rotates through a queue of the index. */
interface Cursor {
  /** Whether each page skips the rest of its last receiver, whose backlog would otherwise delay all others. */
  readonly skipsReceivers: boolean;
  after: IndexQuery["after"];
  /** When the pause for the blocked routes that it has loaded ends; see {@link pauseMsPerRoute}. */
  paidAtMs: number;
  /** When its next pass may begin. */
  restartsAtMs: number;
}

/** A queue of the index that has routes which are not in memory. */
interface Backlog {
  readonly queue: string;
  readonly cursors: readonly Cursor[];
  /** Whether a route was left out since the current pass over all routes began. */
  needsPass: boolean;
}

/**
 * A cursor pauses this long for each route that it loads, and each one that is delivered cancels the pause of several.
 * A backlog therefore drains at full speed, but costs little while it cannot be delivered.
 */
const pauseMsPerRoute = 10;
const routesPerDelivery = 4;
/** The pause after a pass or a failed read. */
const pauseMs = 500;
const readyPollMs = 50;
/** One sender is read at a time for this many entries of a window. Each may have the maximum size of a value. */
const windowEntriesPerSender = 256;
const advancedMax = 4_096;

/** Loads the routes that are only in the index, so that each gets its turn (R48). */
export class RouteLoader {
  readonly #clock: Clock;
  readonly #routes: Routes;
  readonly #index: LocalIndex;
  readonly #errors: TaskErrors;
  readonly #timer: Timer;
  readonly #unsubscribe: () => void;
  /** The backlogs by queue, in the order of their next turn. */
  readonly #backlogs = new Map<string, Backlog>();
  /** The routes of backlogs whose first message has just changed in the index. */
  readonly #advanced = new BoundedMap<string, true>(advancedMax);
  readonly #loadedBy = new WeakMap<Route, Cursor>();
  /** The loaded routes that have not had their turn yet, by name. */
  readonly #untried = new WeightedMap<string, Route>();
  #hasListedQueues = false;
  #isReading = false;

  constructor(clock: Clock, routes: Routes, index: LocalIndex, errors: TaskErrors) {
    this.#clock = clock;
    this.#routes = routes;
    this.#index = index;
    this.#errors = errors;
    this.#timer = new Timer(clock, () => void this.#run());
    this.#unsubscribe = index.subscribe(routeQueuePrefix, ({ kind, entry: { queue, key, group } }) => {
      if (kind !== "removed" && this.#backlogs.has(queue)) this.#advanced.set(routeName(key, group), true);
    });
    this.#timer.start(0);
  }

  stop(): void {
    this.#timer.stop();
    this.#unsubscribe();
  }

  /**
   * Whether a route may enter memory out of turn. Only a new message may, because the attempts to deliver a sender's
   * blocked routes would otherwise bring each other back without a pause.
   */
  admits(name: string, first: PendingMessage): boolean {
    const backlog = this.#backlogs.size === 0 ? undefined : this.#backlogs.get(routeQueueOf(first));
    if (backlog === undefined || this.#advanced.delete(name)) return true;
    backlog.needsPass = true;
    return false;
  }

  /** Must be called when a route of this queue is left to the index. */
  requestPass(queue: string): void {
    const cursorOf = (skipsReceivers: boolean): Cursor => ({
      skipsReceivers,
      after: undefined,
      paidAtMs: 0,
      restartsAtMs: 0,
    });
    const create = (): Backlog => ({ queue, cursors: [false, true].map(cursorOf), needsPass: true });
    this.#backlogs.getOrInsertComputed(queue, create).needsPass = true;
    this.#wake();
  }

  /** Whether a route was loaded as part of a backlog that exceeds the memory, and has made no progress since. */
  isInRotation(route: Route): boolean {
    return this.#loadedBy.has(route) && this.#backlogs.has(route.queue);
  }

  /** Whether a route was loaded and has not had its turn, so that it must stay in memory. */
  isUntried(route: Route): boolean {
    return this.#untried.get(route.name) === route;
  }

  /** Must be called when this node or another one attempts to deliver a route. */
  tried(route: Route): void {
    if (this.isUntried(route) && this.#untried.delete(route.name)) this.#wake();
  }

  /** Must be called when the first message of a route is gone. */
  progressed(route: Route): void {
    const cursor = this.#loadedBy.get(route);
    if (cursor === undefined) return;
    this.#loadedBy.delete(route);
    if (this.isUntried(route)) this.#untried.delete(route.name);
    cursor.paidAtMs -= routesPerDelivery * pauseMsPerRoute;
    this.#wake();
  }

  /** Ends all pauses. */
  retryNow(): void {
    for (const { cursors } of this.#backlogs.values()) for (const cursor of cursors) cursor.paidAtMs = 0;
    this.#wake();
  }

  get #pageEntriesMax(): number {
    return Math.ceil(this.#index.windowEntriesMax / 4);
  }

  #wake(): void {
    if (!this.#isReading && this.#backlogs.size > 0) this.#timer.fireBy(this.#clock.now());
  }

  async #run(): Promise<void> {
    if (this.#isReading) return;
    if (!this.#index.status.isReady) return this.#timer.start(readyPollMs);
    if (!this.#hasListedQueues) for (const queue of this.#index.queues(routeQueuePrefix)) this.requestPass(queue);
    this.#hasListedQueues = true;
    if (this.#untried.weight > 2 * this.#pageEntriesMax) return;
    for (const backlog of this.#backlogs.values()) {
      const due = backlog.cursors.filter((cursor) => this.#resumesAtMs(cursor) <= this.#clock.now());
      if (due.length > 0) return await this.#takeTurn(backlog, due);
      for (const cursor of backlog.cursors) this.#timer.fireBy(Math.ceil(this.#resumesAtMs(cursor)));
    }
  }

  /** A cursor may be one page ahead, so that its routes' takeover delay overlaps with the delivery of the last page. */
  #resumesAtMs({ paidAtMs, restartsAtMs }: Cursor): number {
    return Math.max(restartsAtMs, paidAtMs - pauseMsPerRoute * this.#pageEntriesMax);
  }

  async #takeTurn(backlog: Backlog, cursors: readonly Cursor[]): Promise<void> {
    this.#isReading = true;
    this.#backlogs.delete(backlog.queue);
    this.#backlogs.set(backlog.queue, backlog);
    for (const cursor of cursors) {
      await this.#advance(backlog, cursor).catch((error: unknown) => {
        this.#errors.report("load the backlog of messages", error);
        cursor.restartsAtMs = this.#clock.now() + pauseMs;
      });
      if (this.#backlogs.get(backlog.queue) !== backlog) break;
    }
    this.#isReading = false;
    this.#wake();
  }

  async #advance(backlog: Backlog, cursor: Cursor): Promise<void> {
    const { skipsReceivers, after } = cursor;
    const entriesMax = Math.ceil(this.#pageEntriesMax / (skipsReceivers ? 4 : 1));
    if (!skipsReceivers && after === undefined) backlog.needsPass = false;
    const page = await this.#index.page({ queue: backlog.queue, after, entriesMax });
    await this.#load(page, cursor);
    const last = page[entriesMax - 1];
    cursor.after = skipsReceivers ? last && { group: last.group } : last;
    if (last !== undefined) return;
    cursor.restartsAtMs = this.#clock.now() + pauseMs;
    if (!skipsReceivers && !backlog.needsPass) this.#backlogs.delete(backlog.queue);
  }

  async #load(page: readonly IndexEntry[], cursor: Cursor): Promise<void> {
    const missing = page.filter(({ key, group }) => this.#routes.findByName(routeName(key, group)) === undefined);
    const bySender = [...Map.groupBy(missing, ({ key }) => key)];
    while (bySender.length > 0) {
      const senders = bySender.splice(0, Math.ceil(this.#index.windowEntriesMax / windowEntriesPerSender));
      const registers = await this.#index.load(senders.map(([sender]) => sender));
      for (const [position, [sender, entries]] of senders.entries()) {
        const [current, receivers] = [registers[position], entries.map(({ group }) => group)];
        const { outbox = [] } = parseActiveWork(current?.tag);
        for (const route of this.#routes.load(sender, receivers, outbox, registerBytes(current))) {
          this.#untried.set(route.name, route);
          this.#loadedBy.set(route, cursor);
          cursor.paidAtMs = Math.max(cursor.paidAtMs, this.#clock.now()) + pauseMsPerRoute;
        }
      }
    }
  }
}

// The entries of messages in the index of pending work (R48). A change here needs a new version of the indexer. Pure.

/** Returns one entry for each route of an instance. Its group is the receiver, and its data the first message's key. */
export function messageEntries(tag: Tag): IndexItem[] {
  const { outbox = [] } = activeWorkOf(tag);
  if (outbox.length === 0) return [];
  return Array.from(Map.groupBy(outbox, receiverOf), ([group, messages]) => {
    const first = messages[0] as PendingMessage;
    return { queue: routeQueueOf(first), group, data: first.key, weight: messages.length };
  });
}

/** The number of undelivered messages in the local store, except those that a pause holds. */
export function countMessages(index: LocalIndex): number {
  return index.queues(routeQueuePrefix).reduce((sum, queue) => sum + index.count(queue), 0);
}
