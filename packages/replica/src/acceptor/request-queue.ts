import type { Register } from "@quorate/synod";
import type { AnswerBody, ControlBody, FencedBody, FrameHeader } from "../api/frame.ts";
import { configurationKey } from "../content/keys.ts";
import type { AcceptorStore } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";
import type { Transaction } from "./transaction.ts";
import { type Vote, keysOf } from "./vote.ts";

/**
 * A request from a peer. It is processed in queue order, and the response is sent once every step up to it is durable.
 */
export interface Asked {
  readonly kind: "asked";
  readonly header: FrameHeader;
  readonly body: FencedBody | ControlBody;
  readonly from: string;
  readonly answer: (body: AnswerBody) => void;
  /** The approximate memory that the request occupies while it is queued, in bytes. */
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
  /** Whether the step only stores copies, in which case its registers are not cached. */
  readonly isPassing: boolean;
}

export type Entry = Asked | Local;

/** The maximum number of requests in a batch. The rest wait for the next one. */
const batchEntriesMax = 4096;

/**
 * The maximum number of requests queued for a slow disk. Further requests are dropped, like frames on a lossy network.
 */
const entriesMax = 16 * batchEntriesMax;
const usualBytesMax = 64 * 1024 * 1024;

/**
 * The maximum size of a batch, as a fraction of the queue's byte limit. The store holds several copies of a batch while
 * writing it.
 */
const batchShare = 1 / 8;

/** The FIFO queue of requests that wait for the next batch. */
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

  /** Whether the queue has capacity for a request of this size. */
  hasRoom(bytes: number): boolean {
    return this.#entries.length < entriesMax && this.#bytes + bytes <= this.#bytesMax;
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.bytes;
  }

  /** Removes and returns as many entries as fit into one batch. */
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
 * The registers read for a batch. Those in `uncached` only receive copies, and caching them would evict registers that
 * are in use.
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
  // Adoption writes the configuration register, although the request does not contain its key.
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
