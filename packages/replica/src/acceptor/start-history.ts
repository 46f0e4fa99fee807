import { type ProposerId, assert } from "@quorate/synod";
import type { MetaEntry } from "../encoding/durable-state.ts";
import type { MetaName, StoreHead } from "../api/ports.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/**
 * One start of a process on this store: the process id or its prefix, and the number of the last batch found on disk.
 */
interface Start {
  readonly name: string;
  readonly at: number;
}

/** The process starts since all other members last confirmed that this store lost no batches, oldest first. */
type Starts = readonly [Start, ...Start[]];

const startsRecordName: MetaName = "opening";

/**
 * Ends the record of a process that maintains the stored index (R46). Every process rewrites the record in its first
 * batch, so a record without this whitespace shows that the index may have missed writes.
 */
const indexMarker = "\n";

/** Whether the last process that wrote to the store maintained its index. */
export function wasLastOpenedWithIndex({ meta }: Pick<StoreHead, "meta">): boolean {
  const bytes = meta.get(startsRecordName);
  return bytes !== undefined && decodeText(bytes).endsWith(indexMarker);
}

/** The number of process starts that are recorded separately. All later starts share the last entry. */
export const startsMax = 8;

/**
 * The length of the id prefix common to the processes that share the last entry of the history: 32 of their 96 random
 * bits.
 */
const sharedPrefixLength = 8;

/**
 * Whether two processes of a store may share one entry of its start history. If so, only the higher of their reported
 * batch numbers needs to be kept.
 */
export function mayShareEntry(first: ProposerId, other: ProposerId): boolean {
  return first.slice(0, sharedPrefixLength) === other.slice(0, sharedPrefixLength);
}

/**
 * Records the process id and last batch of each start since all other members last confirmed this store's state (R19).
 * If the disk loses batches, and the next process writes new ones before a peer reports the loss, a later process can
 * still detect it.
 *
 * The record is durable before its process sends anything. So an unlisted process that reported batches either ran
 * before the first recorded start, or had its record lost with the end of the log.
 *
 * A store may restart any number of times while a member is down. The oldest starts are kept. Once all slots are used,
 * new processes share an id prefix, so that none is mistaken for an earlier one.
 */
export class StartHistory {
  /** The id of this process, fresh at every start (R1). */
  readonly process: ProposerId;
  readonly #at: number;
  readonly #starts: Starts;
  readonly #marker: string;
  #isDue = false;

  /** Adds this start to the stored history. `fresh` is a new random id. */
  constructor({ sequence, meta }: Pick<StoreHead, "sequence" | "meta">, fresh: string, maintainsIndex = false) {
    this.#marker = maintainsIndex ? indexMarker : "";
    const bytes = meta.get(startsRecordName);
    const before = bytes === undefined ? [] : (JSON.parse(decodeText(bytes)) as readonly Start[]);
    const [oldest, ...later] = before;
    const shared = before[startsMax - 1];
    this.process = (shared === undefined ? fresh : `${shared.name}${fresh.slice(sharedPrefixLength)}`) as ProposerId;
    this.#at = sequence;
    const name = before.length + 1 < startsMax ? fresh : fresh.slice(0, sharedPrefixLength);
    const start: Start = { name, at: sequence };
    this.#starts = oldest === undefined ? [start] : [oldest, ...later, ...(shared === undefined ? [start] : [])];
    assert(this.#starts.length <= startsMax, `at most ${startsMax} process starts may be recorded`);
  }

  /** The record that must be durable before this process sends anything. */
  get meta(): MetaEntry {
    return [startsRecordName, encodeText(JSON.stringify(this.#starts) + this.#marker)];
  }

  /** Returns the highest batch that `process` can have reported, unless batches have been lost since. */
  batchLimitOf(process: ProposerId): number {
    if (process === this.process) return Number.POSITIVE_INFINITY;
    const index = this.#starts.findIndex(({ name }) => process.startsWith(name));
    if (index < 0) return this.#starts[0].at;
    // Processes that share the last entry are indistinguishable, so use the start of this process, the latest of them.
    return this.#starts[index + 1]?.at ?? this.#at;
  }

  /**
   * Marks the start history as obsolete. Called once all other members have responded and none has seen a batch that
   * this store lacks.
   */
  markConfirmed(): void {
    this.#isDue = true;
  }

  /** Returns the deletion of the obsolete history, to be added to the next batch, or undefined if none is due. */
  takeDueDeletion(): readonly [MetaName, Uint8Array | undefined] | undefined {
    if (!this.#isDue) return undefined;
    this.#isDue = false;
    return [startsRecordName, this.#marker === "" ? undefined : encodeText(`[]${this.#marker}`)];
  }
}
