import type { Socket } from "node:net";
import { type Impairment, noImpairment } from "./fault.ts";

interface Chunk {
  /** Undefined marks the end of the stream. */
  readonly bytes: Buffer | undefined;
  readonly dueAt: number;
}

/** The number of buffered bytes at which a pipe pauses its source. */
const WAITING_BYTES_MAX = 1024 * 1024;
/** The limit during a delay. It exceeds the bytes in flight, so that a delay does not limit the bandwidth. */
const DELAYED_BYTES_MAX = 16 * WAITING_BYTES_MAX;
/** A timer may fire this late, so the rest of an exact delay is polled on each turn of the event loop. */
const TIMER_SLACK_MS = 2;
/** How long to sleep between those polls. Spinning would take a CPU from the nodes under test. */
const POLL_MS = 0.1;
/** Never notified, so that `Atomics.wait` on it is a plain sleep. */
const SLEEP_CELL = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** One direction of a connection. Forwards bytes from one socket to another, subject to its impairment. */
export class Pipe {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #random: () => number;
  readonly #waiting: Chunk[] = [];
  #impairment: Impairment = noImpairment;
  #waitingBytes = 0;
  #timer: Disposable | undefined;
  #resetAfter: { bytes: number; readonly reset: () => void } | undefined;
  #lossy = false;

  constructor(from: Socket, to: Socket, random: () => number) {
    this.#from = from;
    this.#to = to;
    this.#random = random;
    from.on("data", (bytes: Buffer) => this.#onData(bytes));
    from.on("end", () => this.#push(undefined));
    to.on("drain", () => this.#forwardQueued());
  }

  /** Whether bytes were dropped, which corrupts the stream permanently. */
  get lossy(): boolean {
    return this.#lossy;
  }

  impair(impairment: Impairment): void {
    this.#impairment = impairment;
    this.#forwardQueued();
  }

  /** Calls `reset` after `bytes` more bytes have been forwarded. */
  resetAfter(bytes: number, reset: () => void): void {
    this.#resetAfter = { bytes, reset };
  }

  /** Cancels a pending reset. */
  cancelReset(): void {
    this.#resetAfter = undefined;
  }

  close(): void {
    this.#timer?.[Symbol.dispose]();
    this.#waiting.length = 0;
  }

  #onData(bytes: Buffer): void {
    if (this.#resetAfter === undefined || bytes.length < this.#resetAfter.bytes) {
      if (this.#resetAfter !== undefined) this.#resetAfter.bytes -= bytes.length;
      this.#push(bytes);
      return;
    }
    // Flush the preceding bytes first, or the reset would overtake them.
    const { bytes: left, reset } = this.#resetAfter;
    this.#from.pause();
    if (this.#waiting.length > 0) reset();
    else this.#to.write(bytes.subarray(0, left), () => setImmediate(reset));
  }

  #push(bytes: Buffer | undefined): void {
    if (this.#impairment.kind === "drop") {
      this.#lossy = true;
      return;
    }
    const dueAt = Math.max(this.#lastDueAt, performance.now() + this.#delayMs(bytes));
    this.#waiting.push({ bytes, dueAt });
    this.#waitingBytes += bytes?.length ?? 0;
    if (this.#isFull()) this.#from.pause();
    // Otherwise an earlier chunk is waiting for its timer, for `drain`, or for the end of a hold.
    if (this.#waiting.length === 1) this.#forwardQueued();
  }

  get #lastDueAt(): number {
    return this.#waiting.at(-1)?.dueAt ?? 0;
  }

  #isFull(): boolean {
    if (this.#impairment.kind === "wire") return this.#waitingBytes > this.#impairment.wire.windowBytes;
    return this.#waitingBytes > (this.#impairment.kind === "delay" ? DELAYED_BYTES_MAX : WAITING_BYTES_MAX);
  }

  #delayMs(bytes: Buffer = Buffer.alloc(0)): number {
    switch (this.#impairment.kind) {
      case "delay":
        if (this.#impairment.appliesTo?.(bytes) === false) return 0;
        return this.#impairment.delayMs + this.#random() * (this.#impairment.jitterMs ?? 0);
      case "throttle":
        return (
          Math.max(0, this.#lastDueAt - performance.now()) + (bytes.length / this.#impairment.bytesPerSecond) * 1_000
        );
      case "wire":
        return this.#impairment.wire.send(bytes.length);
      case "none":
      case "hold":
      case "drop":
        return 0;
    }
  }

  #forwardAfter(ms: number): Disposable {
    const slackMs = this.#impairment.kind === "delay" && this.#impairment.jitterMs === undefined ? TIMER_SLACK_MS : 0;
    if (ms > slackMs) return setTimeout(() => this.#forwardQueued(), ms - slackMs);
    return setImmediate(() => {
      Atomics.wait(SLEEP_CELL, 0, 0, POLL_MS);
      this.#forwardQueued();
    });
  }

  #forwardQueued(): void {
    this.#timer?.[Symbol.dispose]();
    while (this.#impairment.kind !== "hold" && !this.#to.writableNeedDrain) {
      const [next] = this.#waiting;
      if (next === undefined) break;
      const earlyMs = this.#impairment.kind === "none" ? 0 : next.dueAt - performance.now();
      if (earlyMs > 0) {
        this.#timer = this.#forwardAfter(earlyMs);
        // A wire would idle if its source resumed only once the queue is empty.
        if (this.#impairment.kind === "wire") break;
        return;
      }
      this.#waiting.shift();
      this.#waitingBytes -= next.bytes?.length ?? 0;
      if (next.bytes === undefined) this.#to.end();
      else this.#to.write(next.bytes);
    }
    if (!this.#isFull() && this.#from.isPaused()) this.#from.resume();
  }
}
