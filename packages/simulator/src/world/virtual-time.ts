import type { Clock } from "@quorate/replica";
import { sleep } from "@quorate/primitives";

/**
 * The process that owns an event. Events of a dead process never run; those of a paused process wait until it resumes.
 */
export class Owner {
  readonly name: string;
  alive = true;
  paused = false;
  /** When its last pause ended. */
  resumedAtMs: number = Number.NEGATIVE_INFINITY;
  /** The tasks that became due during the pause, in order. */
  backlog: Task[] = [];
  /** The last turn in which the process ran a task. It runs at most one per turn. */
  turn = 0;

  constructor(name: string) {
    this.name = name;
  }
}

interface Task {
  readonly owner: Owner | undefined;
  /** The timer's callback; undefined once the timer is cancelled. */
  task: (() => void) | undefined;
}

interface Timer extends Task {
  readonly atMs: number;
  /** Breaks ties: the task that was scheduled first runs first. */
  readonly order: number;
}

/**
 * Waits until all pending promise reactions have run. `activityCount` returns a counter of simulated I/O and timer
 * calls. Tests pass an implementation based on the event loop to verify the default one.
 */
export type Settle = (activityCount: () => number) => Promise<void>;

const resolved: Promise<void> = Promise.resolve();

/** The number of idle microtask turns after which the queue is considered empty. */
const quietTurns = 36;

/**
 * The default {@link Settle}. It waits for a fixed number of microtask turns without simulated I/O or timer calls.
 * Promise chains that make no such call must be shorter than that.
 */
const settlePromises: Settle = (activityCount) =>
  new Promise((resolve) => {
    let seen = activityCount();
    let quiet = 0;
    // This is the hottest path of a run, and a plain reaction allocates half as much as an await.
    const checkSettled = () => {
      const now = activityCount();
      quiet = now === seen ? quiet + 1 : 1;
      seen = now;
      if (quiet >= quietTurns) resolve();
      else void resolved.then(checkSettled);
    };
    void resolved.then(checkSettled);
  });

/**
 * Single-threaded virtual time, in whole milliseconds. As in an event loop, events that are due together run in the
 * order they were scheduled, with promise reactions in between and deferred tasks afterwards. Processes share no state,
 * so one event of each may run before the reactions are awaited.
 */
export class VirtualTime {
  readonly #settle: Settle;
  readonly #heap: Timer[] = [];
  #deferred: Task[] = [];
  #nowMs = 0;
  #orders = 0;
  #turn = 0;
  #activityCount = 0;
  #events = 0;
  readonly #readActivityCount = (): number => this.#activityCount;

  constructor(settle: Settle = settlePromises) {
    this.#settle = settle;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** The current turn of the loop. All effects of one task fall into the same turn. */
  get turn(): number {
    return this.#turn;
  }

  /** The number of timers, frames and deferred tasks that have run. */
  get events(): number {
    return this.#events;
  }

  /** Records simulated I/O or a timer call, which means that more promise reactions may follow. */
  stir(): void {
    this.#activityCount++;
  }

  /** Runs `task` once after `delayMs`, rounded up; the returned function cancels it. */
  after(delayMs: number, task: () => void, owner?: Owner): () => void {
    this.#activityCount++;
    const atMs = this.#nowMs + Math.ceil(Math.max(0, delayMs));
    const timer: Timer = { atMs, order: this.#orders++, owner, task };
    this.#push(timer);
    return () => {
      timer.task = undefined;
    };
  }

  /** Resolves after `delayMs`. */
  sleep(delayMs: number): Promise<void> {
    return sleep(this, delayMs);
  }

  /** Runs `task` after the events that are due now. */
  defer(task: () => void, owner?: Owner): void {
    this.#activityCount++;
    this.#deferred.push({ owner, task });
  }

  /** Returns the clock of one process, offset by `offsetMs`. */
  clockFor(owner: Owner, offsetMs: number): Clock {
    return {
      now: () => {
        this.#activityCount++;
        return this.#nowMs + offsetMs;
      },
      after: (delayMs, task) => this.after(delayMs, task, owner),
      defer: (task) => this.defer(task, owner),
    };
  }

  /** Ends a pause. The tasks that became due during it run immediately. */
  resume(owner: Owner): void {
    owner.paused = false;
    owner.resumedAtMs = this.#nowMs;
    for (const late of owner.backlog.splice(0)) this.after(0, () => late.task?.(), owner);
  }

  /** When the next event is due; undefined if there is none. */
  get nextAtMs(): number | undefined {
    if (this.#deferred.length > 0) return this.#nowMs;
    while (this.#heap[0] !== undefined && this.#heap[0].task === undefined) this.#pop();
    return this.#heap[0]?.atMs;
  }

  /** Resolves when all pending promise reactions have run. */
  settled(): Promise<void> {
    return this.#settle(this.#readActivityCount);
  }

  /** Runs events until `isOver`. Resolves with false if the events run out or `untilMs` passes first. */
  async run(isOver: () => boolean, untilMs: number): Promise<boolean> {
    await this.#settle(this.#readActivityCount);
    for (;;) {
      if (isOver()) return true;
      if (this.#deferred.length > 0) {
        const deferred = this.#deferred;
        this.#deferred = [];
        await this.#runAll(deferred, isOver);
        continue;
      }
      const first = this.#heap[0];
      if (first === undefined || first.atMs > untilMs) return false;
      this.#nowMs = first.atMs;
      await this.#runAll(this.#popDueTasks(), isOver);
    }
  }

  /**
   * Runs one event and its promise reactions. Resolves with false, without changing anything, if none is due by
   * `untilMs`. If only dead and paused processes have events, all of those are skipped in one call. The order of events
   * is that of {@link run}, which runs one event of each process before it awaits the reactions.
   */
  async next(untilMs: number): Promise<boolean> {
    await this.settled();
    let isAny = false;
    for (const before = this.#events; this.#events === before;) {
      const task = this.#deferred.shift();
      if (task !== undefined) {
        isAny = true;
        this.#turn++;
        this.#tryRunTask(task);
        continue;
      }
      const atMs = this.nextAtMs;
      if (atMs === undefined || atMs > untilMs) return isAny;
      this.#nowMs = atMs;
      this.#deferred.push(...this.#popDueTasks());
    }
    await this.settled();
    return true;
  }

  /** Runs the tasks in turns: one task of each process, then the promise reactions. */
  async #runAll(tasks: readonly Task[], isOver: () => boolean): Promise<void> {
    let waiting = tasks;
    while (waiting.length > 0) {
      this.#turn++;
      const later = waiting.filter((each) => !this.#tryRunTask(each));
      await this.#settle(this.#readActivityCount);
      waiting = later;
      if (!isOver()) continue;
      // The next call of `run` resumes with these tasks.
      this.#deferred.unshift(...waiting);
      return;
    }
  }

  /** Returns false if the task's process has already run a task in this turn. */
  #tryRunTask(each: Task): boolean {
    const { owner, task } = each;
    if (task === undefined) return true;
    if (owner !== undefined) {
      if (!owner.alive) return true;
      if (owner.paused) {
        owner.backlog.push(each);
        return true;
      }
      if (owner.turn === this.#turn) return false;
      owner.turn = this.#turn;
    }
    this.#events++;
    task();
    return true;
  }

  #popDueTasks(): readonly Task[] {
    const due: Task[] = [];
    while (this.#heap[0]?.atMs === this.#nowMs) {
      const timer = this.#pop();
      if (timer.task !== undefined) due.push(timer);
    }
    return due;
  }

  #push(timer: Timer): void {
    const heap = this.#heap;
    let index = heap.push(timer) - 1;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!isBefore(timer, heap[parent] as Timer)) break;
      heap[index] = heap[parent] as Timer;
      index = parent;
    }
    heap[index] = timer;
  }

  #pop(): Timer {
    const heap = this.#heap;
    const first = heap[0] as Timer;
    const last = heap.pop() as Timer;
    if (heap.length === 0) return first;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1] as Timer, heap[child] as Timer)) child++;
      if (!isBefore(heap[child] as Timer, last)) break;
      heap[index] = heap[child] as Timer;
      index = child;
    }
    heap[index] = last;
    return first;
  }
}

function isBefore(a: Timer, b: Timer): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
