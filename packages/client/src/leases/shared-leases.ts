import { createError, isNotApplied } from "../error.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { withUnknownOutcome } from "../operations/sent-attempts.ts";
import type { Timer } from "../platform.ts";
import { waitWithTimeout } from "../wait.ts";
import { type RenewedLease, grantRenewedLease, leftoverLease } from "./lease.ts";

/** A lease that several locks of this client share. */
interface SharedLease {
  /** Resolves with the error instead of rejecting, so that it needs no handler. */
  readonly lease: Promise<{ readonly lease: RenewedLease } | { readonly error: unknown }>;
  /** Cancels the grant. Undefined once the lease is granted. */
  granting: AbortController | undefined;
  users: number;
  /** The timer that revokes the lease while it is unused. */
  revokeTimer: Timer | undefined;
}

/** One lock's reference to a shared lease. */
export interface LeaseRef {
  readonly lease: RenewedLease;
  /** Releases the reference. Idempotent. */
  readonly release: () => void;
  /** Stops sharing the lease with new locks. It is revoked when its last reference is released. */
  readonly retire: () => void;
}

/**
 * Shares one lease among all locks of a client that have the same TTL, because granting and renewing a lease per lock
 * would cost more than the locks themselves.
 */
export class SharedLeases {
  private readonly runner: Runner;
  private readonly all = new Map<number, SharedLease>();

  constructor(runner: Runner) {
    this.runner = runner;
  }

  /** Returns a reference to a valid lease with this TTL. */
  async borrow(ttlMs: number, options: CallOptions): Promise<LeaseRef> {
    if (options.signal?.aborted === true) throw this.runner.cancellationError("lock", "not-applied", options.signal);
    const shared = this.all.get(ttlMs) ?? this.grant(ttlMs);
    this.runner.platform.clear(shared.revokeTimer);
    shared.users++;
    let isUsed = true;
    const release = (): void => {
      if (!isUsed) return;
      isUsed = false;
      shared.users--;
      this.revokeWhenIdle(ttlMs, shared);
    };
    const retire = (): void => this.retire(ttlMs, shared);
    try {
      const lease = await this.waitForGrant(shared, options);
      if (!lease.signal.aborted) {
        lease.setKeepsProcessAlive(true);
        return { lease, release, retire };
      }
      retire();
    } catch (error) {
      const abandoned = shared.users === 1 ? shared.granting : undefined;
      if (abandoned !== undefined) retire();
      release();
      if (abandoned === undefined) throw error;
      // No other lock waits for the grant, so its outcome is that of this call (R16).
      abandoned.abort();
      const grant = await shared.lease;
      throw "error" in grant && isNotApplied(grant.error) ? error : withUnknownOutcome(error, leftoverLease);
    }
    release();
    return await this.borrow(ttlMs, options);
  }

  /** Stops sharing a lease with new locks. */
  private retire(ttlMs: number, shared: SharedLease): void {
    if (this.all.get(ttlMs) === shared) this.all.delete(ttlMs);
  }

  private grant(ttlMs: number): SharedLease {
    const granting = new AbortController();
    const lease = grantRenewedLease(this.runner, { ttlMs, signal: granting.signal }).then(
      (lease) => {
        shared.granting = undefined;
        return { lease };
      },
      (error: unknown) => {
        this.retire(ttlMs, shared);
        return { error };
      },
    );
    const shared: SharedLease = { lease, granting, users: 0, revokeTimer: undefined };
    this.all.set(ttlMs, shared);
    return shared;
  }

  /** Waits for the grant, which other locks may share, with the timeout and signal of one lock. */
  private waitForGrant({ lease }: SharedLease, options: CallOptions): Promise<RenewedLease> {
    return this.runner.runCancellable("lock", options, async (timeoutMs, stop, interruption) => {
      const waited = await waitWithTimeout(this.runner.platform, lease, timeoutMs, stop);
      if (waited.kind === "stopped") throw interruption("not-applied");
      if (waited.kind === "late")
        throw createError("DEADLINE", `could not obtain a lease for the lock within ${Math.round(timeoutMs)} ms`);
      if ("error" in waited.value) throw waited.value.error;
      return waited.value.lease;
    });
  }

  /** Schedules the revocation of the lease if it has no references left. */
  private revokeWhenIdle(ttlMs: number, shared: SharedLease): void {
    if (shared.users > 0) return;
    const revokeLease = (): void => {
      this.retire(ttlMs, shared);
      whenGranted(shared, (lease) => lease.end());
    };
    if (this.all.get(ttlMs) !== shared) return revokeLease();
    // An unused lease must not keep the process alive. If the process exits, the lease expires.
    shared.revokeTimer = this.runner.platform.setTimeout(revokeLease, ttlMs).unref();
    whenGranted(shared, async (lease) => lease.setKeepsProcessAlive(shared.users > 0));
  }
}

function whenGranted({ lease }: SharedLease, use: (lease: RenewedLease) => Promise<void>): void {
  void lease.then((begun) => ("lease" in begun ? use(begun.lease) : undefined)).catch(() => undefined);
}
