import { onTestFinished, vi } from "vitest";

/**
 * Runs the current test on a clock that advances by at most 1 ms per turn of the event loop.
 *
 * The client and the fake nodes share one process, so a request takes a few turns however slow the machine is. On this
 * clock, time in which the process is not scheduled does not count, and a short timeout cannot expire before its request
 * arrives. `expect.poll` and `vi.waitFor` also advance the clock, by their polling interval.
 */
export function useEventLoopClock(): void {
  vi.useFakeTimers({
    toFake: ["Date", "performance", "setTimeout", "clearTimeout", "setInterval", "clearInterval"],
    shouldAdvanceTime: true,
    advanceTimeDelta: 1,
  });
  onTestFinished(() => void vi.useRealTimers());
}
