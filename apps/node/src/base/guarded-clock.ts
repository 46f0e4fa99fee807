import type { Clock } from "@quorate/replica";

/** A clock for tasks whose errors are the node's, and not those of the program around it. */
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
