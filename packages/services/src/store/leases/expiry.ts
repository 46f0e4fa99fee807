import type { Clock, Current } from "@quorate/replica";
import { LeaseAges, type ObservedRenewal } from "./ages.ts";
import { isTrackedInMemory, leasePrefix } from "./content.ts";
import { type Countdown, countdownOf } from "./countdown.ts";
import { EndedCountdowns } from "./ended-countdowns.ts";
import { Scheduler, type SchedulerOptions } from "../base/scheduler.ts";

/**
 * Deletes a lease or key whose TTL has elapsed since `renewal`. Resolves with undefined if it is gone, or with its current
 * value if it was renewed or overwritten. `isBatchable` is a hint that it may share a transaction with others.
 */
export type EndLease = (register: string, renewal: string, isBatchable: boolean) => Promise<Current | undefined>;

export interface LeaseExpiryOptions extends Pick<SchedulerOptions, "rankOf" | "phaseMs"> {
  readonly end: EndLease;
}

/**
 * Deletes the leases that are not renewed (R24). A holder counts the TTL from when it sent its last renewal. A node
 * counts on its monotonic clock from when it stored that renewal, which is later. The deletion is conditional on that
 * renewal, so a later one that this store missed prevents it.
 *
 * These countdowns are in memory, because leases are renewed often. `TtlExpiry` keeps the others on disk.
 */
export class LeaseExpiry {
  readonly ages: LeaseAges;
  /** Those of leases and of keys. */
  readonly ended: EndedCountdowns;
  readonly #clock: Clock;
  readonly #tasks: Scheduler;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.ages = new LeaseAges(clock);
    this.ended = new EndedCountdowns(clock);
    this.#tasks = new Scheduler(clock);
  }

  /** The number of leases in the local store. */
  get leases(): number {
    return this.ages.size;
  }

  /** Whether the register has an expiry timer, so that its next write must be passed to {@link stored}. */
  tracks(register: string): boolean {
    return this.ages.get(register) !== undefined;
  }

  /** Starts deleting expired leases. */
  begin({ rankOf, phaseMs, end: expireRegister }: LeaseExpiryOptions): void {
    this.#tasks.start({ rankOf, phaseMs, act: (register) => this.#expireRegister(register, expireRegister) });
    // The store reports the renewals that the previous process saved as unchanged, which schedules nothing.
    for (const [register, seen] of this.ages.entries()) this.#scheduleExpiry(register, seen);
  }

  /** Stops deleting leases. */
  stop(): void {
    this.#isStopped = true;
    this.ages.stop();
    this.#tasks.stop();
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Must be called when the local store writes a register for which `isTrackedInMemory` is true. */
  stored(register: string, current: Current | undefined): void {
    if (this.#isStopped) return;
    const countdown = countdownOf(register, current);
    this.recordIfEnded(register, countdown);
    if (countdown === undefined) this.#stopCountdown(register);
    else if (this.ages.get(register)?.renewal !== countdown.renewal) this.#startCountdown(register, countdown);
    else this.ages.setBatchable(register, countdown.isBatchable);
  }

  /** Records when a lease would have expired, if its present countdown shows that it is gone or being deleted (R80). */
  recordIfEnded(register: string, countdown: Countdown | undefined): void {
    if (countdown !== undefined && countdown.isEnding !== true) return;
    const seen = register.startsWith(leasePrefix) ? this.ages.get(register) : undefined;
    if (seen !== undefined) this.ended.addLease(register, seen.atMs + seen.ttlMs);
  }

  /** Drops the countdowns of keys that were saved with those of leases. The index must have adopted them. */
  dropIndexed(): void {
    for (const [register] of this.ages.entries()) if (!isTrackedInMemory(register)) this.#stopCountdown(register);
  }

  /** The remaining TTL according to this node; undefined if it has not seen this renewal. */
  leftMs(register: string, renewal: string): number | undefined {
    const seen = this.ages.get(register);
    if (seen?.renewal !== renewal) return undefined;
    return Math.max(0, seen.atMs + seen.ttlMs - this.#clock.now());
  }

  /** Ends the countdown of this renewal in `leftMs`, unless it ends sooner. */
  shorten(register: string, renewal: string, leftMs: number): void {
    const known = this.ages.get(register);
    if (known?.renewal !== renewal) return;
    const seen = this.ages.backdate(register, this.#clock.now() + leftMs - known.ttlMs);
    if (seen !== undefined) this.#scheduleExpiry(register, seen);
  }

  #startCountdown(register: string, { renewal, ttlMs, isBatchable }: Countdown): void {
    this.#scheduleExpiry(register, this.ages.see(register, renewal, ttlMs, isBatchable));
  }

  #scheduleExpiry(register: string, { atMs, ttlMs }: ObservedRenewal): void {
    this.#tasks.set(register, atMs + ttlMs - this.#clock.now(), atMs + ttlMs);
  }

  #stopCountdown(register: string): void {
    this.ages.forget(register);
    this.#tasks.clear(register);
  }

  async #expireRegister(register: string, expireRegister: EndLease): Promise<void> {
    const seen = this.ages.get(register);
    if (seen === undefined) return;
    const countdown = countdownOf(register, await expireRegister(register, seen.renewal, seen.isBatchable));
    // The local store has reported a write meanwhile, which may be newer than this response.
    if (this.ages.get(register) !== seen) return;
    this.recordIfEnded(register, countdown);
    if (countdown === undefined) this.#stopCountdown(register);
    // The local store missed the renewal, so the TTL counts from this response.
    else this.#startCountdown(register, countdown);
  }
}
