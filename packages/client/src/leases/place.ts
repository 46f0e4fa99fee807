import { services } from "@quorate/protos/calls";
import { readAttemptMs } from "../limits.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { now, pause } from "../wait.ts";
import type { Lease } from "./lease.ts";
import type { Loan } from "./shared.ts";

/** It is given up again so often in the time of its lease. */
const againShare = 1 / 3;

/** A place in the row for a lock; the first one has the lock. */
export class Place {
  /** Whether a node has confirmed the place. */
  wasQueued = false;
  private readonly runner: Runner;
  private readonly loan: Loan;
  private readonly request: { readonly name: string; readonly lease: string; readonly by: string };
  /**
   * Whether a node may take the place for a call that nobody waits for any more: one that was frozen reads it when it goes
   * on, which may be after the place was given up. Nobody would ever give it up then, while the lease serves other locks.
   */
  private isDoubtful = false;
  private again: Promise<void> | undefined;

  constructor(runner: Runner, name: string, loan: Loan) {
    this.runner = runner;
    this.loan = loan;
    this.request = { name, lease: loan.lease.id, by: crypto.randomUUID().slice(0, 13) };
  }

  get lease(): Lease {
    return this.loan.lease;
  }

  /** Takes the place, if it has not, and waits there for the lock. */
  async wait(
    value: string,
    waitMs: number,
    options: CallOptions,
  ): Promise<{ readonly acquired: boolean; readonly fence: string; readonly ahead: number }> {
    const request = { ...this.request, value, waitMs };
    const sentAt = now();
    let isAnswered = false;
    try {
      const method = services.Lock.Acquire;
      const answer = await this.runner.unary({ name: "lock", kind: "read", method, request }, options);
      isAnswered = now() - sentAt < readAttemptMs;
      this.wasQueued = true;
      return answer;
    } finally {
      this.isDoubtful ||= !isAnswered;
    }
  }

  /** Gives it up. If that fails it may be called again, and is tried again as long as the lease lives. */
  async leave(options: CallOptions): Promise<void> {
    const { giveBack, retire } = this.loan;
    try {
      await this.release(options);
    } catch (error) {
      this.isDoubtful = true;
      throw error;
    } finally {
      if (this.isDoubtful) {
        retire();
        this.again ??= this.leaveAgain();
      }
      giveBack();
    }
  }

  private async release(options: CallOptions): Promise<void> {
    const { signal } = this.loan.lease;
    // A lease that has ended has left every row.
    if (signal.aborted) return;
    const operation = {
      name: "release",
      kind: "idempotent",
      method: services.Lock.Release,
      request: this.request,
    } as const;
    try {
      await this.runner.unary(operation, { ...options, signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  private async leaveAgain(): Promise<void> {
    const { signal, ttlMs } = this.loan.lease;
    while (!signal.aborted) {
      await pause(againShare * ttlMs, signal);
      await this.release({}).catch(() => undefined);
    }
  }
}
