import { Timer } from "@quorate/primitives";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { PauseBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isInRange } from "../encoding/keys.ts";
import { overlaps } from "../list/key-ranges.ts";

export interface PausesOptions
  extends Pick<Dependencies, "self" | "process" | "clock" | "currentConfiguration" | "observe"> {
  readonly exchange: Pick<Dependencies["exchange"], "notify">;
  readonly limits: Pick<Dependencies["limits"], "pendingOperationsMax">;
}

interface Pause {
  readonly process: ProposerId;
  readonly range: KeyRange;
  readonly sinceMs: number;
  /** When it has ended, or will expire. */
  untilMs: number;
  /** Whether its sender has ended it, so that a delayed renewal is ignored. */
  isEnded: boolean;
}

interface Waiter {
  readonly pauses: readonly Pause[];
  readonly release: () => void;
}

/** A range rests this many times as long as it was paused. */
const restFactor = 3;

/** Limits what one notice can delay. */
const ttlMsMax = 5_000;
const pausesMax = 256;

/**
 * Delays this node's new writes while a list waits for their range to be quiet (L6, L7). No list relies on that
 * for its correctness, so a write passes rather than fail.
 */
export class Pauses {
  readonly #options: PausesOptions;
  /** The pauses that are in force or resting, by process and id. */
  readonly #pauses = new Map<string, Pause>();
  readonly #timer: Timer;
  /** As of the last review, so that no write overtakes those that a late timer has not released yet. */
  #inForce: readonly Pause[] = [];
  /** In the order of arrival. */
  #waiters: Waiter[] = [];
  /** When the first waiter has used half of its time. */
  #releaseAtMs: number = Number.POSITIVE_INFINITY;
  #lastId = 0;

  constructor(options: PausesOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, () => this.#review());
  }

  /** The number of waiting writes. */
  get pending(): number {
    return this.#waiters.length;
  }

  /** Returns undefined if a write to these keys may start, and otherwise resolves when it may. */
  admit(keys: readonly string[], deadline: number): Promise<void> | undefined {
    if (this.#inForce.length === 0) return undefined;
    const { clock, limits, observe } = this.#options;
    const pauses = this.#inForce.filter(({ range }) => keys.some((key) => isInRange(key, range)));
    if (pauses.length === 0) return undefined;
    return new Promise((resolve) => {
      const sinceMs = clock.now();
      const release = (): void => {
        const [durationMs, timeoutMs] = [clock.now() - sinceMs, deadline - sinceMs];
        observe({ kind: "write-paused", keys, processes: pauses.map(({ process }) => process), durationMs, timeoutMs });
        resolve();
      };
      this.#waiters.push({ pauses, release });
      const isFull = this.#waiters.length >= limits.pendingOperationsMax;
      this.#releaseAtMs = Math.min(this.#releaseAtMs, isFull ? 0 : (sinceMs + deadline) / 2);
      this.#timer.fireBy(this.#releaseAtMs);
      if (isFull) this.#review();
    });
  }

  /** Returns when the rests that overlap a range will have ended, or will have lasted for this share of their time. */
  restEndOf(range: KeyRange, share = 1): number {
    const nowMs = this.#options.clock.now();
    const resting = this.#pauses.values().filter((pause) => pause.untilMs <= nowMs && overlaps(pause.range, range));
    return Math.max(nowMs, ...resting.map((pause) => restEndOf(pause, share)));
  }

  nextId(): number {
    return ++this.#lastId;
  }

  /** Starts, renews or ends a pause of this process on every voter. */
  announce(notice: Omit<PauseBody, "kind" | "process">): void {
    const body = { kind: "pause", process: this.#options.process, ...notice } as const;
    this.#send(body, undefined);
    this.#apply(body);
  }

  receive(body: PauseBody, sender: StoreId): void {
    if (body.shouldPassOn) this.#send({ ...body, shouldPassOn: false }, sender);
    this.#apply(body);
  }

  /** Lets all waiting writes continue. */
  stop(): void {
    this.#timer.stop();
    this.#inForce = [];
    for (const { release } of this.#waiters.splice(0)) release();
  }

  #send(body: PauseBody, except: StoreId | undefined): void {
    const { self, exchange, currentConfiguration } = this.#options;
    for (const member of currentConfiguration.dataQuorumContext().members) {
      if (member.store !== self && member.store !== except)
        exchange.notify(member, currentConfiguration.context(), body);
    }
  }

  #apply({ process, id, from, end, ttlMs }: PauseBody): void {
    const [name, nowMs] = [`${process} ${id}`, this.#options.clock.now()];
    const known = this.#pauses.get(name);
    if (known === undefined ? this.#pauses.size >= pausesMax : known.isEnded) return;
    const pause = known ?? { process, range: { from, end }, sinceMs: nowMs, untilMs: nowMs, isEnded: false };
    pause.isEnded = ttlMs === 0;
    pause.untilMs = pause.isEnded ? Math.min(pause.untilMs, nowMs) : nowMs + Math.min(ttlMs, ttlMsMax);
    this.#pauses.set(name, pause);
    this.#review();
  }

  /** Releases the writes whose pauses are over, in their order, and forgets the pauses that have rested. */
  #review(): void {
    const nowMs = this.#options.clock.now();
    const [waiters, releasesAll] = [this.#waiters, nowMs >= this.#releaseAtMs];
    this.#waiters = [];
    for (const waiter of waiters) {
      if (!releasesAll && waiter.pauses.some(({ untilMs }) => untilMs > nowMs)) this.#waiters.push(waiter);
      else waiter.release();
    }
    if (this.#waiters.length === 0) this.#releaseAtMs = Number.POSITIVE_INFINITY;
    this.#inForce = [...this.#pauses.values()].filter(({ untilMs }) => untilMs > nowMs);
    for (const [name, pause] of this.#pauses) {
      if (restEndOf(pause) <= nowMs) this.#pauses.delete(name);
      else this.#timer.fireBy(Math.min(this.#releaseAtMs, pause.untilMs > nowMs ? pause.untilMs : restEndOf(pause)));
    }
  }
}

function restEndOf({ sinceMs, untilMs }: Pause, share = 1): number {
  return untilMs + share * restFactor * (untilMs - sinceMs);
}
