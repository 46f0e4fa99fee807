import { type ProposerId, assert } from "@quorate/synod";
import type { MetaEntry } from "../content/durable-state.ts";
import type { MetaName, StoreHead } from "../api/ports.ts";
import { decodeText, encodeText } from "../content/text.ts";

/** One opening of the store: the id of its process, or how it begins, and the number of the last batch found. */
interface Start {
  readonly name: string;
  readonly at: number;
}

/** The openings since every other member was last heard, oldest first. */
type Starts = readonly [Start, ...Start[]];

const openingName: MetaName = "opening";

/** How many openings are told apart; all later ones share the last place. */
export const startsMax = 8;

/** The length of the prefix that ids of processes in the shared place have in common: 32 of their 96 random bits. */
const sharedLength = 8;

/**
 * Whether two processes of a store may be in the same place. Then only the higher batch that they told of is worth
 * keeping.
 */
export function mayShareStart(one: ProposerId, other: ProposerId): boolean {
  return one.slice(0, sharedLength) === other.slice(0, sharedLength);
}

/**
 * Records at which batch, and by which process, the store was opened since every other member was last heard (R19). The
 * record outlives a process: if the disk lost batches, and the next process writes new ones before any peer reports the
 * loss, the process after it can still tell. It is durable before its process sends anything. So a process that is not
 * in it, and yet told of batches, ran before the first opening recorded, or its record was lost with the tail.
 *
 * The store may be opened any number of times while a member is away. The oldest openings are kept. Once all places are
 * taken, further processes begin their ids with a common prefix, so that none is taken for an earlier one.
 */
export class StartHistory {
  /** The id of this process, fresh at every start (R1). */
  readonly process: ProposerId;
  readonly #at: number;
  readonly #starts: Starts;
  #isDue = false;

  /** `fresh` is a new random id. */
  constructor({ sequence, meta }: Pick<StoreHead, "sequence" | "meta">, fresh: string) {
    const bytes = meta.get(openingName);
    const before = bytes === undefined ? [] : (JSON.parse(decodeText(bytes)) as readonly Start[]);
    const [oldest, ...later] = before;
    const shared = before[startsMax - 1];
    this.process = (shared === undefined ? fresh : `${shared.name}${fresh.slice(sharedLength)}`) as ProposerId;
    this.#at = sequence;
    const name = before.length + 1 < startsMax ? fresh : fresh.slice(0, sharedLength);
    const start: Start = { name, at: sequence };
    this.#starts = oldest === undefined ? [start] : [oldest, ...later, ...(shared === undefined ? [start] : [])];
    assert(this.#starts.length <= startsMax, `at most ${startsMax} process starts may be recorded`);
  }

  /** The record to write before this process tells anybody anything. */
  get meta(): MetaEntry {
    return [openingName, encodeText(JSON.stringify(this.#starts))];
  }

  /** The highest batch of this store that `process` can have told of, unless batches were lost since. */
  limitOf(process: ProposerId): number {
    if (process === this.process) return Number.POSITIVE_INFINITY;
    const index = this.#starts.findIndex(({ name }) => process.startsWith(name));
    if (index < 0) return this.#starts[0].at;
    // Processes in the last place are not told apart: the limit is where this process, the latest of them, began.
    return this.#starts[index + 1]?.at ?? this.#at;
  }

  /**
   * Every other member was heard, and none had seen a batch that is missing here: the record is not needed any more.
   */
  heard(): void {
    this.#isDue = true;
  }

  /** The removal of the record, to be written along with the next batch. */
  takeDue(): readonly [MetaName, undefined] | undefined {
    if (!this.#isDue) return undefined;
    this.#isDue = false;
    return [openingName, undefined];
  }
}
