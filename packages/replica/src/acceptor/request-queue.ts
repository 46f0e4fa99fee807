import type { Ballot } from "@quorate/synod";
import type { ResponseBody, ConditionalAcceptBody, ControlBody, FencedBody, FrameHeader } from "../api/frame.ts";
import type { PendingBatch } from "./pending-batch.ts";
import type { Vote } from "./vote.ts";

/**
 * A request from a peer. It is processed in queue order, and the response is sent once its writes and those of all
 * earlier requests are durable.
 */
export interface QueuedPeerRequest {
  readonly kind: "asked";
  readonly header: FrameHeader;
  readonly body: FencedBody | ControlBody;
  readonly from: string;
  /** The requests of a frame share one function, which tells them apart by `attempt`. */
  readonly respond: (body: ResponseBody, attempt: number) => void;
  readonly attempt: number;
  /** The ticket that had priority over the request when it arrived (R39). */
  readonly blocker?: Ballot | undefined;
  /** Present if `body` is an accept that the store may handle only if it meets these conditions (R50). */
  readonly conditions?: ConditionalAcceptBody["conditions"] | undefined;
  /** The approximate memory that the request occupies while it is queued, in bytes. */
  readonly bytes: number;
}

/** A request from this process. Its result is delivered once its batch is durable. */
export interface QueuedLocalRequest {
  readonly kind: "local";
  /** The keys of the registers that must be loaded before the request runs. */
  readonly keys: readonly string[];
  readonly step: (pending: PendingBatch) => void;
  readonly bytes: number;
  /** Called if the acceptor stops before the request's batch is durable. */
  readonly abandon: () => void;
  /** Whether the request only stores values copied from other members, in which case its registers are not cached. */
  readonly bypassesCache: boolean;
}

export type QueueEntry = QueuedPeerRequest | QueuedLocalRequest;

/** The maximum number of requests in a batch. The rest wait for the next one. */
const batchEntriesMax = 4096;

/**
 * The maximum number of requests queued for a slow disk. Further requests are dropped, like frames on a lossy network.
 */
const entriesMax = 16 * batchEntriesMax;
const defaultBytesMax = 64 * 1024 * 1024;

/**
 * The maximum size of a batch, as a fraction of the queue's byte limit. The store holds several copies of a batch while
 * writing it.
 */
const batchShare = 1 / 8;

/** The FIFO queue of requests that wait for the next batch. */
export class RequestQueue {
  readonly #bytesMax: number;
  #entries: QueueEntry[] = [];
  #bytes = 0;

  constructor(bytesMax: number = defaultBytesMax) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  get batchBytesMax(): number {
    return this.#bytesMax * batchShare;
  }

  /** Whether the queue has capacity for a request of this size. */
  hasCapacity(bytes: number): boolean {
    return this.#entries.length < entriesMax && this.#bytes + bytes <= this.#bytesMax;
  }

  add(entry: QueueEntry): void {
    this.#entries.push(entry);
    this.#bytes += entry.bytes;
  }

  /** Removes and returns as many entries as fit into one batch. */
  takeBatch(): readonly QueueEntry[] {
    const bytesMax = this.batchBytesMax;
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

  /** Returns the end of the last batch to the front of the queue. */
  putBack(entries: readonly QueueEntry[]): void {
    this.#entries = entries.concat(this.#entries);
    for (const { bytes } of entries) this.#bytes += bytes;
  }

  takeAll(): readonly QueueEntry[] {
    const taken = this.#entries;
    this.#entries = [];
    this.#bytes = 0;
    return taken;
  }
}

/** Responds to the peer requests of a batch. Local requests deliver their results themselves. */
export function respondToBatch(batch: readonly QueueEntry[], votes: readonly (Vote | void)[]): void {
  let index = 0;
  for (const entry of batch) {
    const result = votes[index++];
    if (entry.kind === "local" || result === undefined) continue;
    if (typeof result === "function") result((body) => entry.respond(body, entry.attempt));
    else entry.respond(result, entry.attempt);
  }
}
