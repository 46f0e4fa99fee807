/** A monotonic clock with timers, which callers inject. */
export interface Timers {
  /** Returns monotonic time in milliseconds. */
  now(): number;
  /** Runs `task` once, after at least `delayMs`. Returns a function that cancels it. */
  after(delayMs: number, task: () => void): () => void;
}

export function sleep(timers: Pick<Timers, "after">, delayMs: number): Promise<void> {
  return new Promise((resolve) => void timers.after(delayMs, resolve));
}

/**
 * Resolves with the first value that `subscribe` passes to its callback, or with undefined after `timeoutMs`. Either
 * way, the timer is cancelled and the function that `subscribe` returned is called.
 */
export function waitForCallback<Value>(
  timers: Pick<Timers, "after">,
  timeoutMs: number,
  subscribe: (callback: (value: Value) => void) => (() => void) | void,
): Promise<Value | undefined> {
  return new Promise((resolve) => {
    let isDone = false;
    let cleanUp = (): void => {};
    const finish = (value?: Value): void => {
      if (isDone) return;
      isDone = true;
      cleanUp();
      resolve(value);
    };
    const cancel = timeoutMs === Number.POSITIVE_INFINITY ? undefined : timers.after(Math.max(0, timeoutMs), finish);
    const unsubscribe = subscribe(finish);
    cleanUp = () => {
      cancel?.();
      unsubscribe?.();
    };
    // The callback may have been called before `subscribe` returned.
    if (isDone) cleanUp();
  });
}

/** Adds a callback to `waiters`. Resolves with the value that it is called with, or with undefined after `timeoutMs`. */
export function waitAmong<Value>(
  timers: Pick<Timers, "after">,
  timeoutMs: number,
  waiters: Set<(value: Value) => void>,
): Promise<Value | undefined> {
  return waitForCallback<Value>(timers, timeoutMs, (wake) => {
    waiters.add(wake);
    return () => void waiters.delete(wake);
  });
}

/** Settles like `task`, or like `onTimeout` if that takes longer than `timeoutMs`. The task is not cancelled. */
export function withTimeout<Result, Fallback = undefined>(
  timers: Pick<Timers, "after">,
  timeoutMs: number,
  task: Promise<Result>,
  onTimeout?: () => Fallback | Promise<Fallback>,
): Promise<Result | Fallback> {
  if (timeoutMs === Number.POSITIVE_INFINITY) return task;
  return new Promise((resolve, reject) => {
    const expire = async (): Promise<Fallback> => (await onTimeout?.()) as Fallback;
    const cancel = timers.after(Math.max(0, timeoutMs), () => resolve(expire()));
    task.finally(cancel).then(resolve, reject);
  });
}

/** Settles like `task`, or rejects with `timeoutError()` at the deadline. The task is not cancelled. */
export function withDeadline<Result>(
  timers: Timers,
  deadline: number,
  task: Promise<Result>,
  timeoutError: () => Error,
): Promise<Result> {
  return withTimeout<Result, never>(timers, deadline - timers.now(), task, () => Promise.reject(timeoutError()));
}

/** The time reserved for sending a response. An error from the server is more informative than the caller's own timeout. */
const responseMarginMs = 50;

/** The time available to an operation whose caller waits for `callerMs`. */
export function timeoutOf(limitMs: number, callerMs: number): number {
  const margin = Math.min(responseMarginMs, callerMs / 10);
  return Math.max(0, Math.min(limitMs, callerMs - margin));
}
