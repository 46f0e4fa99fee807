import type { Configuration } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import { type MetaEntry, encodeSeenBatches } from "../encoding/durable-state.ts";
import type { Sighting } from "../api/frame.ts";
import { mayShareEntry, startsMax } from "./start-history.ts";
import type { Clock } from "../api/ports.ts";

/** How long a peer's new batch number waits for a batch to carry it, before it gets a batch of its own. */
const persistMs = 1000;

/** The interval at which batches carry the numbers. It is shorter, so that a busy store needs no additional sync. */
const carryMs = persistMs / 2;

/**
 * The number of reported batch numbers kept per peer store: one for each process start in that store's start history,
 * and one for a process that is missing from the history because its batches were lost. The highest are kept, because
 * processes whose batches all survived reported lower numbers.
 */
const sightingsMax = startsMax + 1;

/**
 * The highest durable batch number seen from each other member's store, by reporting process (R19). It is persisted
 * within a second, not before a reply, because it is additional evidence of data loss, not a vote.
 */
export class SeenBatches {
  readonly #seen: Map<StoreId, readonly Sighting[]>;
  readonly #clock: Clock;
  readonly #onOverdue: () => void;
  #persistedAt: number;
  /** Set while a peer has reported a batch that is not in the persisted record. */
  #cancelTimer: (() => void) | undefined;
  #isOverdue = false;

  /** `onOverdue` is called once per interval for as long as no batch has taken a new number. */
  constructor(seen: ReadonlyMap<StoreId, readonly Sighting[]>, clock: Clock, onOverdue: () => void) {
    this.#onOverdue = onOverdue;
    this.#seen = new Map(seen);
    this.#clock = clock;
    this.#persistedAt = clock.now();
  }

  /** Whether a peer has reported a batch that is not in the persisted record. */
  get isDirty(): boolean {
    return this.#cancelTimer !== undefined;
  }

  /** Whether the record needs a batch of its own. */
  get isOverdue(): boolean {
    return this.#isOverdue;
  }

  batchesOf(store: StoreId): readonly Sighting[] {
    return this.#seen.get(store) ?? [];
  }

  /** Records the durable batch number that a peer's store reported. Only members vote, so other stores are ignored. */
  record(store: StoreId, sighting: Sighting, configuration: Configuration | undefined): void {
    const known = this.batchesOf(store);
    const { process, durable } = sighting;
    const isSameStart = (each: Sighting) => mayShareEntry(each.process, process);
    if (known.some((each) => isSameStart(each) && each.durable >= durable)) return;
    if (configuration === undefined || findMember(configuration, store) === undefined) return;
    const others = known.filter((each) => !isSameStart(each));
    // Fast path: the only known process of this store reports a later batch.
    const highest =
      others.length === 0
        ? [sighting]
        : [sighting, ...others].toSorted((a, b) => b.durable - a.durable).slice(0, sightingsMax);
    this.#seen.set(store, highest);
    if (durable > 0 && !this.isDirty) this.#startTimer();
  }

  /** Forgets the stores that are not members of a new configuration. */
  retainMembers(configuration: Configuration): void {
    for (const store of this.#seen.keys()) {
      if (findMember(configuration, store) === undefined) this.#seen.delete(store);
    }
  }

  /**
   * Returns the metadata record of the peers' batch numbers to add to the current batch, or undefined if it was
   * persisted recently.
   */
  takeRecordIfDue(): MetaEntry | undefined {
    return this.#clock.now() - this.#persistedAt < carryMs ? undefined : this.takeRecord();
  }

  /** Returns the metadata record of the peers' batch numbers, which the caller must write. */
  takeRecord(): MetaEntry {
    this.#persistedAt = this.#clock.now();
    this.stop();
    return encodeSeenBatches(this.#seen);
  }

  /** Cancels the wait for a batch. */
  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#isOverdue = false;
  }

  #startTimer(): void {
    this.#cancelTimer = this.#clock.after(persistMs, () => {
      this.#isOverdue = true;
      this.#startTimer();
      this.#onOverdue();
    });
  }
}
