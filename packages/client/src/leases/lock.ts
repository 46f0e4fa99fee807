import { services } from "@quorate/protos/calls";
import { offAbort, onAbort } from "../abort.ts";
import { QuorateError, isNotApplied, isTransient, createError } from "../error.ts";
import { parseUint64 } from "../input/integer.ts";
import { invalidArgument, requireOnly, requireOptions, requireText, typeName } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { withUnknownOutcome } from "../operations/sent-attempts.ts";
import type { Platform } from "../platform.ts";
import { sleep } from "../wait.ts";
import { type LeaseOptions, type RenewedLease, leftoverLease, requireTtl, ttlMsDefault } from "./lease.ts";
import { JoinLimiter } from "./lock-joins.ts";
import { longPoll } from "./long-poll.ts";
import { QueueEntry } from "./queue-entry.ts";
import { SharedLeases } from "./shared-leases.ts";

/** A distributed lock that this process holds. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /**
   * The fencing token, which is higher than that of every earlier holder. Send it with each request to the protected
   * resource, which should reject a token lower than the highest it has seen. A lock alone cannot stop a holder that
   * does not know that its lease has expired.
   */
  readonly fence: number;
  /**
   * Aborted when the lock is released or may be lost. Unless this process is paused, that happens before another client
   * can acquire the lock.
   */
  readonly signal: AbortSignal;
  /**
   * The time until the lease can expire and another client can acquire the lock. Each renewal restores it, and it is 0
   * once the lock is released or its lease is found revoked. Cleanup that follows `signal` must end within this time.
   */
  readonly remainingMs?: number;
  /** Releases the lock. It is safe to call more than once. */
  release(): Promise<void>;
}

/**
 * Options for acquiring a lock. `timeoutMs` limits the wait: by default there is no limit, and 0 tries once. A timeout
 * rejects with `LOCKED`.
 */
export interface LockOptions extends LeaseOptions {
  /** A description of the holder that other clients can read. At most 4096 bytes. */
  readonly value?: string | undefined;
}

/** The current holder of a lock. */
export interface Holder {
  readonly fence: number;
  readonly value: string;
}

/** The extra time allowed for the response, beyond the caller's timeout. */
const responseMarginMs = 1_000;
/** The pause before a waiter tries again to reach the cluster. */
const retryMs = 250;

const leftoverEntry =
  "the request may remain in the queue of the lock until the client removes it or its lease expires";

/** The locks of a client. */
export class Locks {
  private readonly runner: Runner;
  private readonly leases: SharedLeases;
  private readonly joins: JoinLimiter;

  constructor(runner: Runner) {
    this.runner = runner;
    this.joins = new JoinLimiter(runner.platform);
    this.leases = new SharedLeases(runner);
  }

  /**
   * Waits for a lock, for at most `timeoutMs` if it is set. A waiter that has joined the queue keeps waiting through
   * outages. With `waitsForCluster` it also waits for a cluster that is unavailable from the start.
   */
  async acquire(name: string, options: LockOptions = {}, waitsForCluster = false): Promise<Lock> {
    requireOptions(options, { ttlMs: true, value: true });
    const { ttlMs = ttlMsDefault, value = "", timeoutMs = Number.POSITIVE_INFINITY, signal } = options;
    requireText("name", name);
    requireTtl(ttlMs);
    if (typeof value !== "string" || !value.isWellFormed())
      throw invalidArgument(
        `value must be a string of valid Unicode, got ${typeof value === "string" ? "a lone surrogate" : typeName(value)}`,
      );
    if (typeof timeoutMs !== "number" || Number.isNaN(timeoutMs)) {
      throw invalidArgument(`timeoutMs must be a number of milliseconds, got ${String(timeoutMs)}`);
    }
    const { platform } = this.runner;
    const endsAt = platform.now() + timeoutMs;
    const { timeoutMs: callMs } = this.runner.resolveOptions("lock", { signal });
    // With a timeout of 0 the call does not wait for the lock, but its requests still get the default timeout.
    const remainingTimeoutMs = (): number =>
      timeoutMs === 0 ? callMs : Math.max(0, endsAt - platform.now()) + responseMarginMs;
    const callOptions = (): CallOptions => ({ timeoutMs: Math.min(callMs, remainingTimeoutMs()), signal });
    let leftover: string | undefined;
    for (let outlastsOutage = waitsForCluster; ;) {
      let entry: QueueEntry | undefined;
      try {
        const leaseRef = await this.leases.borrow(ttlMs, callOptions());
        entry = new QueueEntry(this.runner, this.joins, name, leaseRef);
        const fence = await waitUntilAcquired(platform, entry, name, { value, timeoutMs, endsAt, call: callOptions });
        return createLockHandle(name, fence, leaseRef.lease, entry.leave.bind(entry, {}));
      } catch (error) {
        await entry?.leave({ timeoutMs: responseMarginMs }).catch(() => undefined);
        if (entry?.mayExist === true) leftover = leftoverEntry;
        else if (!isNotApplied(error)) leftover ??= leftoverLease;
        outlastsOutage ||= entry?.wasQueued === true;
        // A waiter that has lost its lease starts again at the end of the queue.
        if (platform.now() >= endsAt || !(isLeaseLost(error) || (outlastsOutage && isTransient(error))))
          throw leftover === undefined ? error : withUnknownOutcome(error, leftover);
        if (!isLeaseLost(error)) await sleep(platform, Math.min(retryMs, endsAt - platform.now()), signal);
      }
    }
  }
}

interface WaitOptions {
  readonly value: string;
  readonly timeoutMs: number;
  readonly endsAt: number;
  readonly call: () => CallOptions;
}

/** Waits until the entry is first in the queue. Resolves with its fencing token. */
async function waitUntilAcquired(
  platform: Platform,
  entry: QueueEntry,
  name: string,
  { value, timeoutMs, endsAt, call }: WaitOptions,
): Promise<number> {
  for (;;) {
    const leftMs = endsAt - platform.now();
    const response = entry.wait(value, endsAt, call);
    // The queue entry lasts as long as the lease, regardless of node failures.
    const turn = await ignoreTransientError(
      response,
      () => entry.wasQueued && leftMs > 0 && !entry.lease.signal.aborted,
    );
    if (turn === undefined) continue;
    entry.lease.signal.throwIfAborted();
    if (turn.acquired) return parseUint64(turn.fence);
    if (leftMs <= 0) throw createLockedError(name, turn.ahead, timeoutMs);
  }
}

function isLeaseLost(error: unknown): boolean {
  return error instanceof QuorateError && (error.reason === "LEASE_LOST" || error.reason === "LEASE_NOT_FOUND");
}

/**
 * Resolves with the response, or with undefined after a transient failure (such as a lost quorum) if `mayRetry` returns
 * true.
 */
async function ignoreTransientError<Response>(
  response: Promise<Response>,
  mayRetry: () => boolean,
): Promise<Response | undefined> {
  try {
    return await response;
  } catch (error) {
    if (isTransient(error) && mayRetry()) return undefined;
    throw error;
  }
}

function createLockHandle(name: string, fence: number, lease: RenewedLease, leave: () => Promise<void>): Lock {
  const ended = new AbortController();
  const onLost = (): void => ended.abort(lease.signal.reason);
  onAbort(lease.signal, onLost);
  let isReleased = false;
  let left: Promise<void> | undefined;
  const release = (): Promise<void> => {
    isReleased = true;
    offAbort(lease.signal, onLost);
    ended.abort(new Error("the lock was released"));
    left ??= leave().catch((error: unknown) => {
      left = undefined;
      throw error;
    });
    return left;
  };
  return {
    name,
    fence,
    get signal() {
      // Reading lease.signal checks for expiry, which is how a process notices it after a pause.
      return lease.signal.aborted ? lease.signal : ended.signal;
    },
    get remainingMs() {
      return isReleased ? 0 : lease.remainingMs;
    },
    release,
    [Symbol.asyncDispose]: release,
  };
}

function createLockedError(name: string, ahead: number, timeoutMs: number): QuorateError {
  const state = timeoutMs === 0 ? "is already held" : `could not be acquired within ${timeoutMs} ms`;
  // `ahead` includes the holder.
  const waiting = ahead > 1 ? `; other clients waiting: ${ahead - 1}` : "";
  return createError("LOCKED", `the lock ${name} ${state}${waiting}`, { metadata: { ahead: String(ahead) } });
}

/** Returns the holder of a lock, or undefined if the lock is free. */
export async function fetchHolder(
  runner: Runner,
  name: string,
  options: CallOptions = {},
): Promise<Holder | undefined> {
  requireOptions(options);
  const request = { name: requireText("name", name) };
  return decodeHolder(await runner.runUnary("holder", "read", services.Lock.Holder, request, options));
}

/** Yields the holder of a lock and then each change of holder. Yields undefined when the lock is free. */
export async function* watchHolder(
  runner: Runner,
  name: string,
  options: Pick<CallOptions, "signal"> = {},
): AsyncGenerator<Holder | undefined, void, void> {
  requireOnly(options, { signal: true });
  const { signal } = options;
  const request = { name: requireText("name", name) };
  for (let last: string | undefined; ;) {
    const method = services.Lock.Holder;
    const response: Promise<{ readonly fence: string; readonly value: string }> =
      last === undefined
        ? runner.runUnary("holder", "read", method, request, { signal })
        : longPoll(runner, { name: "holder", method, request: { ...request, otherThan: last } }, { signal });
    // After the first response, keep retrying through outages.
    const holder = await ignoreTransientError(response, () => last !== undefined);
    if (holder === undefined || holder.fence === last) continue;
    last = holder.fence;
    yield decodeHolder(holder);
  }
}

function decodeHolder({ fence, value }: { readonly fence: string; readonly value: string }): Holder | undefined {
  return fence === "0" ? undefined : { fence: parseUint64(fence), value };
}
