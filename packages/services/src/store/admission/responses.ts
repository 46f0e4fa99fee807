import { type Wait, slowLinkMs } from "@quorate/primitives";
import type { BaseContext } from "../base/context.ts";
import { smallBytes } from "./cost.ts";
import type { LaneUsage } from "./lane.ts";

/** A transport writes a larger response in slices of this size, and reports each as progress. */
export const sliceBytes: number = 128 * 1024;

/** TCP and HTTP/2 free their buffers in steps of up to this size, between which a slow link shows no progress. */
const stepBytesMax = 1536 * 1024;

/** How long a stream whose message was sent has to ask for its next one, before a waiting stream gets the memory. */
const graceMs = 50;

/** The responses of one call that its client has not read. */
export interface Unsent {
  readonly bytes: number;
  /** Counts a response until it is removed, or the call is closed. The returned function removes it. */
  add(bytes: number): () => void;
  remove(bytes: number): void;
  /** Records that the transport has taken this much of these responses, or of what they wait behind. */
  progress(bytes: number): void;
  close(): void;
}

/** The memory for the next message of a stream, from before it is built until it counts as unsent. */
export interface Reservation {
  /**
   * Replaces the reserved size. Returns undefined if the caller may proceed, and otherwise a promise, after which it
   * must ask again. A small size never waits, so 0 releases the memory and ends a wait. Nor does a caller with
   * priority, which is for one that can free other memory only by proceeding.
   */
  readonly resize: (bytes: number, hasPriority?: boolean) => Promise<void> | undefined;
}

type Node = Pick<BaseContext, "clock" | "deadlines" | "requestTimeoutMs">;

/**
 * Bounds the memory of unsent responses (R85). While the limit is exceeded, large messages are not built, and a call
 * that makes no progress is ended.
 */
export class Responses {
  readonly #node: Node;
  readonly #name: string;
  readonly #bytesMax: number;
  readonly #onRoom: () => void;
  /** Each function grants a reservation. */
  readonly #waiting = new Set<() => void>();
  #bytes = 0;
  #waitedMs = 0;
  #aborted = 0;
  #abortedAtMs = Number.NEGATIVE_INFINITY;
  #isWaking = false;

  constructor(node: Node, name: string, bytesMax: number, onRoom: () => void = () => {}) {
    this.#node = node;
    this.#name = name;
    this.#bytesMax = bytesMax;
    this.#onRoom = onRoom;
  }

  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax;
  }

  get usage(): LaneUsage {
    const counts = { waiting: this.#waiting.size, waitedMs: this.#waitedMs, refused: this.#aborted };
    return { name: this.#name, bytes: this.#bytes, bytesMax: this.#bytesMax, ...counts, isShedding: false };
  }

  /** Returns an empty reservation. */
  reserve(): Reservation {
    let reserved = 0;
    let cancel: (() => void) | undefined;
    const take = (bytes: number): undefined => {
      this.#count(bytes - reserved);
      reserved = bytes;
    };
    const resize = (bytes: number, hasPriority = false): Promise<void> | undefined => {
      cancel?.();
      if (bytes <= smallBytes) return take(0);
      if (hasPriority || reserved > 0 || !(this.#prefersNewest ? this.isFull : this.#isContended)) return take(bytes);
      const { promise, resolve } = Promise.withResolvers<void>();
      const sinceMs = this.#node.clock.now();
      const endWait = (): void => {
        cancel = undefined;
        this.#waiting.delete(grant);
        this.#waitedMs += this.#node.clock.now() - sinceMs;
        resolve();
      };
      const grant = (): void => {
        take(bytes);
        endWait();
      };
      cancel = endWait;
      this.#waiting.add(grant);
      return promise;
    };
    return { resize };
  }

  /** Starts to count the responses of a call. `abort` must end the call and discard them. */
  open(abort: () => void): Unsent {
    const { clock, deadlines, requestTimeoutMs } = this.#node;
    let stall: Wait | undefined;
    let isClosed = false;
    /** When a slow link has carried what the transport has taken. */
    let carriedAtMs = 0;
    const watch = (fromMs = clock.now()): void => {
      stall = deadlines.add(fromMs + requestTimeoutMs, onStall, undefined);
    };
    const onStall = (): void => {
      if (clock.now() < carriedAtMs + requestTimeoutMs) return watch(carriedAtMs);
      if (!this.#isContended) return watch();
      this.#aborted++;
      this.#abortedAtMs = clock.now();
      unsent.close();
      abort();
    };
    const count = (bytes: number): void => {
      if (isClosed || bytes === 0) return;
      if (unsent.bytes === 0) watch();
      unsent.bytes += bytes;
      if (unsent.bytes === 0) stall?.cancel();
      this.#count(bytes);
    };
    const unsent = {
      bytes: 0,
      add(bytes: number) {
        count(bytes);
        return () => unsent.remove(bytes);
      },
      remove(bytes: number) {
        unsent.progress(Math.min(bytes, sliceBytes));
        count(-bytes);
      },
      progress(bytes: number) {
        const now = clock.now();
        carriedAtMs = Math.min(Math.max(carriedAtMs, now) + slowLinkMs(bytes), now + slowLinkMs(stepBytesMax));
      },
      close() {
        count(-unsent.bytes);
        isClosed = true;
      },
    };
    return unsent;
  }

  get #isContended(): boolean {
    return this.isFull || this.#waiting.size > 0;
  }

  /**
   * Whether clients have recently stopped reading. More of those may be waiting, and each would keep its memory until it
   * is ended. The newest is then more likely to read, and keeps its turn for as long as it does.
   */
  get #prefersNewest(): boolean {
    const { clock, requestTimeoutMs } = this.#node;
    return clock.now() < this.#abortedAtMs + 2 * requestTimeoutMs + slowLinkMs(stepBytesMax);
  }

  #count(bytes: number): void {
    const wasFull = this.isFull;
    this.#bytes += bytes;
    if (!wasFull || this.isFull) return;
    this.#onRoom();
    if (this.#isWaking || this.#waiting.size === 0) return;
    this.#isWaking = true;
    if (this.#prefersNewest) this.#node.clock.after(graceMs, () => this.#grant());
    else this.#node.clock.defer(() => this.#grant());
  }

  #grant(): void {
    this.#isWaking = false;
    for (const grant of this.#prefersNewest ? [...this.#waiting].toReversed() : this.#waiting) {
      if (this.isFull) return;
      grant();
    }
  }
}
