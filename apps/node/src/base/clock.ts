import type { Clock } from "@quorate/replica";

/**
 * As they are when this is loaded. The program around a node may put others in their place for a while, as tests do with
 * fake timers: what a node began then would never go on.
 */
const { clearTimeout, setImmediate, setTimeout } = globalThis;
const now = performance.now.bind(performance);

/** The process's clock: monotonic milliseconds. */
export const processClock: Clock = {
  now,
  after(delayMs, task) {
    const dueAtMs = now() + delayMs;
    const run = (): void => {
      // Timers count from when the event loop last looked at the time, in whole milliseconds: they may come early.
      const earlyMs = dueAtMs - now();
      if (earlyMs > 0) timer = setTimeout(run, Math.ceil(earlyMs));
      else task();
    };
    let timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  wall: () => Date.now(),
  defer(task) {
    setImmediate(task);
  },
};
