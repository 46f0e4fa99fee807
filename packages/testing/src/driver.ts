import { performance } from "node:perf_hooks";
import { RealIo } from "./real-io.ts";
import type { Timeline } from "./timeline.ts";

// Capture the real timer functions, because the test may install fake timers later.
const { setTimeout, clearTimeout, setImmediate } = globalThis;

/** While nothing waits for virtual time, it follows real time in steps of this size. */
const idleStepMs = 100;
/** The event loop gets a turn after this many events, so that test timeouts and other clusters can run. */
const burstEvents = 2_000;

export interface DriverOptions {
  /**
   * If true, virtual time runs at full speed, except that it stops during real I/O, so real time never influences a
   * run.
   */
  readonly isDeterministic: boolean;
  /** Whether the process must stay alive, as it would for an open call of a real client. */
  readonly isNeeded: () => boolean;
  /** Called if a simulated task throws. The driver has stopped. */
  readonly onFailure: (error: unknown) => void;
}

/** Runs the events of a timeline in the background, and decides how fast its time passes. */
export class Driver {
  readonly realIo: RealIo = new RealIo(() => this.#wake());
  readonly #time: Timeline;
  readonly #options: DriverOptions;
  readonly #stopped: Promise<void>;
  #demands = 0;
  #idleMs = 0;
  #isStopped = false;
  #wake = (): void => {};

  constructor(time: Timeline, options: DriverOptions) {
    this.#time = time;
    this.#options = options;
    time.onSchedule = () => this.#wake();
    // Start from a microtask, which `Timeline` requires in order to drain the microtask queue.
    this.#stopped = Promise.resolve()
      .then(() => this.#run())
      .catch(options.onFailure);
  }

  /** Whether time passes as fast as the CPU allows. */
  get isFast(): boolean {
    return (this.#demands > 0 || this.#options.isDeterministic) && !this.realIo.isPending;
  }

  /** Lets time pass at full speed until the promise settles. */
  fastForwardUntil<Result>(promise: Promise<Result>): Promise<Result> {
    this.#demands++;
    this.#wake();
    return promise.finally(() => this.#demands--);
  }

  /** Resolves when no event runs any more and the driver's real timer is cleared. */
  stop(): Promise<void> {
    this.#isStopped = true;
    this.#wake();
    return this.#stopped;
  }

  get #isFrozen(): boolean {
    return this.#options.isDeterministic && this.realIo.isPending;
  }

  async #run(): Promise<void> {
    const time = this.#time;
    let yieldAt = burstEvents;
    let untilMs = 0;
    while (!this.#isStopped) {
      const isFast = this.isFast;
      const isOver = (): boolean =>
        this.#isStopped || time.events >= yieldAt || this.isFast !== isFast || this.#isFrozen;
      await time.run(isOver, isFast ? Number.POSITIVE_INFINITY : Math.max(untilMs, time.nowMs));
      if (time.events >= yieldAt) {
        yieldAt = time.events + burstEvents;
        await new Promise((resolve) => setImmediate(resolve));
      } else if (this.#mustWait(untilMs) && (await this.#waitForWake()) && !this.#options.isDeterministic) {
        untilMs = time.nowMs + idleStepMs;
        time.after(idleStepMs, () => {});
      }
    }
  }

  #mustWait(untilMs: number): boolean {
    if (this.#isStopped) return false;
    const { nextAtMs, nowMs } = this.#time;
    if (this.#isFrozen || nextAtMs === undefined) return true;
    return !this.isFast && nextAtMs > Math.max(untilMs, nowMs);
  }

  /**
   * Waits until the driver is woken or the idle step ends. Resolves with true each time the waits add up to
   * `idleStepMs` of real time.
   */
  async #waitForWake(): Promise<boolean> {
    const beganAtMs = performance.now();
    const { promise: woken, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    const timer = setTimeout(resolve, idleStepMs - this.#idleMs);
    if (this.#demands === 0 && !this.#options.isNeeded()) timer.unref();
    await woken;
    this.#wake = () => {};
    clearTimeout(timer);
    this.#idleMs += performance.now() - beganAtMs;
    if (this.#idleMs < idleStepMs) return false;
    this.#idleMs = 0;
    return true;
  }
}
