import { Semaphore } from "@quorate/primitives";
import type { Ballot, StoreId } from "@quorate/synod";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import { Settler, type SettlerOptions } from "../ranges/settler.ts";
import { RangeIndex, coveringRangeOf } from "../watch/range-index.ts";
import type { SharedStreams, StreamsShare } from "../watch/shared-streams.ts";
import { ComparedRange, type ComparedRangeOptions, type Selection } from "./compared-range.ts";
import { tooManyListsError } from "./errors.ts";
import { MemoryShare } from "./memory.ts";

export type ComparisonsOptions = Omit<ComparedRangeOptions, "streams" | "memory" | "inTurn" | "settler"> &
  SettlerOptions & { readonly sharedStreams: Pick<SharedStreams, "join"> };

/** The heap of a comparison without unsettled keys. */
const comparisonBytes = 6_000;

const concurrentScansMax = 4;

/** The running comparisons. Lists of the same keys share one (L4), and all share the subscription of the watches. */
export class Comparisons {
  readonly #options: ComparedRangeOptions;
  readonly #streams: StreamsShare;
  readonly #running = new Map<string, ComparedRange>();
  readonly #index = new RangeIndex<ComparedRange>();

  constructor(options: ComparisonsOptions) {
    this.#streams = options.sharedStreams.join({
      onAcceptReported: (store, key, ballot) => {
        if (store !== options.self) this.onAccepted(store, key, ballot);
      },
      onReportedUpTo: (store, batch) => {
        for (const range of this.#running.values()) range.onReportedUpTo(store, batch);
      },
      onChange: () => {
        for (const range of this.#running.values()) range.wake();
      },
    });
    const scans = new Semaphore(unsizedReadsMax(options.limits, concurrentScansMax));
    const memory = new MemoryShare(options.limits, "comparisons");
    const settler = new Settler(options, "client");
    this.#options = { ...options, streams: this.#streams, memory, settler, inTurn: (scan) => scans.run(scan) };
  }

  find(selection: Selection): ComparedRange | undefined {
    return this.#running.size === 0 ? undefined : this.#running.get(nameOf(selection));
  }

  /** Returns the comparison of a selection. A new one ends unless a list waits for it in the same tick. */
  join(selection: Selection): ComparedRange {
    const name = nameOf(selection);
    return this.#running.get(name) ?? this.#start(name, selection);
  }

  /** A store has durably accepted a ballot. The local store also supplies the value. */
  onAccepted(store: StoreId, key: string, ballot: Ballot, value?: Uint8Array): void {
    if (this.#running.size === 0) return;
    for (const range of this.#index.valuesFor(key)) range.onAccepted(store, key, ballot, value);
  }

  /** Ends all comparisons, and the waits of their lists. */
  stopAll(): void {
    for (const range of this.#running.values()) range.stop();
  }

  #start(name: string, selection: Selection): ComparedRange {
    const { memory, onFatal } = this.#options;
    const { cover } = selection.keys;
    const bytes = this.#bytesOf(name, selection);
    // The other half is for the unsettled keys.
    const isFull = (): boolean => memory.free - bytes < memory.bytesMax / 2;
    for (const other of this.#running.values()) {
      if (!isFull()) break;
      if (other.isLingering) this.#remove(other);
    }
    if (isFull()) throw tooManyListsError();
    const range = new ComparedRange(this.#options, selection);
    memory.bytes += bytes;
    this.#running.set(name, range);
    this.#index.add(cover, range);
    this.#streams.subscribe(this.#covers().reduce(coveringRangeOf));
    Promise.resolve()
      .then(() => range.run(() => this.#remove(range)))
      .catch(onFatal);
    return range;
  }

  #remove(range: ComparedRange): void {
    const { selection } = range;
    const name = nameOf(selection);
    if (this.#running.get(name) !== range) return;
    range.stop();
    this.#options.memory.bytes -= this.#bytesOf(name, selection);
    this.#running.delete(name);
    this.#index.remove(selection.keys.cover, range);
    this.#streams.narrow(this.#running.size === 0 ? undefined : this.#covers().reduce(coveringRangeOf));
  }

  #bytesOf(name: string, { keys }: Selection): number {
    return this.#options.memory.chargeFor(comparisonBytes + 2 * name.length + keys.bytes);
  }

  #covers() {
    return this.#running.values().map(({ selection }) => selection.keys.cover);
  }
}

function nameOf({ keys, wanted, reverse }: Selection): string {
  return JSON.stringify([keys.parts, wanted, reverse && wanted < Infinity]);
}
