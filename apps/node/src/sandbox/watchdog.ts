import { type MachineProcess, memoryBytesMax } from "./machine-process.ts";

/** Why a job did not complete: its process failed, or it was never started. */
export type JobFailure = "time" | "memory" | "death" | "start" | "late" | "barred";

/** How long a process may work without responding. Time lost to a busy host counts only against `silentMs`. */
export interface Limits {
  /** The maximum CPU time. */
  readonly cpuMs: number;
  /** The maximum time blocked on something other than the CPU. */
  readonly waitingMs: number;
  /** The maximum elapsed time, so that callers get a response even if the process is starved of CPU. */
  readonly silentMs: number;
}

/** How often a busy process is checked. */
const checkMs = 20;
/** The maximum time attributed to one sample. On a busy host samples are far apart, and a single one is unreliable. */
const awakeMsMax = 100;
/** Memory is checked periodically even if every job is short, because jobs can leak. */
const checksPerMemoryCheck = 50;

/** Monitors a busy machine process from the node's thread, which machine code cannot block. */
export class Watchdog {
  readonly #child: MachineProcess;
  readonly #limits: Limits;
  readonly #onExceeded: (why: JobFailure) => void;
  readonly #timer: NodeJS.Timeout;
  #checkedAt: number = performance.now();
  /** Time since the last response, not counting time in which the node itself was paused. */
  #silentMs = 0;
  #waitingMs = 0;
  /** The CPU time of the process when it was first found unresponsive. */
  #usedMs: number | undefined;
  #checkCount = 0;

  /** `onExceeded` is called at most once. */
  constructor(child: MachineProcess, limits: Limits, onExceeded: (why: JobFailure) => void) {
    this.#child = child;
    this.#limits = limits;
    this.#onExceeded = onExceeded;
    this.#timer = setInterval(() => this.#check(), checkMs).unref();
  }

  /** Resets the limits after a response. */
  reset(): void {
    this.#silentMs = 0;
    this.#waitingMs = 0;
    this.#usedMs = undefined;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const now = performance.now();
    const passedMs = now - this.#checkedAt;
    this.#checkedAt = now;
    // Startup time does not count.
    if (!this.#child.isLoaded) return;
    // If this process was paused, the child may have been too.
    const awakeMs = Math.min(passedMs, awakeMsMax);
    this.#silentMs += awakeMs;
    if (this.#silentMs <= checkMs && ++this.#checkCount % checksPerMemoryCheck !== 0) return;
    const usage = this.#child.readUsage();
    if (usage !== undefined && usage.bytes > memoryBytesMax) return this.#reportExceeded("memory");
    this.#usedMs ??= usage?.cpuMs;
    if (usage?.isWaiting === true) this.#waitingMs += awakeMs;
    const usedMs = usage === undefined ? this.#silentMs : usage.cpuMs - (this.#usedMs ?? 0);
    const { cpuMs, waitingMs, silentMs } = this.#limits;
    const isTooLong = usedMs >= cpuMs || this.#waitingMs >= waitingMs;
    if (!isTooLong && this.#silentMs < silentMs) return;
    // The response may have arrived but not been read yet.
    setImmediate(() => {
      if (this.#silentMs > 0) this.#reportExceeded(isTooLong ? "time" : "late");
    });
  }

  #reportExceeded(why: JobFailure): void {
    this.stop();
    this.#onExceeded(why);
  }
}
