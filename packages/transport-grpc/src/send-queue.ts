/** The writable side of a gRPC stream. `done` is called when the bytes have been passed to the socket. */
export interface FrameSink {
  write(frame: Buffer, done: () => void): unknown;
}

// The maximum bytes passed to gRPC at a time, enough to keep a connection busy. Such frames can no longer be dropped in
// favor of newer ones.
const inFlightBytesMax = 256 * 1024;

// The memory overhead of a queued frame.
const overheadBytes = 128;

// The limit on unanswered frames that are resent when another stream takes over.
const unansweredBytesMax = 1024 * 1024;

/** The approximate time after which a frame's sender stops waiting for the response. */
const staleMs = 1_000;

interface Entry {
  readonly frame: Buffer;
  readonly atMs: number;
}

/** The queues of one transport that have waiting frames. */
export interface QueueGroup {
  readonly bytesMax: number;
  readonly queues: Set<SendQueue>;
}

export interface SendQueueOptions {
  readonly group?: QueueGroup;
  /** The maximum bytes queued, including those passed to gRPC. */
  readonly bytesMax: number;
  readonly clock: { now(): number };
  readonly onDropped: (frames: number) => void;
  /** Whether frames that got no response on one stream are resent on the next one. */
  readonly resendsUnanswered: boolean;
}

/**
 * A bounded FIFO queue of frames for one peer. On overflow the oldest frames are dropped, because the senders of the
 * newest are still waiting for a response.
 */
export class SendQueue {
  readonly #options: SendQueueOptions;
  #waiting: Entry[] = [];
  #waitingBytes = 0;
  #inFlightBytes = 0;
  #unanswered: Entry[] = [];
  #unansweredBytes = 0;
  #sink: FrameSink | undefined;

  constructor(options: SendQueueOptions) {
    this.#options = options;
  }

  push(frame: Buffer): void {
    const { bytesMax, clock, onDropped, group } = this.#options;
    this.#waiting.push({ frame, atMs: clock.now() });
    this.#waitingBytes += memorySizeOf(frame);
    let dropped = 0;
    while (this.#waitingBytes + this.#inFlightBytes > bytesMax && this.#shift() !== undefined) dropped++;
    if (dropped > 0) onDropped(dropped);
    this.#flush();
    if (group !== undefined && !this.isEmpty) this.#trimGroup(group);
  }

  /** Attaches a newly opened stream. Frames that the previous stream left unanswered are sent first. */
  attach(sink: FrameSink): void {
    this.detach();
    this.#sink = sink;
    this.#flush();
  }

  /** Passes no more frames to the stream. They wait for the next one. */
  pause(): void {
    this.#sink = undefined;
  }

  /** Detaches the stream, and moves the frames that it has not taken to another queue. */
  moveTo(other: SendQueue): void {
    this.detach();
    for (const { frame } of this.#waiting.splice(0)) other.push(frame);
    this.#waitingBytes = 0;
  }

  /** Detaches the stream and requeues its unanswered frames. */
  detach(): void {
    this.#sink = undefined;
    this.#inFlightBytes = 0;
    this.#waiting = [...this.#unanswered, ...this.#waiting];
    this.#waitingBytes += this.#unansweredBytes;
    this.clearUnanswered();
  }

  /** Called when the peer responds: the stream works, so sent frames need not be kept. */
  clearUnanswered(): void {
    if (this.#unanswered.length === 0) return;
    this.#unanswered = [];
    this.#unansweredBytes = 0;
  }

  /** Drops frames whose senders have timed out. */
  dropExpired(): void {
    const freshMs = this.#options.clock.now() - staleMs;
    const fresh = this.#waiting.findIndex(({ atMs }) => atMs > freshMs);
    const stale = this.#waiting.splice(0, fresh < 0 ? this.#waiting.length : fresh);
    for (const { frame } of stale) this.#waitingBytes -= memorySizeOf(frame);
    if (stale.length > 0) this.#options.onDropped(stale.length);
  }

  /** Detaches the stream and discards all queued frames. */
  reset(): void {
    this.detach();
    const dropped = this.#waiting.length;
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (dropped > 0) this.#options.onDropped(dropped);
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  #trimGroup({ bytesMax, queues }: QueueGroup): void {
    queues.add(this);
    for (;;) {
      let [total, longest]: [number, SendQueue] = [0, this];
      for (const queue of queues) {
        if (queue.isEmpty) queues.delete(queue);
        total += queue.#waitingBytes;
        if (queue.#waitingBytes > longest.#waitingBytes) longest = queue;
      }
      // A value that goes to many peers must reach each of them.
      if (total <= bytesMax || longest.#waiting.length <= 1) return;
      longest.#shift();
      longest.#options.onDropped(1);
    }
  }

  #flush(): void {
    const sink = this.#sink;
    if (sink === undefined) return;
    while (this.#inFlightBytes < inFlightBytesMax) {
      const entry = this.#shift();
      if (entry === undefined) return;
      const weight = memorySizeOf(entry.frame);
      this.#inFlightBytes += weight;
      if (this.#options.resendsUnanswered) this.#trackUnanswered(entry, weight);
      sink.write(entry.frame, () => {
        // Ignore a late callback from a previous stream.
        if (this.#sink !== sink) return;
        this.#inFlightBytes -= weight;
        this.#flush();
      });
    }
  }

  #trackUnanswered(entry: Entry, weight: number): void {
    // A large frame is slow to transfer anyway, and resending it would double the delay.
    if (weight > unansweredBytesMax / 4) return;
    if (this.#unansweredBytes + weight > unansweredBytesMax) this.clearUnanswered();
    this.#unanswered.push(entry);
    this.#unansweredBytes += weight;
  }

  #shift(): Entry | undefined {
    const entry = this.#waiting.shift();
    if (entry !== undefined) this.#waitingBytes -= memorySizeOf(entry.frame);
    return entry;
  }
}

function memorySizeOf(frame: Buffer): number {
  return frame.length + overheadBytes;
}
