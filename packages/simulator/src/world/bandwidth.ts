import type { Frame } from "@quorate/replica";

/** The bytes that may wait for one link, as in a server with little memory. */
const queueBytesMax = 8 * 1024 * 1024;

/** Limits the rate of each direction of each link. Frames wait for their turn in a bounded queue. */
export class Bandwidth {
  /** The bytes that all links have admitted. */
  sentBytes = 0;
  readonly #bytesPerMs: number;
  readonly #freeAtMs = new Map<string, number>();

  constructor(bytesPerMs: number) {
    this.#bytesPerMs = bytesPerMs;
  }

  /** Queues a frame, and returns the time until its last byte is sent. Returns undefined if the queue is full. */
  admit(direction: string, { messages }: Frame, nowMs: number): number | undefined {
    const bytes = sizeOf(messages);
    const waitMs = Math.max(0, (this.#freeAtMs.get(direction) ?? 0) - nowMs);
    if (waitMs * this.#bytesPerMs + bytes > queueBytesMax) return undefined;
    const tookMs = waitMs + bytes / this.#bytesPerMs;
    this.#freeAtMs.set(direction, nowMs + tookMs);
    this.sentBytes += bytes;
    return Math.floor(tookMs);
  }
}

/** Estimates the encoded size of a part of a message. */
function sizeOf(part: unknown): number {
  if (typeof part === "string" || part instanceof Uint8Array) return part.length;
  if (typeof part !== "object" || part === null) return 2;
  return "proposer" in part ? 8 : Object.values(part).reduce<number>((sum, inner) => sum + sizeOf(inner), 0);
}
