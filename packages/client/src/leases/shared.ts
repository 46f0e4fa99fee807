import { type QuorateError, deadlineError } from "../error.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import type { Timer } from "../platform.ts";
import { within } from "../wait.ts";
import { type RenewedLease, beginLease } from "./lease.ts";

/** A lease that several locks of this client share. */
interface Shared {
  /** Resolves with the error instead of rejecting, so that it needs no handler. */
  readonly lease: Promise<{ readonly lease: RenewedLease } | { readonly error: unknown }>;
  users: number;
  /** The timer that revokes the lease while it is unused. */
  end: Timer | undefined;
}

/** One lock's reference to a shared lease. */
export interface Loan {
  readonly lease: RenewedLease;
  /** Releases the reference. Idempotent. */
  readonly giveBack: () => void;
  /** Stops sharing the lease with new locks. It is revoked when its last reference is released. */
  readonly retire: () => void;
}

/**
 * Shares one lease among all locks of a client that have the same TTL, because granting and renewing a lease per lock
 * would cost more than the locks themselves.
 */
export class SharedLeases {
  private readonly runner: Runner;
  private readonly all = new Map<number, Shared>();

  constructor(runner: Runner) {
    this.runner = runner;
  }

  /** Returns a reference to a valid lease with this TTL. */
  async borrow(ttlMs: number, options: CallOptions): Promise<Loan> {
    const shared = this.all.get(ttlMs) ?? this.begin(ttlMs);
    this.runner.platform.clear(shared.end);
    shared.users++;
    let isUsed = true;
    const giveBack = (): void => {
      if (!isUsed) return;
      isUsed = false;
      shared.users--;
      this.rest(ttlMs, shared);
    };
    const retire = (): void => {
      if (this.all.get(ttlMs) === shared) this.all.delete(ttlMs);
    };
    try {
      const lease = await this.begun(shared, options);
      if (!lease.signal.aborted) {
        lease.keepProcess(true);
        return { lease, giveBack, retire };
      }
      retire();
    } catch (error) {
      giveBack();
      throw error;
    }
    giveBack();
    return await this.borrow(ttlMs, options);
  }

  private begin(ttlMs: number): Shared {
    const lease = beginLease(this.runner, { ttlMs }).then(
      (lease) => ({ lease }),
      (error: unknown) => {
        if (this.all.get(ttlMs) === shared) this.all.delete(ttlMs);
        return { error };
      },
    );
    const shared: Shared = { lease, users: 0, end: undefined };
    this.all.set(ttlMs, shared);
    return shared;
  }

  /** Waits for the grant. A timeout does not cancel it, because other locks may be waiting for the same lease. */
  private begun({ lease }: Shared, options: CallOptions): Promise<RenewedLease> {
    return this.runner.stoppable("lock", options, async (timeoutMs, stop, interruption) => {
      const waited = await within(this.runner.platform, lease, timeoutMs, stop);
      if (waited.kind === "stopped") throw interruption("not-applied");
      if (waited.kind === "late") throw late(timeoutMs);
      if ("error" in waited.value) throw waited.value.error;
      return waited.value.lease;
    });
  }

  /** Schedules the revocation of the lease if it has no references left. */
  private rest(ttlMs: number, shared: Shared): void {
    if (shared.users > 0) return;
    const end = (): void => {
      if (this.all.get(ttlMs) === shared) this.all.delete(ttlMs);
      whenBegun(shared, (lease) => lease.end());
    };
    if (this.all.get(ttlMs) !== shared) return end();
    // An unused lease must not keep the process alive. If the process exits, the lease expires.
    shared.end = this.runner.platform.setTimeout(end, ttlMs).unref();
    whenBegun(shared, async (lease) => lease.keepProcess(shared.users > 0));
  }
}

function whenBegun({ lease }: Shared, use: (lease: RenewedLease) => Promise<void>): void {
  void lease.then((begun) => ("lease" in begun ? use(begun.lease) : undefined)).catch(() => undefined);
}

function late(timeoutMs: number): QuorateError {
  return deadlineError(`could not obtain a lease for the lock within ${Math.round(timeoutMs)} ms`);
}
