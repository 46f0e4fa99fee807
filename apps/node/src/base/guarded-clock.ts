import type { Clock } from "@quorate/replica";

/** Wraps a clock so that errors in its tasks go to `onError` instead of the embedding application. */
export function createGuardedClock(clock: Clock, onError: (error: unknown) => void): Clock {
  const catchErrors = (task: () => void) => (): void => {
    try {
      task();
    } catch (error) {
      onError(error);
    }
  };
  return {
    now: () => clock.now(),
    after: (delayMs, task) => clock.after(delayMs, catchErrors(task)),
    defer: (task) => clock.defer(catchErrors(task)),
    ...(clock.wall === undefined ? {} : { wall: () => clock.wall?.() ?? 0 }),
  };
}
