import type { Register } from "@quorate/synod";
import type { AnswerBody, ControlBody, FencedBody, FrameHeader } from "../api/frame.ts";
import { configurationKey } from "../content/keys.ts";
import type { AcceptorStore } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";
import type { Transaction } from "./transaction.ts";
import { type Vote, keysOf } from "./vote.ts";

/** A question from a peer: stepped in its turn, and answered once every step up to it is durable. */
export interface Asked {
  readonly kind: "asked";
  readonly header: FrameHeader;
  readonly body: FencedBody | ControlBody;
  readonly from: string;
  readonly answer: (body: AnswerBody) => void;
  /** The bytes it holds in memory while it waits, about. */
  readonly bytes: number;
}

/** A request from this process. Its transaction delivers the result once that is durable. */
export interface Local {
  readonly kind: "local";
  /** The registers that the step needs in memory. */
  readonly keys: readonly string[];
  readonly step: (transaction: Transaction) => void;
  readonly bytes: number;
  /** Called if the host stops before the step is durable. */
  readonly abandon: () => void;
  /** Whether the step only copies into its registers: then they do not stay in memory. */
  readonly isPassing: boolean;
}

export type Entry = Asked | Local;

/** The maximum number of requests in a batch. The rest wait for the next one. */
const batchEntriesMax = 4096;

/** Questions that wait while the disk is slow; more are lost, like frames on a bad network. */
const entriesMax = 16 * batchEntriesMax;
const usualBytesMax = 64 * 1024 * 1024;

/**
 * The largest batch, as a share of the bytes that may wait: the store holds several copies of a batch while it is
 * written.
 */
const batchShare = 1 / 8;

/** The entries that wait for the next batch, in order. */
export class Waiting {
  readonly #bytesMax: number;
  #entries: Entry[] = [];
  #bytes = 0;

  constructor(bytesMax: number = usualBytesMax) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** Whether a question of this size may wait too. */
  hasRoom(bytes: number): boolean {
    return this.#entries.length < entriesMax && this.#bytes + bytes <= this.#bytesMax;
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.bytes;
  }

  /** Takes as much as fits into one batch. */
  takeBatch(): readonly Entry[] {
    const bytesMax = this.#bytesMax * batchShare;
    if (this.#entries.length <= batchEntriesMax && this.#bytes <= bytesMax) return this.takeAll();
    let [count, bytes] = [0, 0];
    for (const entry of this.#entries) {
      if (count === batchEntriesMax || (count > 0 && bytes + entry.bytes > bytesMax)) break;
      bytes += entry.bytes;
      count++;
    }
    this.#bytes -= bytes;
    return this.#entries.splice(0, count);
  }

  takeAll(): readonly Entry[] {
    const taken = this.#entries;
    this.#entries = [];
    this.#bytes = 0;
    return taken;
  }
}

/**
 * Registers read for a batch. Those in `passing` are only copied into, and would drive registers in use out of the
 * cache.
 */
export interface Loaded {
  readonly loaded: ReadonlyMap<string, Register | undefined>;
  readonly passing: ReadonlySet<string>;
}

/** Loads the uncached registers that a batch needs, in one read. */
export async function load(store: AcceptorStore, cache: RegisterCache, entries: readonly Entry[]): Promise<Loaded> {
  const keys = new Set<string>();
  const passing = new Set<string>();
  for (const entry of entries) {
    const isPassing = entry.kind === "asked" ? entry.body.kind === "fill" : entry.isPassing;
    for (const key of entry.kind === "asked" ? keysOf(entry.body) : entry.keys)
      if (!cache.has(key)) (isPassing ? passing : keys).add(key);
  }
  // Adoption writes the configuration register, but no question names its key.
  if (!cache.has(configurationKey)) keys.add(configurationKey);
  for (const key of keys) passing.delete(key);
  const wanted = passing.size === 0 ? [...keys] : [...keys, ...passing];
  if (wanted.length === 0) return { loaded: new Map(), passing };
  const registers = await store.get(wanted);
  return { loaded: new Map(wanted.map((key, index) => [key, registers[index]])), passing };
}

/** Responds to the requests of a batch. Local entries already got their results from their transaction. */
export function answerAll(batch: readonly Entry[], votes: readonly (Vote | void)[]): void {
  let index = 0;
  for (const entry of batch) {
    const result = votes[index++];
    if (entry.kind === "local" || result === undefined) continue;
    if (typeof result === "function") result(entry.answer);
    else entry.answer(result);
  }
}
