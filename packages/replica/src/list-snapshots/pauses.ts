import type { Member } from "@quorate/membership";
import { Timer } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { PauseBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import { type PeerConnection, listProtocol } from "../api/ports.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isInRange } from "../encoding/keys.ts";
import { overlaps } from "../list/key-ranges.ts";

export interface PausesOptions extends Pick<Dependencies, "self" | "process" | "clock" | "currentConfiguration"> {
  readonly exchange: Pick<Dependencies["exchange"], "notify" | "connectionTo">;
  readonly limits: Pick<Dependencies["limits"], "pendingOperationsMax">;
}

interface Pause {
  readonly range: KeyRange;
  readonly sinceMs: number;
  /** When it has ended, or will expire. */
  untilMs: number;
  /** Whether its sender has ended it, so that a delayed renewal is ignored. */
  isEnded: boolean;
}

interface Waiter {
  readonly pauses: readonly Pause[];
  readonly resolve: () => void;
}

/** A range rests this many times as long as it was paused. */
const restFactor = 3;

/** Limits what one notice can delay. */
const ttlMsMax = 5_000;
const pausesMax = 256;

/**
 * Delays this node's new writes while a list waits for a quiet instant in their range (L6, L7). No list relies on that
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

  /** Whether every voter that is connected understands the notice. */
  get areSupported(): boolean {
    return this.#otherVoters().every((member) => {
      const connection = this.#options.exchange.connectionTo(member);
      return connection.protocol === undefined || connection.store === null || supportsLists(connection);
    });
  }

  /** Returns undefined if a write to these keys may start, and otherwise resolves when it may. */
  admit(keys: readonly string[], deadline: number): Promise<void> | undefined {
    if (this.#inForce.length === 0) return undefined;
    const { clock, limits } = this.#options;
    const pauses = this.#inForce.filter(({ range }) => keys.some((key) => isInRange(key, range)));
    if (pauses.length === 0) return undefined;
    return new Promise((resolve) => {
      this.#waiters.push({ pauses, resolve });
      const isFull = this.#waiters.length >= limits.pendingOperationsMax;
      this.#releaseAtMs = Math.min(this.#releaseAtMs, isFull ? 0 : (clock.now() + deadline) / 2);
      this.#timer.fireBy(this.#releaseAtMs);
      if (isFull) this.#review();
    });
  }

  /** Returns when the rests that overlap a range will have ended. */
  restEndOf(range: KeyRange): number {
    const nowMs = this.#options.clock.now();
    const resting = this.#pauses.values().filter((pause) => pause.untilMs <= nowMs && overlaps(pause.range, range));
    return Math.max(nowMs, ...resting.map(restEndOf));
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
    for (const { resolve } of this.#waiters.splice(0)) resolve();
  }

  #otherVoters(): readonly Member[] {
    const { self, currentConfiguration } = this.#options;
    return currentConfiguration.dataQuorumContext().members.filter(({ store }) => store !== self);
  }

  #send(body: PauseBody, except: StoreId | undefined): void {
    const { exchange, currentConfiguration } = this.#options;
    for (const member of this.#otherVoters()) {
      if (member.store !== except && supportsLists(exchange.connectionTo(member)))
        exchange.notify(member, currentConfiguration.context(), body);
    }
  }

  #apply({ process, id, from, end, ttlMs }: PauseBody): void {
    const [name, nowMs] = [`${process} ${id}`, this.#options.clock.now()];
    const known = this.#pauses.get(name);
    if (known === undefined ? this.#pauses.size >= pausesMax : known.isEnded) return;
    const pause = known ?? { range: { from, end }, sinceMs: nowMs, untilMs: nowMs, isEnded: false };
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
      else waiter.resolve();
    }
    if (this.#waiters.length === 0) this.#releaseAtMs = Number.POSITIVE_INFINITY;
    this.#inForce = [...this.#pauses.values()].filter(({ untilMs }) => untilMs > nowMs);
    for (const [name, pause] of this.#pauses) {
      if (restEndOf(pause) <= nowMs) this.#pauses.delete(name);
      else this.#timer.fireBy(Math.min(this.#releaseAtMs, pause.untilMs > nowMs ? pause.untilMs : restEndOf(pause)));
    }
  }
}

/** Whether both ends of a connection have the messages of lists. */
export function supportsLists({ protocol = 0, localProtocol }: PeerConnection): boolean {
  return Math.min(protocol, localProtocol) >= listProtocol;
}

function restEndOf({ sinceMs, untilMs }: Pause): number {
  return untilMs + restFactor * (untilMs - sinceMs);
}
