import { services } from "@quorate/protos/calls";
import { QuorateError, createError } from "../error.ts";
import { parseUint64 } from "../input/integer.ts";
import { describeValue, invalidArgument, rejectBareTtl, requireOptions } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { mayTakeEffect, withUnknownOutcome } from "../operations/sent-attempts.ts";
import type { Platform, Timer } from "../platform.ts";

/** A lease that the client renews automatically until it is ended or lost. */
export interface Lease extends AsyncDisposable {
  readonly id: string;
  readonly ttlMs: number;
  /**
   * Aborted as soon as the lease may expire, which is before the cluster deletes its keys or releases its locks. A
   * paused process notices this only when it resumes, so mutual exclusion also requires a lock's fencing token.
   */
  readonly signal: AbortSignal;
  /** Revokes the lease, which immediately deletes the keys attached to it. */
  end(): Promise<void>;
}

/** Options for creating a lease. */
export interface LeaseOptions extends CallOptions {
  /** The lease's TTL in milliseconds, between 1 second and 24 hours. Default: 10 seconds. */
  readonly ttlMs?: number | undefined;
}

export const ttlMsDefault = 10_000;

/** What a grant with an unknown outcome leaves behind. */
export const leftoverLease = "a lease may have been granted, and expires after its TTL";

/** The fraction of the TTL for which the holder relies on a lease (R24). */
const safeTtlFraction = 7 / 8;
/** A lease is renewed after this fraction of its TTL, and checked `checksPerTtl` times per TTL. */
const renewTtlFraction = 1 / 3;
const checksPerTtl = 32;
/** The timeout for revoking a lease that is already lost. */
const revokeLostTimeoutMs = 1_000;

/** A point in time on both the monotonic clock and the wall clock. */
interface Timestamp {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

function currentTimestamp(platform: Platform): Timestamp {
  return { monotonicMs: platform.now(), wallMs: platform.wall() };
}

/**
 * Uses the larger of the two differences: the monotonic clock stops during system sleep, and the wall clock can be set
 * back.
 */
function elapsedMs(platform: Platform, { monotonicMs, wallMs }: Timestamp): number {
  return Math.max(platform.now() - monotonicMs, platform.wall() - wallMs);
}

/** Creates a lease and starts renewing it. */
export async function grantRenewedLease(runner: Runner, given: LeaseOptions = {}): Promise<RenewedLease> {
  rejectBareTtl(given);
  requireOptions(given, { ttlMs: true });
  const { ttlMs = ttlMsDefault, ...options } = given;
  const sentAt = currentTimestamp(runner.platform);
  const request = grantRequest(ttlMs);
  let mayExist = false;
  let roundMs = 0;
  try {
    const granted = await runner.runUnary("lease", "read", services.Lease.Grant, request, options, {
      onAttempt(result, tookMs) {
        mayExist ||= mayTakeEffect(result);
        roundMs = tookMs;
      },
    });
    return new RenewedLease(runner, granted.id, parseUint64(granted.ttlMs), sentAt, roundMs);
  } catch (error) {
    throw mayExist ? withUnknownOutcome(error, leftoverLease) : error;
  }
}

/**
 * Lets the node choose the ID, so that each attempt has its own. With one ID, an attempt that a stalled node runs late
 * would bring the lease back after its end. Now it only leaves an empty lease, which expires (R81).
 */
export function grantRequest(ttlMs: unknown): { readonly id: string; readonly ttlMs: number } {
  return { id: "", ttlMs: requireTtl(ttlMs) };
}

export function requireTtl(ttlMs: unknown): number {
  if (Number.isSafeInteger(ttlMs) && Number(ttlMs) > 0) return Number(ttlMs);
  throw invalidArgument(`ttlMs must be a positive integer, got ${describeValue(ttlMs)}`);
}

/** A lease that renews itself. See {@link grantRenewedLease}. */
export class RenewedLease implements Lease {
  readonly id: string;
  readonly ttlMs: number;
  /** The duration of the fastest grant or renewal, which is about that of a Paxos round. */
  roundMs: number;
  private readonly runner: Runner;
  private readonly loss = new AbortController();
  private readonly timer: Timer;
  private readonly unregisterFromClient: () => void;
  /** When the last acknowledged renewal was sent. */
  private sentAt: Timestamp;
  private isRenewing = false;
  /** Whether the cluster has reported that the lease no longer exists. */
  private isGone = false;
  /** Whether end() was called. */
  private isEnding = false;
  private ended: Promise<void> | undefined;

  constructor(runner: Runner, id: string, ttlMs: number, sentAt: Timestamp, roundMs: number) {
    this.roundMs = roundMs;
    this.runner = runner;
    this.id = id;
    this.ttlMs = ttlMs;
    this.sentAt = sentAt;
    // This throws if the client was closed during the grant, so the timer must not be running yet.
    this.unregisterFromClient = runner.addCloseListener("lease", () => this.markLost("the client was closed"));
    this.timer = this.runner.platform.setInterval(() => this.checkAndRenew(), ttlMs / checksPerTtl);
    runner.renewedLeases.add(id);
  }

  get signal(): AbortSignal {
    // Check for expiry here, because a process that was paused can read the signal before its timers have run.
    if (this.isExpired) this.markLost("it could not be renewed in time");
    return this.loss.signal;
  }

  /** The time until the cluster can expire the lease, unless it is renewed. */
  get remainingMs(): number {
    return this.isGone ? 0 : Math.max(0, this.ttlMs - this.ageMs);
  }

  async end(): Promise<void> {
    this.ended ??= this.revoke().catch((error: unknown) => {
      this.ended = undefined;
      throw error;
    });
    await this.ended;
  }

  /** Sets whether the renewal timer keeps the process alive. */
  setKeepsProcessAlive(isKept: boolean): void {
    if (isKept) this.timer.ref();
    else this.timer.unref();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
  }

  /** The time since the last acknowledged renewal was sent. */
  private get ageMs(): number {
    return elapsedMs(this.runner.platform, this.sentAt);
  }

  private get isExpired(): boolean {
    return this.ageMs >= safeTtlFraction * this.ttlMs;
  }

  private async revoke(): Promise<void> {
    const isLost = this.signal.aborted && !this.isEnding;
    this.isEnding = true;
    this.markLost("it was revoked by its holder");
    const options = isLost ? { timeoutMs: revokeLostTimeoutMs } : {};
    const method = services.Lease.Revoke;
    const revoked = this.runner.runUnary("lease revocation", "idempotent", method, { id: this.id }, options);
    // A lost lease expires on its own, so the caller should neither wait long nor get an error.
    await (isLost ? revoked.catch(() => undefined) : revoked);
  }

  private checkAndRenew(): void {
    if (this.isExpired) this.markLost("it could not be renewed in time");
    else if (!this.isRenewing && this.ageMs >= renewTtlFraction * this.ttlMs) void this.renew();
  }

  private async renew(): Promise<void> {
    this.isRenewing = true;
    const sentAt = currentTimestamp(this.runner.platform);
    const timeoutMs = Math.max(1, Math.floor(safeTtlFraction * this.ttlMs - this.ageMs));
    const options = { timeoutMs, signal: this.loss.signal };
    try {
      await this.runner.runOverlapping("renewal", services.Lease.KeepAlive, { id: this.id }, options);
      this.roundMs = Math.min(this.roundMs, elapsedMs(this.runner.platform, sentAt));
      if (!this.isExpired) this.sentAt = sentAt;
    } catch (error) {
      // Only LEASE_NOT_FOUND ends the lease. After any other error, renewal is retried until the lease expires.
      this.isGone = error instanceof QuorateError && error.reason === "LEASE_NOT_FOUND";
      if (this.isGone) this.markLost("it has expired or was revoked", error);
    } finally {
      this.isRenewing = false;
    }
  }

  private markLost(why: string, cause?: unknown): void {
    if (this.loss.signal.aborted) return;
    this.runner.platform.clear(this.timer);
    this.runner.renewedLeases.delete(this.id);
    this.unregisterFromClient();
    this.loss.abort(createError("LEASE_LOST", `lease ${this.id} is no longer valid: ${why}`, { cause }));
  }
}
