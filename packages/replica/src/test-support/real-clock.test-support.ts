import type { Clock } from "../api/ports.ts";

/** The monotonic clock of the process. Timers of Node.js may fire early, which a {@link Clock} must not. */
export const realClock: Clock = {
  now: () => performance.now(),
  after(delayMs, task) {
    const dueMs = performance.now() + delayMs;
    const run = (): void => {
      if (performance.now() < dueMs) timer = setTimeout(run, 1);
      else task();
    };
    let timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  defer: (task) => void setImmediate(task),
};
