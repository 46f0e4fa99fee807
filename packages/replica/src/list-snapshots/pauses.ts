import { type HeldWrite, type Hold, type HoldQueue, Timer } from "@quorate/primitives";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { PauseBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isInRange } from "../encoding/keys.ts";
import { overlaps } from "../list/key-ranges.ts";

export interface PausesOptions
  extends Pick<Dependencies, "self" | "process" | "clock" | "currentConfiguration" | "observe"> {
  readonly exchange: Pick<Dependencies["exchange"], "notify">;
  readonly heldWrites: HoldQueue;
}

interface Pause extends Hold {
  readonly process: ProposerId;
  readonly range: KeyRange;
  readonly sinceMs: number;
  /** When it has ended, or will expire. */
  untilMs: number;
  /** Whether its sender has ended it, so that a delayed renewal is ignored. */
  isEnded: boolean;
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
  #lastId = 0;

  constructor(options: PausesOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, () => this.#review());
  }

  /** Resolves when the pauses that are now in force on these keys have ended. No write waits behind the caller. */
  wait(keys: readonly string[]): Promise<void> {
    const { heldWrites } = this.#options;
    return heldWrites.run([], Infinity, () => Promise.resolve(), heldWrites.holdsOn(keys).filter(isPause));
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

  stop(): void {
    this.#timer.stop();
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
    const range = { from, end };
    const hold = { covers: (key: string) => isInRange(key, range), onWaited: this.#report };
    const pause = known ?? { ...hold, process, range, sinceMs: nowMs, untilMs: nowMs, isEnded: false };
    pause.isEnded = ttlMs === 0;
    pause.untilMs = pause.isEnded ? Math.min(pause.untilMs, nowMs) : nowMs + Math.min(ttlMs, ttlMsMax);
    this.#pauses.set(name, pause);
    this.#review();
  }

  /** Makes the holds match the pauses, and forgets the pauses that have rested. */
  #review(): void {
    const [{ heldWrites }, nowMs] = [this.#options, this.#options.clock.now()];
    for (const [name, pause] of this.#pauses) {
      if (pause.untilMs > nowMs) heldWrites.add(pause);
      else heldWrites.end(pause);
      if (restEndOf(pause) <= nowMs) this.#pauses.delete(name);
      else this.#timer.fireBy(pause.untilMs > nowMs ? pause.untilMs : restEndOf(pause));
    }
  }

  readonly #report = ({ keys, holds, sinceMs, deadline }: HeldWrite): void => {
    const { clock, observe } = this.#options;
    const times = { durationMs: clock.now() - sinceMs, timeoutMs: deadline - sinceMs };
    const processes = holds.filter(isPause).map(({ process }) => process);
    if (keys.length > 0) observe({ kind: "write-paused", keys, processes, ...times });
  };
}

function isPause(hold: Hold): hold is Pause {
  return "range" in hold;
}

function restEndOf({ sinceMs, untilMs }: Pause, share = 1): number {
  return untilMs + share * restFactor * (untilMs - sinceMs);
}
