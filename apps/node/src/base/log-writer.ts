import { write } from "node:fs";
import { waitForCallback } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";

/** The most bytes that are queued for a slow reader of the log. */
const queuedBytesMax = 1024 * 1024;
const retryMs = 100;
/** A write that takes longer is assumed to be blocked by a stalled reader. */
const stuckMs = 500;

/**
 * Writes lines to a descriptor without blocking or crashing the process if it is full, closed or unread. Lines that
 * cannot be written are dropped and counted.
 */
export class LogWriter {
  readonly #descriptor: number;
  readonly #onLost: (lines: number) => void;
  #queue: string[] = [];
  #queuedBytes = 0;
  #lost = 0;
  #writingSince: number | undefined;
  #onFlushed: (() => void)[] = [];

  /** `onLost` receives the number of dropped lines after the next successful write. */
  constructor(descriptor: number, onLost: (lines: number) => void) {
    this.#descriptor = descriptor;
    this.#onLost = onLost;
  }

  /** Queues one line, including its newline. */
  write(line: string): void {
    if (this.#queuedBytes + line.length > queuedBytesMax) {
      this.#lost++;
      return;
    }
    this.#queue.push(line);
    this.#queuedBytes += line.length;
    this.#writeQueued();
  }

  /** Resolves when every line has been written or dropped, or the reader has stalled. */
  async flush(): Promise<void> {
    if (this.#writingSince === undefined) return;
    await waitForCallback<void>(systemClock, stuckMs, (onFlushed) => void this.#onFlushed.push(onFlushed));
  }

  /** Flushes at process exit, where Node.js waits for writes that have started. */
  flushAtExit(): void {
    if (this.#writingSince !== undefined && performance.now() - this.#writingSince >= stuckMs) {
      // A normal exit would wait forever for the write that is blocked on a stalled reader.
      process.kill(process.pid, "SIGKILL");
    }
    if (this.#queue.length > 0) write(this.#descriptor, this.#queue.join(""), () => undefined);
  }

  #writeQueued(): void {
    if (this.#writingSince !== undefined) return;
    const lines = this.#queue.length;
    if (lines === 0) {
      for (const settled of this.#onFlushed.splice(0)) settled();
      return;
    }
    const bytes = Buffer.from(this.#queue.join(""));
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#writeBytes(bytes, lines);
  }

  #writeBytes(bytes: Buffer, lines: number): void {
    this.#writingSince = performance.now();
    write(this.#descriptor, bytes, (error, written) => {
      // Another process that shares the descriptor may have made it non-blocking.
      if (error?.code === "EAGAIN") return void setTimeout(() => this.#writeBytes(bytes, lines), retryMs);
      if (error === null && written < bytes.length) return this.#writeBytes(bytes.subarray(written), lines);
      this.#writingSince = undefined;
      if (error !== null) this.#lost += lines;
      else this.#reportLoss();
      this.#writeQueued();
    });
  }

  #reportLoss(): void {
    const lost = this.#lost;
    this.#lost = 0;
    if (lost > 0) this.#onLost(lost);
  }
}
