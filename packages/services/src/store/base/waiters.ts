import { type Timers, waitForCallback } from "@quorate/primitives";

/** Adds a callback to `waiters`. Resolves with the value that it is called with, or with undefined after `timeoutMs`. */
export function waitAmong<Value>(
  timers: Timers,
  timeoutMs: number,
  waiters: Set<(value: Value) => void>,
): Promise<Value | undefined> {
  return waitForCallback<Value>(timers, timeoutMs, (wake) => {
    waiters.add(wake);
    return () => void waiters.delete(wake);
  });
}
