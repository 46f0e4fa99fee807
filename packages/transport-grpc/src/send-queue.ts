import { type EncodedFrame, lengthOf } from "./codec/encode.ts";
import { encodeFragment, staleMs } from "./fragments.ts";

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

/** gRPC copies what it sends. The fragments on this many streams, those of nine voters, fit into a group's limit. */
const streamsPerGroup = 16;

interface Entry {
  readonly frame: EncodedFrame;
  readonly atMs: number;
}

/** The queues of one transport, whose waiting frames have a common limit. A shared request counts once. */
export class QueueGroup {
  readonly bytesMax: number;
  /** The queues that have waiting frames. */
  readonly queues: Set<SendQueue> = new Set();
  bytes = 0;
  readonly #sharers = new Map<Buffer, number>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  count({ head, tail }: EncodedFrame, sign: 1 | -1): void {
    this.bytes += sign * (head.length + overheadBytes);
    if (tail.length === 0) return;
    const before = this.#sharers.get(tail) ?? 0;
    if (before === 0 || before + sign === 0) this.bytes += sign * tail.length;
    if (before + sign === 0) this.#sharers.delete(tail);
    else this.#sharers.set(tail, before + sign);
  }
}

export interface SendQueueOptions {
  readonly group: QueueGroup;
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
  /** The frame of which the stream has taken only the first `#sentBytes`. */
  #started: Entry | undefined;
  #sentBytes = 0;

  constructor(options: SendQueueOptions) {
    this.#options = options;
  }

  push(frame: EncodedFrame): void {
    const { bytesMax, clock, group } = this.#options;
    this.#waiting.push({ frame, atMs: clock.now() });
    this.#count(frame, 1);
    this.#dropWhile(() => this.#waitingBytes + this.#inFlightBytes > bytesMax);
    this.#flush();
    if (this.#waiting.length > 0) group.queues.add(this);
    while (group.bytes > group.bytesMax) {
      const longest = group.queues
        .values()
        .reduce((one, other) => (other.#waitingBytes > one.#waitingBytes ? other : one));
      longest.#shift();
      longest.#options.onDropped(1);
    }
  }

  /** Attaches a newly opened stream. Unanswered frames are sent first. */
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
    for (let entry = this.#shift(); entry !== undefined; entry = this.#shift()) other.push(entry.frame);
  }

  /** Detaches the stream and requeues its unanswered and incomplete frames. */
  detach(): void {
    this.#sink = undefined;
    this.#inFlightBytes = 0;
    const again = this.#unanswered.concat(this.#started ?? []);
    for (const { frame } of again) this.#count(frame, 1);
    this.#waiting = again.concat(this.#waiting);
    if (again.length > 0) this.#options.group.queues.add(this);
    [this.#started, this.#sentBytes] = [undefined, 0];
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
    this.#dropWhile(({ atMs }) => atMs <= freshMs);
  }

  /** Detaches the stream and discards all queued frames. */
  reset(): void {
    this.detach();
    this.#dropWhile(() => true);
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && this.#started === undefined;
  }

  #dropWhile(isExcess: (oldest: Entry) => boolean): void {
    let dropped = 0;
    for (; this.#waiting[0] !== undefined && isExcess(this.#waiting[0]); dropped++) this.#shift();
    if (dropped > 0) this.#options.onDropped(dropped);
  }

  #flush(): void {
    const sink = this.#sink;
    if (sink === undefined) return;
    const fragmentBytes = Math.ceil(this.#options.group.bytesMax / streamsPerGroup);
    while (this.#inFlightBytes < inFlightBytesMax) {
      const entry = this.#started ?? this.#shift();
      if (entry === undefined) return;
      const [start, length] = [this.#sentBytes, lengthOf(entry.frame)];
      const end = Math.min(length, start + fragmentBytes);
      const weight = end - start + overheadBytes;
      this.#started = end < length ? entry : undefined;
      this.#sentBytes = end < length ? end : 0;
      this.#inFlightBytes += weight;
      if (end === length && this.#options.resendsUnanswered) this.#trackUnanswered(entry, length + overheadBytes);
      sink.write(encodeFragment(entry.frame, start, end), () => {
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
    if (entry !== undefined) this.#count(entry.frame, -1);
    if (this.#waiting.length === 0) this.#options.group.queues.delete(this);
    return entry;
  }

  #count(frame: EncodedFrame, sign: 1 | -1): void {
    this.#waitingBytes += sign * (lengthOf(frame) + overheadBytes);
    this.#options.group.count(frame, sign);
  }
}
