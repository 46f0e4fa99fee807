import { onTestFinished, vi } from "vitest";

/** Limits the clock's speed, because the operating system delivers packets in real time. */
const turnsPerRealMs = 5;

const { setImmediate, setTimeout } = globalThis;

/**
 * Runs the current test on fake timers that advance by at most 1 ms per turn of the event loop.
 *
 * If both ends of a socket are in this process, a request takes a few turns however slow the host is. Time in which the
 * process is not scheduled does not count, so a test can use short timeouts and assert durations. This does not hold
 * for the disk or for other processes.
 */
export function useEventLoopClock(): void {
  // A file that imports other test files inherits the hook of each.
  if (vi.isFakeTimers()) return;
  vi.useFakeTimers({ toFake: ["Date", "performance", "setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  let isRunning = true;
  const tick = (turn: number): void => {
    if (!isRunning) return;
    if (turn % turnsPerRealMs === 0) setTimeout(() => setImmediate(tick, turn + 1), 1);
    else setImmediate(tick, turn + 1);
    vi.advanceTimersByTime(1);
  };
  tick(0);
  onTestFinished(() => {
    isRunning = false;
    vi.useRealTimers();
  });
}
