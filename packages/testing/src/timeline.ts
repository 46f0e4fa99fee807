import type { Clock } from "@quorate/replica";
import { type Owner, VirtualTime } from "@quorate/simulator/services";

// Capture the real `nextTick`, because the test may install fake timers later.
const nextTick = process.nextTick.bind(process);

/** Resolves once the microtask queue is empty, without a turn of the event loop. Must be called from a microtask. */
export function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => nextTick(resolve));
}

/**
 * Work takes no virtual time, so an endless message loop would stop the clock. After this many turns, the clock
 * advances by `busyMs`.
 */
const turnsMax = 200;
const busyMs = 5;

/** A timer on the clock that includes skipped idle periods. */
interface ElapsedTimer {
  readonly dueMs: number;
  readonly owner: Owner | undefined;
  readonly fire: () => void;
  cancel: () => void;
}

/**
 * Virtual time in which idle periods can be skipped. It has two clocks: `elapsedMs`, for nodes and tests, includes the
 * skipped periods; the inherited `nowMs`, for clients and the network, stands still during them.
 */
export class Timeline extends VirtualTime {
  /** Called whenever a task is scheduled. */
  onSchedule = (): void => {};
  readonly #startMs: number;
  readonly #timers = new Set<ElapsedTimer>();
  #skippedMs = 0;
  #instant = { atMs: 0, firstTurn: 0 };

  /** `startMs` is the Unix time at which the timeline starts. */
  constructor(startMs: number) {
    super(drainMicrotasks);
    this.#startMs = startMs;
  }

  get elapsedMs(): number {
    return this.nowMs + this.#skippedMs;
  }

  /** The Unix time that nodes see. */
  get wallMs(): number {
    return this.#startMs + this.elapsedMs;
  }

  override after(delayMs: number, task: () => void, owner?: Owner): () => void {
    this.onSchedule();
    return super.after(delayMs <= 0 && this.#isBusy() ? busyMs : delayMs, task, owner);
  }

  override defer(task: () => void, owner?: Owner): void {
    this.onSchedule();
    if (this.#isBusy()) super.after(busyMs, task, owner);
    else super.defer(task, owner);
  }

  /** Like {@link after}, on the clock that counts skipped time. */
  afterElapsed(delayMs: number, task: () => void, owner?: Owner): () => void {
    const fire = (): void => {
      this.#timers.delete(timer);
      task();
    };
    const timer = { dueMs: this.elapsedMs + delayMs, owner, fire, cancel: this.after(delayMs, fire, owner) };
    this.#timers.add(timer);
    return () => {
      this.#timers.delete(timer);
      timer.cancel();
    };
  }

  /** The clock of a node's process. */
  clockOf(owner: Owner): Clock {
    return {
      now: () => this.elapsedMs,
      wall: () => this.wallMs,
      after: (delayMs, task) => this.afterElapsed(delayMs, task, owner),
      defer: (task) => this.defer(task, owner),
    };
  }

  /** The time until the next timer of {@link afterElapsed} that belongs to no process; Infinity if there is none. */
  get untilUnownedMs(): number {
    let dueMs = Number.POSITIVE_INFINITY;
    for (const timer of this.#timers) if (timer.owner === undefined) dueMs = Math.min(dueMs, timer.dueMs);
    return dueMs - this.elapsedMs;
  }

  /** Moves `elapsedMs` forward. The timers that became due run next, in order, as after a process was suspended. */
  skip(ms: number): void {
    this.#skippedMs += ms;
    for (const timer of [...this.#timers].toSorted((a, b) => a.dueMs - b.dueMs)) {
      timer.cancel();
      if (timer.owner?.alive === false) this.#timers.delete(timer);
      else timer.cancel = this.after(timer.dueMs - this.elapsedMs, timer.fire, timer.owner);
    }
  }

  #isBusy(): boolean {
    if (this.#instant.atMs !== this.nowMs) this.#instant = { atMs: this.nowMs, firstTurn: this.turn };
    return this.turn - this.#instant.firstTurn > turnsMax;
  }
}
