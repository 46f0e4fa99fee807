import { services } from "@quorate/protos/calls";
import { readAttemptMs } from "../limits.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { now, pause } from "../wait.ts";
import type { Lease } from "./lease.ts";
import type { Loan } from "./shared.ts";

/** The interval between repeated releases, as a fraction of the lease's TTL. */
const againShare = 1 / 3;

/** An entry in the wait queue of a lock. The first entry holds the lock. */
export class Place {
  /** Whether a node has confirmed the entry. */
  wasQueued = false;
  private readonly runner: Runner;
  private readonly loan: Loan;
  private readonly request: { readonly name: string; readonly lease: string; readonly by: string };
  /**
   * Whether an abandoned request could still create the entry. A paused node can process the request after the entry
   * was released. The entry would then block the lock for as long as the shared lease serves other locks.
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

  /** Joins the queue if necessary, and waits for the lock. */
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

  /**
   * Leaves the queue. After a failure it can be called again, and is also retried in the background until the lease
   * ends.
   */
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
    // The end of a lease removes all of its queue entries.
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
