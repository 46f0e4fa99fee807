import { services } from "@quorate/protos/calls";
import { readAttemptMs } from "../limits.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { mayTakeEffect } from "../operations/sent-attempts.ts";
import { sleep } from "../wait.ts";
import type { Lease } from "./lease.ts";
import type { JoinLimiter } from "./lock-joins.ts";
import { longPoll } from "./long-poll.ts";
import type { LeaseRef } from "./shared-leases.ts";

/** The interval between repeated releases, as a fraction of the lease's TTL. */
const releaseIntervalFraction = 1 / 3;

/**
 * How long the request that joins the queue waits for the lock. It is well below the timeout of a read attempt, so that
 * a busy node can still respond in time.
 */
const joinMs = 250;

/** The rounds for which a join may last. One that loses the race for a new lock can take about ten. */
const joinRoundsMax = 16;

/** The position of an entry in the wait queue. */
export interface QueuePosition {
  readonly acquired: boolean;
  readonly fence: string;
  readonly ahead: number;
}

/** An entry in the wait queue of a lock. The first entry holds the lock. */
export class QueueEntry {
  /** The fencing token of the entry, once a node has confirmed it. */
  private fence: string | undefined;
  private readonly runner: Runner;
  private readonly joins: JoinLimiter;
  private readonly leaseRef: LeaseRef;
  private readonly request: { readonly name: string; readonly lease: string; readonly by: string };
  /**
   * Whether an abandoned request could still create the entry. A paused node can process the request after the entry
   * was released. The entry would then block the lock for as long as the shared lease serves other locks.
   */
  private isInDoubt = false;
  /** Whether a request to join the queue has an unknown outcome. It may take effect even after a release. */
  private hasUnresolvedJoin = false;
  /** Whether a node has created the entry, and none has confirmed its removal. */
  private isStored = false;
  private repeatedRelease: Promise<void> | undefined;

  constructor(runner: Runner, joins: JoinLimiter, name: string, leaseRef: LeaseRef) {
    this.joins = joins;
    this.runner = runner;
    this.leaseRef = leaseRef;
    this.request = { name, lease: leaseRef.lease.id, by: this.runner.platform.uuid().slice(0, 13) };
  }

  get lease(): Lease {
    return this.leaseRef.lease;
  }

  /** Whether a node has confirmed the entry. */
  get wasQueued(): boolean {
    return this.fence !== undefined;
  }

  /** Whether the entry may be in the queue, now or later. */
  get mayExist(): boolean {
    return this.isStored || this.hasUnresolvedJoin;
  }

  /** Joins the queue if necessary, and waits for the lock. It may return before `endsAt` without the lock. */
  wait(value: string, endsAt: number, call: () => CallOptions): Promise<QueuePosition> {
    if (this.fence === undefined) {
      return this.joins.run(this.request.name, endsAt - this.runner.platform.now(), call().signal, (isBusy) =>
        this.join(value, isBusy ? 0 : Math.min(joinMs, endsAt - this.runner.platform.now()), call()),
      );
    }
    const request = { ...this.request, value, resumeFence: this.fence };
    // A wait can fail because the lease has ended, so the next lock must not share it.
    const onAbandoned = (): void => void (this.isInDoubt = true);
    const wait = {
      name: "lock",
      method: services.Lock.Acquire,
      request,
      endsAt,
      until: this.lease.signal,
      onAbandoned,
    };
    return longPoll(this.runner, wait, call());
  }

  /**
   * Joins the queue. This first call is short, because a node removes the entry if the connection breaks before it has
   * responded.
   */
  private async join(value: string, waitMs: number, options: CallOptions): Promise<QueuePosition> {
    const request = { ...this.request, value, waitMs: Math.max(0, Math.floor(waitMs)) };
    const sentAt = this.runner.platform.now();
    // An abandoned join has an unknown outcome, so a distant node gets more time. Half is left for another endpoint.
    const { timeoutMs } = this.runner.resolveOptions("lock", options);
    const attemptMs = Math.max(readAttemptMs, Math.min(joinRoundsMax * this.leaseRef.lease.roundMs, timeoutMs / 2));
    let isAnswered = false;
    try {
      const response = await this.runner.runUnary("lock", "read", services.Lock.Acquire, request, options, {
        attemptMs,
        onAttempt: (result) => {
          if (result.kind === "answered") this.isStored = true;
          else this.hasUnresolvedJoin ||= mayTakeEffect(result);
        },
      });
      isAnswered = this.runner.platform.now() - sentAt < attemptMs;
      this.fence = response.fence;
      return response;
    } finally {
      this.isInDoubt ||= !isAnswered || this.hasUnresolvedJoin;
    }
  }

  /**
   * Leaves the queue. After a failure it can be called again, and is also retried in the background until the lease
   * ends.
   */
  async leave(options: CallOptions): Promise<void> {
    const { release, retire } = this.leaseRef;
    try {
      await this.release(options);
    } catch (error) {
      this.isInDoubt = true;
      throw error;
    } finally {
      if (this.isInDoubt) {
        retire();
        if (this.repeatedRelease === undefined) this.repeatedRelease = this.releaseUntilLeaseEnds();
      }
      release();
    }
  }

  private async release(options: CallOptions): Promise<void> {
    const { signal } = this.leaseRef.lease;
    // The end of a lease removes all of its queue entries.
    if (signal.aborted) return;
    try {
      await this.runner.runUnary("release", "idempotent", services.Lock.Release, this.request, { ...options, signal });
      this.isStored = false;
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  private async releaseUntilLeaseEnds(): Promise<void> {
    const { signal, ttlMs } = this.leaseRef.lease;
    while (!signal.aborted) {
      await sleep(this.runner.platform, releaseIntervalFraction * ttlMs, signal);
      await this.release({}).catch(() => undefined);
    }
  }
}
