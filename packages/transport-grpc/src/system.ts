import { getRandomValues } from "node:crypto";
import type { Clock, Random } from "@quorate/replica";

// Also exported as `@quorate/transport-grpc/system`, for programs that must start without loading gRPC.

// Captured at load time. The host program may replace the globals later, for example with fake timers in its tests,
// and a timer that a replica started then would never fire.
const { clearTimeout, setImmediate, setTimeout } = globalThis;
const now = performance.now.bind(performance);

/** Callers pass the time left until a deadline, which may be past or far away. Node.js warns outside this range. */
function clampDelay(delayMs: number): number {
  return Math.min(Math.max(0, delayMs), 2 ** 31 - 1);
}

/** The `Clock` implementation that uses Node.js timers. `now()` is `performance.now()`: monotonic milliseconds. */
export const systemClock: Clock = {
  now,
  after(delayMs, task) {
    const dueAtMs = now() + delayMs;
    const run = (): void => {
      // Timers count whole milliseconds from the event loop's cached time, so they can fire early.
      const earlyMs = dueAtMs - now();
      if (earlyMs > 0) timer = setTimeout(run, clampDelay(Math.ceil(earlyMs)));
      else task();
    };
    let timer = setTimeout(run, clampDelay(delayMs));
    return () => clearTimeout(timer);
  },
  wall: () => Date.now(),
  defer(task) {
    setImmediate(task);
  },
};

/** Converts a timeout in milliseconds to a deadline for the methods of a replica that runs on {@link systemClock}. */
export function deadlineIn(timeoutMs: number): number {
  return now() + timeoutMs;
}

// Filled in batches, because a busy node draws thousands of backoff delays per second.
const pool = new Uint32Array(256);
let next = pool.length;

/**
 * The `Random` implementation that uses the operating system's secure generator, as store, proposer and cluster ids
 * require.
 */
export const systemRandom: Random = {
  uint32() {
    if (next === pool.length) {
      getRandomValues(pool);
      next = 0;
    }
    const number = pool[next] ?? 0;
    // The number may become part of an id, so no copy is kept.
    pool[next++] = 0;
    return number;
  },
};
