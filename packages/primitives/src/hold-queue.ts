import type { Timers } from "./deadline.ts";
import { MultiMap } from "./multi-map.ts";

/** A reason for new writes to wait. */
export interface Hold {
  covers(key: string): boolean;
  /**
   * Returns the error of a write whose time is up, or that finds the queue full. Without it, such a write passes. A hold
   * that has it must cover all keys, because a write that waits behind another could otherwise neither pass nor fail.
   */
  refusal?(isFull: boolean): Error;
  /** Called on the last of a write's holds without a refusal, when it stops delaying that write. */
  onWaited?(write: HeldWrite): void;
}

export interface HeldWrite {
  readonly keys: readonly string[];
  /** The holds that applied when it arrived. Later ones do not delay it. */
  readonly holds: readonly Hold[];
  readonly sinceMs: number;
  readonly deadline: number;
}

interface Waiter extends HeldWrite {
  readonly remaining: Set<Hold>;
  readonly start: () => void;
  readonly reject: (error: Error) => void;
  /** Whether only holds with a refusal can still delay it, and the writes ahead of it. */
  isPassing: boolean;
  cancelTimer: (() => void) | undefined;
}

export interface HoldQueueOptions {
  readonly clock: Timers;
  readonly waitingMax: number;
  /** The share of the time until its deadline after which a write passes. */
  readonly patience: number;
}

/** Delays new writes while holds cover their keys. The writes of a key start in their order of arrival. */
export class HoldQueue {
  readonly #options: HoldQueueOptions;
  readonly #holds = new Set<Hold>();
  readonly #waiters = new Set<Waiter>();
  readonly #byHold = new MultiMap<Hold, Waiter>();
  readonly #byKey = new Map<string, Waiter[]>();

  constructor(options: HoldQueueOptions) {
    this.#options = options;
  }

  /** The number of waiting writes. */
  get size(): number {
    return this.#waiters.size;
  }

  /** Whether a write of this key would wait. If not, the caller may start it without {@link run}. */
  delays(key: string): boolean {
    if (this.#holds.size > 0) for (const hold of this.#holds) if (hold.covers(key)) return true;
    return this.#byKey.has(key);
  }

  holdsOn(keys: readonly string[]): readonly Hold[] {
    if (this.#holds.size === 0) return [];
    return [...this.#holds].filter((hold) => keys.some((key) => hold.covers(key)));
  }

  /** Applies a hold to the writes that arrive from now on. */
  add(hold: Hold): void {
    this.#holds.add(hold);
  }

  /** Removes a hold, and starts the writes that waited only for it. */
  end(hold: Hold): void {
    this.#holds.delete(hold);
    const waiters = [...this.#byHold.get(hold)];
    for (const waiter of waiters) this.#lift(waiter, hold);
    this.#startReady(waiters);
  }

  /** Fails the writes that wait for a hold, as if their time were up. */
  refuse(hold: Hold & Required<Pick<Hold, "refusal">>): void {
    this.#fail([...this.#byHold.get(hold)], hold.refusal(false));
  }

  /** Removes all holds, and fails all waiting writes. */
  clear(error: Error): void {
    this.#holds.clear();
    this.#fail([...this.#waiters], error);
  }

  /**
   * Calls `start` when `holds` have ended and the earlier writes of `keys` have started, and synchronously if that is so
   * already. A write that passes takes those ahead of it along.
   */
  run<Result>(
    keys: readonly string[],
    deadline: number,
    start: () => Promise<Result>,
    holds: readonly Hold[] = this.holdsOn(keys),
  ): Promise<Result> {
    if (holds.length === 0 && (this.size === 0 || !keys.some((key) => this.#byKey.has(key)))) return start();
    const { clock, waitingMax, patience } = this.#options;
    const [isFull, sinceMs] = [this.size >= waitingMax, clock.now()];
    const refusal = isFull ? refusalOf(holds, true) : undefined;
    if (refusal !== undefined) return Promise.reject(refusal);
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        keys: [...new Set(keys)],
        holds,
        sinceMs,
        deadline,
        remaining: new Set(holds),
        // A write that throws must not keep the later ones from starting.
        start: () => resolve(Promise.try(start)),
        reject,
        isPassing: false,
        cancelTimer: undefined,
      };
      this.#waiters.add(waiter);
      for (const hold of holds) this.#byHold.add(hold, waiter);
      for (const key of waiter.keys) this.#byKey.getOrInsert(key, []).push(waiter);
      if (isFull) this.#pass(waiter);
      else this.#setTimer(waiter, sinceMs + patience * (deadline - sinceMs), () => this.#losePatience(waiter));
    });
  }

  #setTimer(waiter: Waiter, atMs: number, task: () => void): void {
    const { clock } = this.#options;
    if (atMs !== Number.POSITIVE_INFINITY) waiter.cancelTimer = clock.after(Math.max(0, atMs - clock.now()), task);
  }

  #losePatience(waiter: Waiter): void {
    this.#pass(waiter);
    if (!this.#waiters.has(waiter)) return;
    this.#setTimer(waiter, waiter.deadline, () => {
      const refusal = refusalOf([...waiter.remaining], false);
      if (refusal !== undefined) this.#fail([waiter], refusal);
    });
  }

  #pass(last: Waiter): void {
    const passing = new Set([last]);
    // Each line is searched once, from its end, because the writes of a busy key pass together.
    const positions = new Map<string, number>();
    for (const waiter of passing) {
      waiter.isPassing = true;
      for (const hold of waiter.remaining) if (hold.refusal === undefined) this.#lift(waiter, hold);
      for (const key of waiter.keys) {
        const line = this.#byKey.get(key) as Waiter[];
        const from = positions.get(key) ?? -1;
        const at = line[from] === waiter ? from : line.lastIndexOf(waiter);
        const ahead = line[at - 1];
        positions.set(key, at - 1);
        if (ahead?.isPassing === false) passing.add(ahead);
      }
    }
    this.#startReady([...passing].toReversed());
  }

  #lift(waiter: Waiter, hold: Hold): void {
    waiter.remaining.delete(hold);
    this.#byHold.delete(hold, waiter);
    if (waiter.remaining.values().every((other) => other.refusal !== undefined)) hold.onWaited?.(waiter);
  }

  /** Starts those candidates that wait for nothing, and then the writes that waited only for them. */
  #startReady(candidates: Waiter[]): void {
    for (const waiter of candidates) {
      if (!this.#waiters.has(waiter) || waiter.remaining.size > 0) continue;
      if (waiter.keys.some((key) => this.#byKey.get(key)?.[0] !== waiter)) continue;
      this.#remove(waiter, candidates);
      waiter.start();
    }
  }

  #fail(waiters: readonly Waiter[], error: Error): void {
    const next: Waiter[] = [];
    for (const waiter of waiters) {
      this.#remove(waiter, next);
      waiter.reject(error);
    }
    this.#startReady(next);
  }

  /** Removes a write, and appends the first remaining write of each of its keys to `next`. */
  #remove(waiter: Waiter, next: Waiter[]): void {
    waiter.cancelTimer?.();
    this.#waiters.delete(waiter);
    for (const hold of waiter.remaining) this.#byHold.delete(hold, waiter);
    for (const key of waiter.keys) {
      const line = this.#byKey.get(key) as Waiter[];
      line.splice(line.indexOf(waiter), 1);
      if (line[0] === undefined) this.#byKey.delete(key);
      else next.push(line[0]);
    }
  }
}

function refusalOf(holds: readonly Hold[], isFull: boolean): Error | undefined {
  return holds.find((hold) => hold.refusal !== undefined)?.refusal?.(isFull);
}
