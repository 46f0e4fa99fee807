import { ChurnMap } from "@quorate/primitives";
import { type Ballot, compareBallots, maxBallot, zeroBallot } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";

/**
 * The number of ballot counters by which the ceiling is raised ahead of use. After a restart, repair needs a Paxos round
 * for each missed key that was created within this distance (R29), so the step is small.
 */
const ceilingStep = 256;

/** A new value uses up one more ballot counter for each part of this size, so that a step covers about 256 KiB. */
export const bytesPerCounter = 1_024;

/** The approximate memory overhead of a promise, excluding its key. */
const promiseBytes = 160;

/** The default memory for the promises of absent keys (M13). */
const defaultBytesMax = 4 * 1024 * 1024;

export interface VolatilePromisesOptions {
  /** With 0, no promise is kept in memory. */
  readonly bytesMax?: number | undefined;
  /** How long a promise is safe from being discarded, so that its accept can arrive. */
  readonly retentionMs?: number | undefined;
  readonly clock?: Pick<Clock, "now">;
}

/**
 * The promises for absent keys, which are kept in memory so that the first write of a key takes one sync (M13). All of
 * them are at most the durable ceiling. A promise that is lost, in a restart or for lack of memory, is replaced by a
 * floor that applies to every absent key.
 *
 * That floor is separate from the one of garbage collection (R14), which also tells proposers how much history may be
 * missing (R17). A discarded promise hides no history.
 */
export class VolatilePromises {
  readonly #promises = new ChurnMap<string, { readonly ballot: Ballot; readonly atMs: number }>();
  readonly #bytesMax: number;
  readonly #retentionMs: number;
  readonly #clock: Pick<Clock, "now"> | undefined;
  #bytes = 0;
  #discardedAtMs = -Infinity;
  #floor: Ballot;
  #ceiling: Ballot;

  /** `ceiling` is the one that the store had at startup. */
  constructor(ceiling: Ballot, { bytesMax = defaultBytesMax, retentionMs = 0, clock }: VolatilePromisesOptions = {}) {
    this.#floor = ceiling;
    this.#ceiling = ceiling;
    this.#bytesMax = bytesMax;
    this.#retentionMs = retentionMs;
    this.#clock = clock;
  }

  get isEnabled(): boolean {
    return this.#bytesMax > 0;
  }

  /** The highest promise that has been discarded. */
  get floor(): Ballot {
    return this.#floor;
  }

  /** The ballot that must be durable before any promise is reported. */
  get ceiling(): Ballot {
    return this.#ceiling;
  }

  /** Returns the promise of a key that has no register. */
  promiseOf(key: string): Ballot {
    return this.#promises.get(key)?.ballot ?? this.#floor;
  }

  /** Replaces a key's promise. Returns false if there is no room, in which case the caller must write it. */
  trySet(key: string, ballot: Ballot): boolean {
    const atMs = this.#clock?.now() ?? 0;
    this.delete(key);
    if (this.#bytes + bytesOf(key) > this.#bytesMax) this.#discardOld(atMs);
    if (this.#bytes + bytesOf(key) > this.#bytesMax) return false;
    if (compareBallots(ballot, this.#ceiling) > 0) this.#raiseCeiling(ballot);
    this.#promises.set(key, { ballot, atMs });
    this.#bytes += bytesOf(key);
    return true;
  }

  /** Removes a key's promise, which its new register must carry. */
  delete(key: string): void {
    if (this.#promises.size > 0 && this.#promises.delete(key)) this.#bytes -= bytesOf(key);
  }

  /** Raises the ceiling if ballots are about to reach it. Call it for a batch that is synced anyway. */
  keepCeilingAbove(epoch: number, counter: number): void {
    const soon = { ...zeroBallot, epoch, counter: counter + ceilingStep / 2 };
    if (compareBallots(soon, this.#ceiling) > 0) this.#raiseCeiling({ epoch, counter });
  }

  #raiseCeiling({ epoch, counter }: Pick<Ballot, "epoch" | "counter">): void {
    this.#ceiling = { ...zeroBallot, epoch, counter: counter + ceilingStep };
  }

  /** Discarding a recent promise would fail its round, whose retry would then displace the next promise. */
  #discardOld(nowMs: number): void {
    const limitMs = nowMs - this.#retentionMs;
    // Listing the keys takes time in proportion to the table.
    if (this.#discardedAtMs > limitMs) return;
    this.#discardedAtMs = nowMs;
    for (const key of this.#promises.keys()) {
      if ((this.#promises.get(key)?.atMs ?? 0) > limitMs) return;
      this.#floor = maxBallot(this.#floor, this.promiseOf(key));
      this.delete(key);
    }
  }
}

function bytesOf(key: string): number {
  return promiseBytes + 2 * key.length;
}
