import { Timer } from "@quorate/primitives";
import type { Clock, IndexEntry, IndexWindow, LocalIndex } from "@quorate/replica";
import { hasTimeJumped } from "./cluster-time.ts";
import { Scheduler, type SchedulerOptions, failureRetryMs } from "./scheduler.ts";

/** The work of a {@link DueQueue}. */
export interface DueQueueOptions extends Pick<SchedulerOptions, "phaseMs" | "groupOf"> {
  readonly index: Pick<LocalIndex, "openWindow">;
  /** A queue of the index with at most one entry per register, whose order is its due time. */
  readonly queue: string;
  /** The clock of the due times; undefined while it is unknown. */
  readonly time: () => number | undefined;
  /**
   * The number of members that try before this one; undefined while this node is not a voter. `isOwn` is whether this
   * process wrote the entry, and undefined if the entry was read from the store.
   */
  readonly rankOf: (entry: IndexEntry, isOwn: boolean | undefined) => number | undefined;
  /**
   * Does the work of a due entry. Resolves with the delay before a retry, or undefined if the work is done. After a
   * rejection, the queue pauses briefly and retries. Calls for one register never overlap.
   */
  readonly act: (entry: IndexEntry) => Promise<number | undefined>;
  /** See {@link Scheduler.setPunctual}. */
  readonly isPunctual?: boolean;
  /** Whether another group may have entries behind the backlog of one. Looking for them reads that backlog twice. */
  readonly hasSeveralGroups?: () => boolean;
}

interface Task {
  readonly entry: IndexEntry;
  readonly isOwn: boolean | undefined;
}

/** The retry delay for an entry whose work is done. It remains only if the local store has missed that write. */
const staleRetryMs = 10_000;

/** How often to check whether the time has become known. */
const unknownTimePollMs = 100;

/** How often to check whether the time has jumped. */
const jumpCheckMs = 1_000;

/** A group has a backlog if this share of the entries in memory are its own, and have been due for `backlogMs`. */
const backlogShare = 1 / 4;
const backlogMs = 500;

/**
 * Runs the entries of one queue of the local index when they are due (R47). Only a window of the earliest entries is in
 * memory, so the others cost neither heap nor CPU time.
 */
export class DueQueue {
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #timeCheck: Timer;
  readonly #tasks = new Map<string, Task>();
  readonly #running = new Set<string>();
  #options: DueQueueOptions | undefined;
  #window: IndexWindow | undefined;
  /** The offset of the time from the monotonic clock when the timers were set; undefined if a task has no timer. */
  #offsetMs: number | undefined;
  /** The latest due time of a postponed entry. An entry up to it that is read from the store is probably a retry. */
  #postponedUpTo = Number.NEGATIVE_INFINITY;
  /** The groups whose overdue entries would keep those of the others out of the window. */
  #backlogged: ReadonlySet<string> = new Set();
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#scheduler = new Scheduler(clock);
    this.#timeCheck = new Timer(clock, () => this.#checkTime());
  }

  /** The entries in memory, which include the earliest. */
  entries(): readonly IndexEntry[] {
    return Array.from(this.#tasks.values(), ({ entry }) => entry);
  }

  /** For each group with an entry in memory, how long its earliest one has been due; 0 if it is not due. */
  latenessMs(): ReadonlyMap<string, number> {
    const [now, lateness] = [this.#options?.time() ?? 0, new Map<string, number>()];
    for (const { entry } of this.#tasks.values()) {
      const group = this.#groupOf(entry);
      lateness.set(group, Math.max(lateness.get(group) ?? 0, now - entry.order));
    }
    return lateness;
  }

  start(options: DueQueueOptions): void {
    if (this.#isStopped) return;
    this.#options = options;
    this.#scheduler.start({
      rankOf: (register) => {
        const task = this.#tasks.get(register);
        return task && options.rankOf(task.entry, task.isOwn);
      },
      phaseMs: options.phaseMs,
      groupOf: options.groupOf,
      act: (register) => this.#run(register, options),
    });
    this.#window = options.index.openWindow({
      queue: options.queue,
      onEnter: (entry, isOwn) => {
        if (this.#tasks.size === 0) this.#offsetMs = this.#currentOffsetMs();
        this.#tasks.set(entry.key, { entry, isOwn });
        this.#schedule(entry, isOwn === undefined && entry.order <= this.#postponedUpTo);
        if (this.#backlogged.size > 0) this.#skipIfBacklogged(entry, options.time());
      },
      onLeave: ({ key, position }) => {
        if (this.#tasks.get(key)?.entry.position !== position) return;
        this.#tasks.delete(key);
        this.#scheduler.clear(key);
      },
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#window?.close();
    this.#timeCheck.stop();
    this.#scheduler.stop();
  }

  /** Retries the postponed entries immediately, for example because the state machine code has changed. */
  retryNow(): void {
    this.#scheduleAll();
    this.#scheduler.rankNow();
    this.#window?.retryNow();
  }

  async #run(register: string, { time, act }: DueQueueOptions): Promise<void> {
    const task = this.#tasks.get(register);
    if (task === undefined || this.#running.has(register)) return;
    const now = time();
    // The timer was set from an earlier estimate of the time.
    if (now === undefined || now < task.entry.order) return this.#schedule(task.entry);
    this.#running.add(register);
    let retryMs = failureRetryMs;
    try {
      retryMs = (await act(task.entry)) ?? staleRetryMs;
    } finally {
      this.#running.delete(register);
      const next = this.#tasks.get(register);
      if (next === task) this.#postpone(task.entry, retryMs);
      else if (next !== undefined) this.#schedule(next.entry);
    }
  }

  /** A retry queues behind the entries that are due before it. Slow failures would otherwise take every turn. */
  #postpone(entry: IndexEntry, delayMs: number): void {
    this.#postponedUpTo = Math.max(this.#postponedUpTo, entry.order);
    this.#scheduler.set(entry.key, delayMs, (this.#options?.time() ?? entry.order) + delayMs);
    this.#window?.postpone(entry, delayMs);
  }

  #schedule({ key, order }: IndexEntry, isRetry = false): void {
    const now = this.#options?.time();
    if (now === undefined) {
      this.#offsetMs = undefined;
      return this.#timeCheck.fireBy(this.#clock.now() + unknownTimePollMs);
    }
    this.#timeCheck.start(jumpCheckMs);
    // Rounding up the time of an overdue entry would limit a backlog to one window per tick.
    if (order <= now) this.#scheduler.setPunctual(key, 0, isRetry ? now : order);
    else if (this.#options?.isPunctual === true) this.#scheduler.setPunctual(key, Math.max(1, order - now), order);
    else this.#scheduler.set(key, Math.max(1, order - now), order);
  }

  #scheduleAll(): void {
    for (const { entry } of this.#tasks.values()) this.#schedule(entry);
  }

  #groupOf({ key }: IndexEntry): string {
    return this.#options?.groupOf?.(key) ?? "";
  }

  /** Lets the window read past the backlogs, whose entries keep their order and return in its second pass (R47). */
  #skipBacklogs(): void {
    const now = this.#options?.time();
    this.#backlogged = new Set();
    if (now === undefined || this.#window?.holdsAll !== false || this.#options?.hasSeveralGroups?.() !== true) return;
    const overdue = this.entries().filter(({ order }) => order <= now - backlogMs);
    const groups = [...Map.groupBy(overdue, (entry) => this.#groupOf(entry))];
    const countMin = backlogShare * this.#tasks.size;
    this.#backlogged = new Set(groups.filter(([, { length }]) => length >= countMin).map(([group]) => group));
    for (const entry of overdue) this.#skipIfBacklogged(entry, now);
  }

  #skipIfBacklogged(entry: IndexEntry, now: number | undefined): void {
    if (entry.order <= (now ?? 0) - backlogMs && this.#backlogged.has(this.#groupOf(entry)))
      this.#window?.skip?.(entry);
  }

  #checkTime(): void {
    this.#skipBacklogs();
    if (this.#tasks.size === 0) return;
    const offsetMs = this.#currentOffsetMs();
    this.#timeCheck.start(offsetMs === undefined ? unknownTimePollMs : jumpCheckMs);
    if (offsetMs === undefined) return;
    if (this.#offsetMs !== undefined && !hasTimeJumped(this.#offsetMs, offsetMs)) return;
    this.#offsetMs = offsetMs;
    this.#scheduleAll();
  }

  #currentOffsetMs(): number | undefined {
    const now = this.#options?.time();
    return now === undefined ? undefined : now - this.#clock.now();
  }
}
