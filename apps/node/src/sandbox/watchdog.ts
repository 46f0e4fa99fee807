import { type Helper, memoryBytesMax } from "./machine-process.ts";

/** Why a job was not done: what became of its process, or why it was not begun. */
export type Failure = "time" | "memory" | "death" | "start" | "late" | "barred";

/** How long a process may be silent over its jobs. A busy machine is not their fault, as long as callers wait. */
export interface Limits {
  /** Processor time that it uses meanwhile. */
  readonly processorMs: number;
  /** Time in which it only waits, for something other than a processor. */
  readonly waitingMs: number;
  /** In all: whoever waits has to hear something, though the processor had no time for it. */
  readonly silentMs: number;
}

/** How often a process is looked at while it has work. */
const lookMs = 20;
/** What two looks count for at most: on a busy machine they are far apart, and one of them proves little. */
const awakeMsMax = 100;
/** Memory is looked at now and then even if every job is short: they may leave something behind. */
const looksPerMemory = 50;

/** Watches a process while it has work, from the thread that it cannot keep busy. */
export class Watch {
  readonly #helper: Helper;
  readonly #limits: Limits;
  readonly #exceeded: (why: Failure) => void;
  readonly #timer: NodeJS.Timeout;
  #lookedAt: number = performance.now();
  /** Since the last answer, as far as this process was awake. */
  #silentMs = 0;
  #waitingMs = 0;
  /** What the process had used when it was first found silent. */
  #usedMs: number | undefined;
  #looks = 0;

  /** `exceeded` is called once. */
  constructor(helper: Helper, limits: Limits, exceeded: (why: Failure) => void) {
    this.#helper = helper;
    this.#limits = limits;
    this.#exceeded = exceeded;
    this.#timer = setInterval(() => this.#look(), lookMs).unref();
  }

  /** It has answered something. */
  heard(): void {
    this.#silentMs = 0;
    this.#waitingMs = 0;
    this.#usedMs = undefined;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #look(): void {
    const now = performance.now();
    const passedMs = now - this.#lookedAt;
    this.#lookedAt = now;
    // How long it takes to start is nobody's fault.
    if (!this.#helper.isLoaded) return;
    // If this process was stopped, the other one may have been, too.
    const awakeMs = Math.min(passedMs, awakeMsMax);
    this.#silentMs += awakeMs;
    if (this.#silentMs <= lookMs && ++this.#looks % looksPerMemory !== 0) return;
    const usage = this.#helper.usage();
    if (usage !== undefined && usage.bytes > memoryBytesMax) return this.#end("memory");
    this.#usedMs ??= usage?.processorMs;
    if (usage?.isWaiting === true) this.#waitingMs += awakeMs;
    const usedMs = usage === undefined ? this.#silentMs : usage.processorMs - (this.#usedMs ?? 0);
    const { processorMs, waitingMs, silentMs } = this.#limits;
    const isTooLong = usedMs >= processorMs || this.#waitingMs >= waitingMs;
    if (!isTooLong && this.#silentMs < silentMs) return;
    // The answer may be there and not read yet.
    setImmediate(() => {
      if (this.#silentMs > 0) this.#end(isTooLong ? "time" : "late");
    });
  }

  #end(why: Failure): void {
    this.stop();
    this.#exceeded(why);
  }
}
