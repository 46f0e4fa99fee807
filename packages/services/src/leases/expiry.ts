import type { Clock, Current } from "@quorate/replica";
import { LeaseAges } from "./ages.ts";
import { leaseIn, leasePrefix, renewalOf } from "./content.ts";
import { Scheduler, type SchedulerOptions } from "../base/scheduler.ts";

/** What became of a lease that was due: undefined if it has ended, or what it is now that somebody has renewed it. */
export type EndLease = (register: string, renewal: string) => Promise<Current | undefined>;

export interface LeaseExpiryOptions extends Pick<SchedulerOptions, "rankOf"> {
  readonly end: EndLease;
}

type Wake = (register: string, current: Current | undefined) => void;

/** See {@link LeaseExpiry.news}. */
export interface News {
  readonly come: Promise<void>;
  readonly end: () => void;
}

/**
 * Ends the leases that are not renewed (R24). A holder counts from when it sent its last renewal. A node that has had that
 * renewal in its store for the whole TTL, by its monotonic clock, has counted from later. The change that ends the lease names
 * the renewal, so a later one that this store missed is not overlooked.
 */
export class LeaseExpiry {
  readonly ages: LeaseAges;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Set<Wake>>();
  readonly #duties: Scheduler;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.ages = new LeaseAges(clock);
    this.#duties = new Scheduler(clock);
  }

  /** How many leases this node knows of. */
  get leases(): number {
    return this.ages.size;
  }

  /** From now on leases are ended. */
  begin({ rankOf, end }: LeaseExpiryOptions): void {
    this.#duties.begin({ rankOf, act: (register) => this.#end(register, end) });
  }

  /** Nobody waits here any more, and no lease is ended. */
  stop(): void {
    this.#isStopped = true;
    this.ages.stop();
    this.#duties.stop();
    for (const [register, waiting] of this.#waiting) for (const wake of waiting) wake(register, undefined);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** This node's store has something of a lease or a lock. */
  stored(register: string, current: Current | undefined): void {
    for (const wake of this.#waiting.get(register) ?? []) wake(register, current);
    if (!register.startsWith(leasePrefix) || this.#isStopped) return;
    if (current === undefined) this.#forget(register);
    else if (this.ages.get(register)?.renewal !== renewalOf(current)) this.#see(register, current);
  }

  /** What is left of a lease's time, as far as this node has seen; undefined if it has not seen this renewal. */
  leftMs(register: string, renewal: string): number | undefined {
    const seen = this.ages.get(register);
    if (seen?.renewal !== renewal) return undefined;
    return Math.max(0, seen.atMs + seen.ttlMs - this.#clock.now());
  }

  /**
   * Waits for something in this node's store that is worth a look, of any of these registers. It comes as well when `ms` are
   * over, and when the node stops. To be ended by whoever has begun it.
   */
  news(
    registers: readonly string[],
    ms: number,
    isWorthIt: (register: string, current: Current | undefined) => boolean,
  ): News {
    let end: () => void = () => {};
    const come = new Promise<void>((resolve) => {
      if (this.#isStopped) return resolve();
      const wake: Wake = (register, current) => {
        if (this.#isStopped || isWorthIt(register, current)) end();
      };
      const cancel = this.#clock.after(Math.max(0, ms), () => end());
      end = () => {
        cancel();
        for (const register of registers) this.#unheed(register, wake);
        resolve();
      };
      for (const register of registers) {
        const waiting = this.#waiting.get(register) ?? new Set();
        this.#waiting.set(register, waiting.add(wake));
      }
    });
    return { come, end };
  }

  #unheed(register: string, wake: Wake): void {
    const waiting = this.#waiting.get(register);
    waiting?.delete(wake);
    if (waiting?.size === 0) this.#waiting.delete(register);
  }

  #see(register: string, current: Current): void {
    const lease = leaseIn(current);
    const { atMs, ttlMs } = this.ages.see(register, renewalOf(current, lease), lease.ttlMs);
    this.#duties.set(register, atMs + ttlMs - this.#clock.now(), atMs + ttlMs);
  }

  #forget(register: string): void {
    this.ages.forget(register);
    this.#duties.clear(register);
  }

  async #end(register: string, end: EndLease): Promise<void> {
    const seen = this.ages.get(register);
    if (seen === undefined) return;
    const current = await end(register, seen.renewal);
    if (current === undefined) this.#forget(register);
    // This store has missed the renewal: the time begins with this answer.
    else this.#see(register, current);
  }
}
