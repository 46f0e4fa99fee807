import { services } from "@quorate/protos/calls";
import { QuorateError } from "../error.ts";
import { integer } from "../input/integer.ts";
import { invalid, requireOnly, requireOptions, requireText } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { now, pause } from "../wait.ts";
import { type Lease, type LeaseOptions, requireTtl, ttlMsDefault } from "./lease.ts";
import { Place } from "./place.ts";
import { SharedLeases } from "./shared.ts";

/** A lock that this process has. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /**
   * Higher than the number of everybody who had the lock before. Send it along with whatever the lock protects, and have
   * that refuse a lower one than it has seen: no lock can stop a holder that has not heard of its end.
   */
  readonly fence: number;
  /** Aborted before anybody else can have the lock, unless this process is frozen. */
  readonly signal: AbortSignal;
  release(): Promise<void>;
}

export interface LockOptions extends LeaseOptions {
  /** What others see of the holder. */
  readonly value?: string | undefined;
}

/** Who has a lock now. */
export interface Holder {
  readonly fence: number;
  readonly value: string;
}

/** How long a node lets a call wait: less than a client takes for silence. */
const waitMs = 1_000;
/** How much later than that, or than the caller's time, the answer may come. */
const answerMs = 1_000;
/** The pause before a waiter tries again to reach the cluster. */
const retryMs = 250;

/** The locks of a client. */
export class Locks {
  private readonly runner: Runner;
  private readonly leases: SharedLeases;

  constructor(runner: Runner) {
    this.runner = runner;
    this.leases = new SharedLeases(runner);
  }

  /**
   * Waits for a lock, first come, first served, for at most `timeoutMs` if that is given. A waiter that has joined the queue
   * outlasts any outage. With `waitsForCluster` it also waits for a cluster that is unavailable from the start.
   */
  async acquire(name: string, options: LockOptions = {}, waitsForCluster = false): Promise<Lock> {
    requireOptions(options, "ttlMs", "value");
    const { ttlMs = ttlMsDefault, value = "", timeoutMs = Number.POSITIVE_INFINITY, signal } = options;
    requireText("the name", name);
    requireTtl(ttlMs);
    if (typeof value !== "string" || !value.isWellFormed()) throw invalid("value must be a well-formed string");
    if (typeof timeoutMs !== "number" || Number.isNaN(timeoutMs)) {
      throw invalid(`timeoutMs must be a number of milliseconds, got ${String(timeoutMs)}`);
    }
    const endsAt = now() + timeoutMs;
    const { timeoutMs: callMs } = this.runner.asked("lock", { signal });
    // A single attempt does not wait for the lock, but needs as much time as any other call.
    const leftMs = (): number => (timeoutMs === 0 ? callMs : Math.max(0, endsAt - now()) + answerMs);
    const call = (): CallOptions => ({ timeoutMs: Math.min(callMs, leftMs()), signal });
    for (let outlastsOutage = waitsForCluster; ; ) {
      let place: Place | undefined;
      try {
        const loan = await this.leases.borrow(ttlMs, call());
        place = new Place(this.runner, name, loan);
        const fence = await turnOf(place, name, { value, timeoutMs, endsAt, call });
        return lockOf(name, fence, loan.lease, place.leave.bind(place, {}));
      } catch (error) {
        await place?.leave({ timeoutMs: answerMs }).catch(() => undefined);
        outlastsOutage ||= place?.wasQueued === true;
        // A waiter that has lost its lease starts again at the end of the queue.
        if (now() >= endsAt || !(isLoss(error) || (outlastsOutage && isTransient(error)))) throw error;
        if (!isLoss(error)) await pause(Math.min(retryMs, endsAt - now()), signal ?? new AbortController().signal);
      }
    }
  }
}

interface Patience {
  readonly value: string;
  readonly timeoutMs: number;
  readonly endsAt: number;
  readonly call: () => CallOptions;
}

/** Waits until the place is the first one; resolves with its number. */
async function turnOf(place: Place, name: string, { value, timeoutMs, endsAt, call }: Patience): Promise<number> {
  for (;;) {
    const leftMs = endsAt - now();
    const answer = place.wait(value, Math.max(0, Math.floor(Math.min(waitMs, leftMs))), call());
    // The place is kept as long as the lease lives, whatever becomes of the nodes meanwhile.
    const turn = await patiently(answer, () => place.wasQueued && leftMs > 0 && !place.lease.signal.aborted);
    if (turn === undefined) continue;
    place.lease.signal.throwIfAborted();
    if (turn.acquired) return integer(turn.fence);
    if (leftMs <= 0) throw taken(name, turn.ahead, timeoutMs);
  }
}

function isTransient(error: unknown): boolean {
  return error instanceof QuorateError && error.retryable;
}

function isLoss(error: unknown): boolean {
  return error instanceof QuorateError && (error.reason === "LEASE_LOST" || error.reason === "LEASE_NOT_FOUND");
}

/** An answer; undefined if there is none for a reason that may be over soon, such as a lost quorum, and patience for that. */
async function patiently<Answer>(answer: Promise<Answer>, isPatient: () => boolean): Promise<Answer | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (isTransient(error) && isPatient()) return undefined;
    throw error;
  }
}

function lockOf(name: string, fence: number, lease: Lease, leave: () => Promise<void>): Lock {
  const given = new AbortController();
  let left: Promise<void> | undefined;
  const release = (): Promise<void> => {
    given.abort(new Error("the lock was given back"));
    left ??= leave().catch((error: unknown) => {
      left = undefined;
      throw error;
    });
    return left;
  };
  const both = AbortSignal.any([lease.signal, given.signal]);
  return {
    name,
    fence,
    get signal() {
      // Looked at first: a process that was frozen learns of it here.
      return lease.signal.aborted ? lease.signal : both;
    },
    release,
    [Symbol.asyncDispose]: release,
  };
}

function taken(name: string, ahead: number, timeoutMs: number): QuorateError {
  const state = timeoutMs === 0 ? "is held" : `was not free within ${timeoutMs} ms`;
  return new QuorateError(`the lock ${name} ${state}; ${ahead} ahead in the queue`, {
    reason: "LOCKED",
    outcome: "not-applied",
    retryable: true,
    code: status.ABORTED,
    metadata: { ahead: String(ahead) },
  });
}

/** Who has a lock; undefined if nobody does. */
export async function holderOf(runner: Runner, name: string, options: CallOptions = {}): Promise<Holder | undefined> {
  requireOptions(options);
  return shown(await askHolder(runner, { name: requireText("the name", name) }, options));
}

/** Tells who has a lock, and then each other holder; undefined while nobody has it. */
export async function* holders(
  runner: Runner,
  name: string,
  options: Pick<CallOptions, "signal"> = {},
): AsyncGenerator<Holder | undefined, void, void> {
  requireOnly(options, ["signal"]);
  const { signal } = options;
  const request = { name: requireText("the name", name) };
  for (let last: string | undefined; ; ) {
    const asked = last === undefined ? request : { ...request, otherThan: last, waitMs };
    // Once it has begun, it goes on as soon as there are nodes again.
    const holder = await patiently(askHolder(runner, asked, { signal }), () => last !== undefined);
    if (holder === undefined || holder.fence === last) continue;
    last = holder.fence;
    yield shown(holder);
  }
}

function askHolder(
  runner: Runner,
  request: { readonly name: string; readonly otherThan?: string; readonly waitMs?: number },
  options: CallOptions,
) {
  return runner.unary({ name: "holder", kind: "read", method: services.Lock.Holder, request }, options);
}

function shown({ fence, value }: { readonly fence: string; readonly value: string }): Holder | undefined {
  return fence === "0" ? undefined : { fence: integer(fence), value };
}
