import { isTransient } from "../error.ts";
import { timeoutMsMax } from "../limits.ts";
import type { Platform } from "../platform.ts";
import { waitWithTimeout } from "../wait.ts";

/**
 * The limits on concurrent calls that join a lock's wait queue: per lock, and for all locks together. The total is
 * higher so that one busy lock cannot block the others.
 */
const joinsMax = 32;
const allJoinsMax = 40;

/** The key of the limit that all locks share. */
const allLocks = Symbol("all locks");

interface Joins {
  active: number;
  succeeded: number;
  /** The callbacks that start the delayed calls, in arrival order. */
  readonly delayed: Set<() => void>;
}

/**
 * Paces the calls that join the wait queue of a lock. If hundreds arrived together, they would all exceed the timeout of an attempt,
 * and their retries would keep the node overloaded.
 */
export class JoinLimiter {
  private readonly locks = new Map<string | typeof allLocks, Joins>();
  private readonly platform: Platform;

  constructor(platform: Platform) {
    this.platform = platform;
  }

  /**
   * Runs `join` when a slot is free, after `limitMs`, or when the signal is aborted. Its argument says whether other
   * calls are delayed. In an outage all delayed calls start, so that they do not fail one batch at a time.
   */
  run<Result>(
    name: string,
    limitMs: number,
    signal: AbortSignal | undefined,
    join: (isBusy: boolean) => Promise<Result>,
  ): Promise<Result> {
    const endsAt = this.platform.now() + limitMs;
    // The calls of one lock queue among themselves first, so that a long queue does not delay other locks.
    return this.runLimited(name, limitMs, signal, (isLockBusy) =>
      this.runLimited(allLocks, endsAt - this.platform.now(), signal, (isBusy) => join(isLockBusy || isBusy)),
    );
  }

  private async runLimited<Result>(
    name: string | typeof allLocks,
    limitMs: number,
    signal: AbortSignal | undefined,
    join: (isBusy: boolean) => Promise<Result>,
  ): Promise<Result> {
    const joins = this.locks.getOrInsertComputed(name, () => ({
      active: 0,
      succeeded: 0,
      delayed: new Set<() => void>(),
    }));
    let capacity = name === allLocks ? allJoinsMax : joinsMax;
    if (joins.active < capacity || limitMs <= 0) joins.active++;
    else await waitForAdmission(this.platform, joins, limitMs, signal);
    const { succeeded } = joins;
    try {
      const result = await join(joins.delayed.size > 0);
      joins.succeeded++;
      return result;
    } catch (error) {
      if (isTransient(error) && joins.succeeded === succeeded) capacity = Number.POSITIVE_INFINITY;
      throw error;
    } finally {
      joins.active--;
      for (const start of joins.delayed) {
        if (joins.active >= capacity) break;
        start();
      }
      if (joins.active === 0) this.locks.delete(name);
    }
  }
}

async function waitForAdmission(
  platform: Platform,
  joins: Joins,
  limitMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { promise: started, resolve } = Promise.withResolvers<void>();
  const start = (): void => {
    if (joins.delayed.delete(start)) joins.active++;
    resolve();
  };
  joins.delayed.add(start);
  await waitWithTimeout(platform, started, Math.min(limitMs, timeoutMsMax), signal);
  start();
}
