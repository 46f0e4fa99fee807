import type { Clock } from "@quorate/replica";

/** Wraps a clock so that errors in its tasks go to `onError` instead of the embedding application. */
export function guardedClock(clock: Clock, failed: (error: unknown) => void): Clock {
  const guarded = (task: () => void) => (): void => {
    try {
      task();
    } catch (error) {
      failed(error);
    }
  };
  return {
    now: () => clock.now(),
    after: (delayMs, task) => clock.after(delayMs, guarded(task)),
    defer: (task) => clock.defer(guarded(task)),
    ...(clock.wall === undefined ? {} : { wall: () => clock.wall?.() ?? 0 }),
  };
}
