/** A timer of a {@link Platform}. An unreferenced timer does not keep the process alive. */
export interface Timer {
  ref(): this;
  unref(): this;
}

/** The clocks, timers and randomness that a client uses. A simulated transport supplies virtual ones. */
export interface Platform {
  /** The monotonic clock, in milliseconds. */
  now(): number;
  /** Unix time, in milliseconds. */
  wall(): number;
  /** A number in [0, 1), for jitter. */
  random(): number;
  uuid(): string;
  setTimeout(callback: () => void, delayMs: number): Timer;
  /** Like `setTimeout`, but also counts the idle periods that a simulation skips. Default: `setTimeout`. */
  readonly setWaitTimeout?: (callback: () => void, delayMs: number) => Timer;
  setInterval(callback: () => void, delayMs: number): Timer;
  /** Cancels a timeout or an interval. */
  clear(timer: Timer | undefined): void;
  /** Runs the callback at the end of the current turn of the event loop. */
  defer(callback: () => void): void;
}

/** The platform of Node.js. It looks up the globals on each call, so that fake timers apply. */
export const nodePlatform: Platform = {
  now: () => performance.now(),
  wall: () => Date.now(),
  random: () => Math.random(),
  uuid: () => crypto.randomUUID(),
  setTimeout: (callback, delayMs) => setTimeout(callback, delayMs),
  setInterval: (callback, delayMs) => setInterval(callback, delayMs),
  clear: (timer) => clearTimeout(timer as NodeJS.Timeout | undefined),
  defer: (callback) => void setImmediate(callback),
};
