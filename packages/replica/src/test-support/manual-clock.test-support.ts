import type { Clock } from "../api/ports.ts";

/** A virtual clock that advances only when the test calls it, so that tasks run in the same order every time. */
export interface ManualClock extends Clock {
  /** Advances the time, and runs the timers that become due, in order. */
  advance(ms: number): Promise<void>;
  /** Delays the next due timer by `ms`, to simulate a stalled process. */
  stall(ms: number): void;
  /** Runs deferred tasks and their continuations until only timers remain. */
  settle(): Promise<void>;
}

interface Timer {
  readonly atMs: number;
  readonly task: () => void;
}

export function createManualClock(): ManualClock {
  let nowMs = 0;
  let stalledMs = 0;
  let deferred: (() => void)[] = [];
  /** Sorted by due time. Timers with the same due time keep their insertion order. */
  const timers: Timer[] = [];
  const settle = async () => {
    do {
      const tasks = deferred;
      deferred = [];
      for (const task of tasks) task();
      // All pending promise callbacks run before an immediate.
      await new Promise((resolve) => setImmediate(resolve));
    } while (deferred.length > 0);
  };
  return {
    now: () => nowMs,
    after: (delayMs, task) => {
      const timer = { atMs: nowMs + delayMs, task };
      const index = timers.findLastIndex(({ atMs }) => atMs <= timer.atMs);
      timers.splice(index + 1, 0, timer);
      return () => {
        const found = timers.indexOf(timer);
        if (found >= 0) timers.splice(found, 1);
      };
    },
    defer: (task) => deferred.push(task),
    settle,
    stall: (ms) => {
      stalledMs = ms;
    },
    advance: async (ms) => {
      const endMs = nowMs + ms;
      await settle();
      for (;;) {
        const [timer] = timers;
        if (timer === undefined || timer.atMs > endMs) break;
        timers.shift();
        nowMs = Math.max(nowMs, timer.atMs) + stalledMs;
        stalledMs = 0;
        timer.task();
        await settle();
      }
      nowMs = Math.max(nowMs, endMs);
    },
  };
}
