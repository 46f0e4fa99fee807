import { type Configuration, memberWith } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { type MetaEntry, seenMeta } from "../content/durable-state.ts";
import type { Sighting } from "../api/frame.ts";
import { mayShareStart, startsMax } from "./start-history.ts";
import type { Clock } from "../api/ports.ts";

/** How often, at most, the numbers are written along with a batch. */
const persistMs = 1000;

/**
 * Sightings kept of one store: one for every opening that it tells apart, and one for a process that it does not know,
 * because the batches which that one told of were lost. The highest are kept: processes whose batches are all still
 * there told of lower numbers.
 */
const sightingsMax = startsMax + 1;

/**
 * The highest durable batch seen of every other store of the configuration in force, by the process that told it
 * (R19). Durable from time to time: it is a second witness, not a vote.
 */
export class SeenBatches {
  readonly #seen: Map<StoreId, readonly Sighting[]>;
  readonly #clock: Clock;
  #persistedAt: number;

  constructor(seen: ReadonlyMap<StoreId, readonly Sighting[]>, clock: Clock) {
    this.#seen = new Map(seen);
    this.#clock = clock;
    this.#persistedAt = clock.now();
  }

  of(store: StoreId): readonly Sighting[] {
    return this.#seen.get(store) ?? [];
  }

  /** Remembers a store's durable batch; only members vote, so only theirs are worth a place. */
  note(store: StoreId, sighting: Sighting, configuration: Configuration | undefined): void {
    const known = this.of(store);
    const { process, durable } = sighting;
    const isSame = (each: Sighting) => mayShareStart(each.process, process);
    if (known.some((each) => isSame(each) && each.durable >= durable)) return;
    if (configuration === undefined || memberWith(configuration, store) === undefined) return;
    const others = known.filter((each) => !isSame(each));
    // The usual case: only one process of this store was ever seen, and it tells of one more batch.
    const highest =
      others.length === 0
        ? [sighting]
        : [sighting, ...others].toSorted((a, b) => b.durable - a.durable).slice(0, sightingsMax);
    this.#seen.set(store, highest);
  }

  /** Forgets the stores that a new configuration leaves out. */
  keepMembers(configuration: Configuration): void {
    for (const store of this.#seen.keys()) {
      if (memberWith(configuration, store) === undefined) this.#seen.delete(store);
    }
  }

  /** The record to write along, if it is time for it. */
  takeDue(): MetaEntry | undefined {
    const now = this.#clock.now();
    if (now - this.#persistedAt < persistMs) return undefined;
    this.#persistedAt = now;
    return seenMeta(this.#seen);
  }
}
