/** The capacity of the path between two nodes, in each direction. */
export interface Bandwidth {
  readonly bytesPerSecond: number;
  /** The one-way delay. */
  readonly delayMs: number;
}

/** How much each connection may queue, like the buffer of a router. The rest waits at the sender. */
const queueMs = 100;

/** One direction of the path between two nodes. All their connections share its rate and its queue. */
export class Wire {
  sentBytes = 0;
  readonly bandwidth: Bandwidth;
  #freeAt = 0;

  constructor(bandwidth: Bandwidth) {
    this.bandwidth = bandwidth;
  }

  /** The bytes that one connection may have queued or in flight. */
  get windowBytes(): number {
    return (this.bandwidth.bytesPerSecond * (this.bandwidth.delayMs + queueMs)) / 1_000;
  }

  /** Queues bytes, and returns the time until they arrive. */
  send(bytes: number): number {
    const now = performance.now();
    this.sentBytes += bytes;
    this.#freeAt = Math.max(this.#freeAt, now) + (1_000 * bytes) / this.bandwidth.bytesPerSecond;
    return this.#freeAt - now + this.bandwidth.delayMs;
  }
}
