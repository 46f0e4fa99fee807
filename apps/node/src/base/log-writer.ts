import { write } from "node:fs";

/** Bytes that may wait for whoever reads the log. */
const waitingBytesMax = 1024 * 1024;
const retryMs = 100;
/** A write that takes longer waits for a reader that does not read. */
const stuckMs = 500;

/**
 * Writes lines to a descriptor that may be full, hung up or read by nobody: none of it ends the process, and nothing
 * waits for it. What cannot be written is lost, and counted.
 */
export class Lines {
  readonly #descriptor: number;
  readonly #onLost: (lines: number) => void;
  #waiting: string[] = [];
  #waitingBytes = 0;
  #lost = 0;
  #writingSince: number | undefined;
  #onSettled: (() => void)[] = [];

  /** `onLost` hears how many lines were lost as soon as one gets through again. */
  constructor(descriptor: number, onLost: (lines: number) => void) {
    this.#descriptor = descriptor;
    this.#onLost = onLost;
  }

  /** Takes one line, its end included. */
  write(line: string): void {
    if (this.#waitingBytes + line.length > waitingBytesMax) {
      this.#lost++;
      return;
    }
    this.#waiting.push(line);
    this.#waitingBytes += line.length;
    this.#next();
  }

  /** Resolves when every line was written or lost, or waits for a reader that does not read. */
  async settle(): Promise<void> {
    if (this.#writingSince === undefined) return;
    await new Promise<void>((resolve) => {
      this.#onSettled.push(resolve);
      setTimeout(resolve, stuckMs);
    });
  }

  /** The last thing before the process exits: Node ends the writes that were begun, and waits for them. */
  finish(): void {
    if (this.#writingSince !== undefined && performance.now() - this.#writingSince >= stuckMs) {
      // It would wait for ever.
      process.kill(process.pid, "SIGKILL");
    }
    if (this.#waiting.length > 0) write(this.#descriptor, this.#waiting.join(""), () => undefined);
  }

  #next(): void {
    if (this.#writingSince !== undefined) return;
    const lines = this.#waiting.length;
    if (lines === 0) {
      for (const settled of this.#onSettled.splice(0)) settled();
      return;
    }
    const bytes = Buffer.from(this.#waiting.join(""));
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#put(bytes, lines);
  }

  #put(bytes: Buffer, lines: number): void {
    this.#writingSince = performance.now();
    write(this.#descriptor, bytes, (error, written) => {
      // Whoever shares the descriptor may have made it one that does not wait.
      if (error?.code === "EAGAIN") return void setTimeout(() => this.#put(bytes, lines), retryMs);
      if (error === null && written < bytes.length) return this.#put(bytes.subarray(written), lines);
      this.#writingSince = undefined;
      if (error !== null) this.#lost += lines;
      else this.#tellLoss();
      this.#next();
    });
  }

  #tellLoss(): void {
    const lost = this.#lost;
    this.#lost = 0;
    if (lost > 0) this.#onLost(lost);
  }
}
