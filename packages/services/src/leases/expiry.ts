import type { Clock, Current } from "@quorate/replica";
import { LeaseAges } from "./ages.ts";
import { leaseIn, leasePrefix, renewalOf } from "./content.ts";
import { Scheduler, type SchedulerOptions } from "../base/scheduler.ts";

/**
 * Deletes an expired lease. Resolves with undefined if the lease is gone, or with its current value if it was renewed.
 */
export type EndLease = (register: string, renewal: string) => Promise<Current | undefined>;

export interface LeaseExpiryOptions extends Pick<SchedulerOptions, "rankOf"> {
  readonly end: EndLease;
}

type Wake = (register: string, current: Current | undefined) => void;

/** See {@link LeaseExpiry.nextChange}. */
export interface Wakeup {
  readonly done: Promise<void>;
  readonly end: () => void;
}

/**
 * Deletes the leases that are not renewed (R24). A holder counts the TTL from when it sent its last renewal. A node
 * counts on its monotonic clock from when it stored that renewal, which is later. The deletion is conditional on that
 * renewal, so a later one that this store missed prevents it.
 */
export class LeaseExpiry {
  readonly ages: LeaseAges;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Set<Wake>>();
  readonly #tasks: Scheduler;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.ages = new LeaseAges(clock);
    this.#tasks = new Scheduler(clock);
  }

  /** The number of leases in the local store. */
  get leases(): number {
    return this.ages.size;
  }

  /** Starts deleting expired leases. */
  begin({ rankOf, end }: LeaseExpiryOptions): void {
    this.#tasks.begin({ rankOf, act: (register) => this.#end(register, end) });
  }

  /** Stops deleting leases and wakes all waiters. */
  stop(): void {
    this.#isStopped = true;
    this.ages.stop();
    this.#tasks.stop();
    for (const [register, waiting] of this.#waiting) for (const wake of waiting) wake(register, undefined);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Must be called when the local store writes a lease or a lock. */
  stored(register: string, current: Current | undefined): void {
    for (const wake of this.#waiting.get(register) ?? []) wake(register, current);
    if (!register.startsWith(leasePrefix) || this.#isStopped) return;
    if (current === undefined) this.#forget(register);
    else if (this.ages.get(register)?.renewal !== renewalOf(current)) this.#see(register, current);
  }

  /** The remaining TTL according to this node; undefined if it has not seen this renewal. */
  leftMs(register: string, renewal: string): number | undefined {
    const seen = this.ages.get(register);
    if (seen?.renewal !== renewal) return undefined;
    return Math.max(0, seen.atMs + seen.ttlMs - this.#clock.now());
  }

  /**
   * Waits until the local store writes one of the registers and `isRelevant` accepts the write, `ms` have passed, or the
   * node stops. The caller must call `end`.
   */
  nextChange(
    registers: readonly string[],
    ms: number,
    isRelevant: (register: string, current: Current | undefined) => boolean,
  ): Wakeup {
    let end: () => void = () => {};
    const done = new Promise<void>((resolve) => {
      if (this.#isStopped) return resolve();
      const wake: Wake = (register, current) => {
        if (this.#isStopped || isRelevant(register, current)) end();
      };
      const cancel = this.#clock.after(Math.max(0, ms), () => end());
      end = () => {
        cancel();
        for (const register of registers) this.#unsubscribe(register, wake);
        resolve();
      };
      for (const register of registers) {
        const waiting = this.#waiting.get(register) ?? new Set();
        this.#waiting.set(register, waiting.add(wake));
      }
    });
    return { done, end };
  }

  #unsubscribe(register: string, wake: Wake): void {
    const waiting = this.#waiting.get(register);
    waiting?.delete(wake);
    if (waiting?.size === 0) this.#waiting.delete(register);
  }

  #see(register: string, current: Current): void {
    const lease = leaseIn(current);
    const { atMs, ttlMs } = this.ages.see(register, renewalOf(current, lease), lease.ttlMs);
    this.#tasks.set(register, atMs + ttlMs - this.#clock.now(), atMs + ttlMs);
  }

  #forget(register: string): void {
    this.ages.forget(register);
    this.#tasks.clear(register);
  }

  async #end(register: string, end: EndLease): Promise<void> {
    const seen = this.ages.get(register);
    if (seen === undefined) return;
    const current = await end(register, seen.renewal);
    if (current === undefined) this.#forget(register);
    // The local store missed the renewal, so the TTL counts from this response.
    else this.#see(register, current);
  }
}
