import { offAbort, onAbort } from "./abort.ts";
import type { Platform } from "./platform.ts";

/** The result of a wait: the promise's value, a timeout (`late`), or an aborted signal (`stopped`). */
export type WaitResult<Value> =
  { readonly kind: "value"; readonly value: Value } | { readonly kind: "late" } | { readonly kind: "stopped" };

/** Waits for a promise until the timeout expires or the signal is aborted. The promise must not reject. */
export function waitWithTimeout<Value>(
  platform: Platform,
  promise: Promise<Value>,
  limitMs: number,
  signal: AbortSignal | undefined,
): Promise<WaitResult<Value>> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve({ kind: "stopped" });
    const finish = (waited: WaitResult<Value>): void => {
      platform.clear(timer);
      offAbort(signal, stop);
      resolve(waited);
    };
    const stop = (): void => finish({ kind: "stopped" });
    const timer = platform.setTimeout(() => finish({ kind: "late" }), Math.max(0, limitMs));
    onAbort(signal, stop);
    void promise.then((value) => finish({ kind: "value", value }));
  });
}

/** Sleeps for the given time, or until the signal is aborted. */
export async function sleep(platform: Platform, ms: number, signal: AbortSignal | undefined): Promise<void> {
  await waitWithTimeout(platform, new Promise<never>(() => {}), ms, signal);
}
