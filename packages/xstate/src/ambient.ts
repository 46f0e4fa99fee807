/** The transition that is running a chart's code. */
export interface RunningTransition {
  readonly now: number;
  /** Set while `fromXState` computes the state that an instance shows before it starts. */
  readonly isPreview: boolean;
}

// XState passes only `context` and `event` to a guard, so the transition cannot be an argument. The variable is global
// because a library of charts may import another copy of this package.
const key = Symbol.for("quorate.xstate.transition");
// oxlint-disable-next-line no-restricted-globals -- holds only that variable; nothing of the platform is read
const globals = globalThis as { [key]?: RunningTransition | undefined };

/** Runs synchronous code as part of a transition. */
export function runWithin<Result>(transition: RunningTransition, run: () => Result): Result {
  const outer = globals[key];
  globals[key] = transition;
  try {
    return run();
  } finally {
    globals[key] = outer;
  }
}

/** Whether the chart's code runs only to compute the state of an instance that has not started. */
export function isPreview(): boolean {
  return globals[key]?.isPreview === true;
}

/**
 * Returns the Unix time in milliseconds, for use in delays, guards and `assign`. On a cluster, it is the `now` of the
 * running transition, from which delays are measured. Under `createActor` and in a worker, it is `Date.now()`.
 */
export function now(): number {
  // oxlint-disable-next-line no-restricted-globals -- outside a transition, XState's timers use the platform's clock too
  return globals[key]?.now ?? Date.now();
}
