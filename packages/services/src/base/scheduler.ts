import type { Clock } from "@quorate/replica";

/** The task that one of the members must run for a register when it is due. */
export interface SchedulerOptions {
  /** The number of members that try before this one; undefined while this node is not a member. */
  readonly rankOf: (register: string) => number | undefined;
  /** Runs the task. It is retried if it rejects. */
  readonly act: (register: string) => Promise<void>;
}

/** Each member waits this much longer than the one ranked before it, plus a multiple of the observed lag. */
const rankMs = 400;
const lagFactor = 3;
/** The weight of a new lag sample that is lower than the current estimate. */
const lagWeight = 0.05;
/** The half-life of the lag estimate without new samples, so that it recovers after an outage. */
const lagHalfLifeMs = 2_000;
/** How often a waiting member re-evaluates the lag. */
const lagLookMs = 1_000;

/** The retry delay after a failure, such as a lost quorum. */
const retryMs = 1_000;

/** The maximum number of concurrent tasks. Many can be due at once after an outage. */
const batchMax = 128;

/** Due times are rounded up to this interval, so that their rounds share network frames and disk syncs. */
const tickMs = 200;

/** The maximum delay of a Node.js timer. */
const timerMsMax = 2 ** 31 - 1;

interface ScheduledTask {
  readonly register: string;
  /** Tasks with a lower order run first. */
  readonly order: number;
  readonly dueMs: number;
  /** This node's rank when the task became due; undefined before that, and once this node runs the task. */
  turn: number | undefined;
  cancel: () => void;
}

/**
 * Runs a task for each register when it is due. The first-ranked member runs it at once, and the others take over in
 * turn.
 */
export class Scheduler {
  readonly #clock: Clock;
  readonly #tasks = new Map<string, ScheduledTask>();
  readonly #due = new Heap();
  #options: SchedulerOptions | undefined;
  #acting = 0;
  /**
   * How late other members recently completed tasks. Taking over from a member that is only slow would add to the load.
   */
  #lagMs = 0;
  #lagAtMs = 0;
  #heldUntil = 0;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#tasks.size;
  }

  begin(options: SchedulerOptions): void {
    this.#options = options;
    this.#actOnSome();
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancel } of this.#tasks.values()) cancel();
  }

  /** Pauses all tasks for this long, because earlier ones may still be discovered. */
  hold(ms: number): void {
    this.#heldUntil = this.#clock.now() + ms;
    this.#clock.after(ms, () => this.#actOnSome());
  }

  /** Schedules the task of a register, replacing any earlier schedule. */
  set(register: string, inMs: number, order: number): void {
    this.clear(register);
    if (this.#isStopped) return;
    const now = this.#clock.now();
    const dueMs = tickMs * Math.ceil((now + Math.max(0, inMs)) / tickMs);
    const task: ScheduledTask = { register, order, dueMs, turn: undefined, cancel: () => {} };
    this.#tasks.set(register, task);
    this.#wait(task, dueMs - now, () => this.#isDue(task));
  }

  /** Cancels the task of a register. */
  clear(register: string): void {
    const task = this.#tasks.get(register);
    if (task === undefined) return;
    task.cancel();
    this.#tasks.delete(register);
    const now = this.#clock.now();
    const lateMs = now - task.dueMs;
    // Only the first-ranked member's delay is sampled. Later ranks include their own wait, so with a member down each
    // sample would lengthen the next wait.
    if (lateMs < 0 || task.turn !== 1) return;
    const lagMs = this.#lagNow();
    this.#lagMs = lateMs > lagMs ? lateMs : lagMs + lagWeight * (lateMs - lagMs);
    this.#lagAtMs = now;
  }

  #lagNow(): number {
    return this.#lagMs * 0.5 ** ((this.#clock.now() - this.#lagAtMs) / lagHalfLifeMs);
  }

  #wait(task: ScheduledTask, ms: number, then: () => void): void {
    const rest = ms - timerMsMax;
    task.cancel = this.#clock.after(Math.min(Math.max(0, ms), timerMsMax), () => {
      if (rest > 0) this.#wait(task, rest, then);
      else then();
    });
  }

  #isDue(task: ScheduledTask): void {
    const rank = this.#options?.rankOf(task.register);
    if (rank === undefined) return this.#wait(task, retryMs, () => this.#isDue(task));
    task.turn = rank;
    this.#yieldTo(task, rank, this.#clock.now());
  }

  /** Waits for the `rank` members that try first. */
  #yieldTo(task: ScheduledTask, rank: number, sinceMs: number): void {
    const leftMs = sinceMs + rank * (rankMs + lagFactor * this.#lagNow()) - this.#clock.now();
    if (rank > 0 && leftMs > 0) {
      return this.#wait(task, Math.min(leftMs, lagLookMs), () => this.#yieldTo(task, rank, sinceMs));
    }
    this.#due.add(task);
    this.#actOnSome();
  }

  #actOnSome(): void {
    const options = this.#options;
    while (
      options !== undefined &&
      !this.#isStopped &&
      this.#acting < batchMax &&
      this.#clock.now() >= this.#heldUntil
    ) {
      const task = this.#due.take();
      if (task === undefined) return;
      // Another member has run the task, or it has been rescheduled.
      if (this.#tasks.get(task.register) !== task) continue;
      this.#acting++;
      void this.#act(task, options).finally(() => {
        this.#acting--;
        this.#actOnSome();
      });
    }
  }

  async #act(task: ScheduledTask, { act }: SchedulerOptions): Promise<void> {
    const isSame = (): boolean => this.#tasks.get(task.register) === task;
    task.turn = undefined;
    try {
      await act(task.register);
      if (isSame()) this.#tasks.delete(task.register);
    } catch {
      if (isSame() && !this.#isStopped) this.#wait(task, retryMs, () => this.#isDue(task));
    }
  }
}

/** A min-heap of due tasks by order. */
class Heap {
  readonly #all: ScheduledTask[] = [];

  add(task: ScheduledTask): void {
    const all = this.#all;
    let at = all.length;
    for (; at > 0; ) {
      const parent = (at - 1) >> 1;
      const above = all[parent] as ScheduledTask;
      if (above.order <= task.order) break;
      all[at] = above;
      at = parent;
    }
    all[at] = task;
  }

  take(): ScheduledTask | undefined {
    const all = this.#all;
    const [first] = all;
    const last = all.pop();
    if (first === undefined || last === undefined || all.length === 0) return first;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const right = left + 1;
      const child =
        right < all.length && (all[right] as ScheduledTask).order < (all[left] as ScheduledTask).order ? right : left;
      const below = all[child];
      if (below === undefined || below.order >= last.order) break;
      all[at] = below;
      at = child;
    }
    all[at] = last;
    return first;
  }
}
