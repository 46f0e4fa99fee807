import { type Configuration, findMember } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { type MetaEntry, encodeSeenBatches } from "../encoding/durable-state.ts";
import type { Sighting } from "../api/frame.ts";
import { mayShareEntry, startsMax } from "./start-history.ts";
import type { Clock } from "../api/ports.ts";

/** The minimum interval between writes of the peers' batch numbers, which are persisted along with another batch. */
const persistMs = 1000;

/**
 * The number of reported batch numbers kept per peer store: one for each process start in that store's start history,
 * and one for a process that is missing from the history because its batches were lost. The highest are kept, because
 * processes whose batches all survived reported lower numbers.
 */
const sightingsMax = startsMax + 1;

/**
 * The highest durable batch number seen from each other member's store, by reporting process (R19). It is persisted
 * only periodically, because it is additional evidence of data loss, not a vote.
 */
export class SeenBatches {
  readonly #seen: Map<StoreId, readonly Sighting[]>;
  readonly #clock: Clock;
  #persistedAt: number;
  /** Whether a voter has reported a batch that is not in the persisted record. */
  #isDirty = false;

  constructor(seen: ReadonlyMap<StoreId, readonly Sighting[]>, clock: Clock) {
    this.#seen = new Map(seen);
    this.#clock = clock;
    this.#persistedAt = clock.now();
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
    this.#isDirty ||= findMember(configuration, store)?.role === undefined;
  }

  /**
   * Whether the peers' batch numbers must be persisted now, in a batch of their own. A witness or suspended voter
   * writes no data batches that could carry them, and may be the only member that can detect a rollback of the
   * surviving voter's disk (R19). Returns true at most once per interval.
   */
  needsImmediateWrite(self: StoreId, configuration: Configuration | undefined): boolean {
    if (!this.#isDirty || configuration === undefined || findMember(configuration, self)?.role === undefined)
      return false;
    const now = this.#clock.now();
    if (now - this.#persistedAt < persistMs) return false;
    this.#persistedAt = now;
    return true;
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
    return this.#clock.now() - this.#persistedAt < persistMs ? undefined : this.takeRecord();
  }

  /** Returns the metadata record of the peers' batch numbers, which the caller must write. */
  takeRecord(): MetaEntry {
    this.#persistedAt = this.#clock.now();
    this.#isDirty = false;
    return encodeSeenBatches(this.#seen);
  }
}
