import type { Clock } from "@quorate/replica";
import { ServiceError } from "../base/error.ts";
import type { Lock, QueueEntry } from "../leases/content.ts";
import { HolderIndex } from "./lock-holders.ts";
import { fencingTokensOf } from "./queue-pages.ts";

/** A node rereads each awaited lock at this interval, in case its store has missed a write. */
const checkMs = 1_000;

/** What a request waits for. It has either `fence` or `otherThan`. */
export interface Wait {
  /** Wait until the entry with this fencing token holds the lock or has left the queue. */
  readonly fence?: number;
  /** Wait until the holder's fencing token differs from this one. A free lock has the token 0. */
  readonly otherThan?: number;
  /** The time of the node's clock at which the wait ends anyway. */
  readonly until: number;
  readonly signal: AbortSignal | undefined;
  /** The caller can continue on another node, so {@link LockWaiters.failOver} ends the wait. */
  readonly failsOver?: boolean;
}

/**
 * The requests that wait for locks on this node. All requests for a lock share its reads, and a change of holder wakes
 * only the new holder and the requests that watch the holder. A write to the local store may not be chosen, so it only
 * triggers a linearizable read.
 */
export class LockWaiters {
  readonly #clock: Clock;
  readonly #hasLease: (id: string) => boolean;
  readonly #locks = new Map<string, AwaitedLock>();
  readonly #holders = new HolderIndex();
  #isStopped = false;

  /** `hasLease` tells whether the local store has a lease. */
  constructor(clock: Clock, hasLease: (id: string) => boolean) {
    this.#clock = clock;
    this.#hasLease = hasLease;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Resolves with a state of the lock that was read during the call. `read` must remove expired holders. */
  wait(register: string, wait: Wait, read: () => Promise<Lock>): Promise<Lock> {
    if (this.#isStopped) return read();
    const owner: AwaitedLockOwner = {
      read,
      onHolder: (lease) => this.#holders.set(register, lease),
      onIdle: () => {
        this.#locks.delete(register);
        this.#holders.set(register, undefined);
      },
    };
    return this.#locks.getOrInsertComputed(register, () => new AwaitedLock(this.#clock, owner)).add(wait);
  }

  /** Must be called when the local store writes a lock. */
  lockStored(register: string, lock: Lock | undefined): void {
    const holder = lock?.places[0];
    this.#locks.get(register)?.stored(holder, holder === undefined || this.#hasLease(holder.lease));
  }

  /** Must be called when the local store deletes a lease. */
  leaseEnded(id: string): void {
    for (const register of this.#holders.heldBy(id)) this.#locks.get(register)?.reread();
  }

  /**
   * Fails the waits that can continue on another node. Must be called when this node stops serving, for example without
   * a quorum, because it would miss the next change of holder.
   */
  failOver(): void {
    if (this.#locks.size === 0) return;
    const error = new ServiceError("NO_QUORUM", "this node cannot serve requests; continue waiting on another node");
    for (const awaited of this.#locks.values()) awaited.failOver(error);
  }

  /** Ends all current and future waits early. */
  stop(): void {
    this.#isStopped = true;
    for (const awaited of this.#locks.values()) awaited.endAll();
  }
}

interface Waiter extends Wait {
  /** The number of reads that had started when the wait began. Only later reads can resolve it. */
  readonly after: number;
  /** The wait is over, and takes the result of the next read. */
  isDue: boolean;
  readonly resolve: (lock: Lock) => void;
  readonly reject: (error: unknown) => void;
}

interface AwaitedLockOwner {
  readonly read: () => Promise<Lock>;
  readonly onHolder: (lease: string | undefined) => void;
  /** Called once, when no request waits and no read is in flight. */
  readonly onIdle: () => void;
}

/** The requests that wait for one lock. At most one read is in flight. */
class AwaitedLock {
  readonly #clock: Clock;
  readonly #owner: AwaitedLockOwner;
  readonly #waiters = new Set<Waiter>();
  /** The holder's fencing token in the last write of the local store, which may be ahead of the reads. */
  #stored: number | undefined;
  /** The delay before a read is repeated because it did not show the local store's last write. */
  #retryMs = 0;
  #cancelRetry: () => void = () => {};
  #reads = 0;
  #latest: { readonly number: number; readonly lock: Lock } | undefined;
  #isReading = false;
  #mustReread = false;
  #cancelCheck: () => void;

  constructor(clock: Clock, owner: AwaitedLockOwner) {
    this.#clock = clock;
    this.#owner = owner;
    this.#cancelCheck = clock.after(checkMs, () => this.#rereadPeriodically());
  }

  add(wait: Wait): Promise<Lock> {
    const { promise, resolve, reject } = Promise.withResolvers<Lock>();
    const { fence = 0, until, signal } = wait;
    const remainingMs = until - this.#clock.now();
    const isDue = remainingMs <= 0 || signal?.aborted === true;
    const waiter: Waiter = { ...wait, after: this.#reads, isDue, resolve, reject };
    this.#waiters.add(waiter);
    // The local store may have recorded the change of holder before this call.
    if (isDue || this.#latest === undefined || fence <= Math.max(this.#stored ?? 0, holderTokenOf(this.#latest.lock)))
      this.reread();
    if (isDue) return promise;
    const endWait = (): void => this.#endWait(waiter);
    const cancelTimer = this.#clock.after(remainingMs, endWait);
    signal?.addEventListener("abort", endWait);
    return promise.finally(() => {
      cancelTimer();
      signal?.removeEventListener("abort", endWait);
    });
  }

  stored(holder: QueueEntry | undefined, hasLease: boolean): void {
    const fence = holder?.fence ?? 0;
    if (fence !== this.#stored) this.#retryMs = 0;
    this.#stored = fence;
    this.#owner.onHolder(holder?.lease);
    if (!hasLease) this.reread();
    else if (!this.#isReading && this.#satisfiesAnyWaiter(fence)) this.reread();
  }

  reread(): void {
    this.#mustReread = true;
    if (!this.#isReading) void this.#readUntilCurrent();
  }

  endAll(): void {
    for (const waiter of this.#waiters) this.#endWait(waiter);
  }

  failOver(error: ServiceError): void {
    this.#failWaiters(({ failsOver }) => failsOver === true, error);
    if (!this.#isReading) this.#closeIfIdle();
  }

  #endWait(waiter: Waiter): void {
    if (!this.#waiters.has(waiter)) return;
    const latest = this.#latest;
    // A read in flight may be about to grant the lock, so the waiter stays for its result.
    if (latest !== undefined && latest.number > waiter.after && !this.#isReading) {
      this.#waiters.delete(waiter);
      waiter.resolve(latest.lock);
      this.#closeIfIdle();
      return;
    }
    waiter.isDue = true;
    if (!this.#isReading || this.#reads === waiter.after) this.reread();
  }

  #satisfiesAnyWaiter(holder: number): boolean {
    return this.#waiters.values().some((waiter) => isSatisfied(waiter, holder));
  }

  async #readUntilCurrent(): Promise<void> {
    while (this.#mustReread && this.#waiters.size > 0) {
      const number = ++this.#reads;
      this.#isReading = true;
      this.#mustReread = false;
      try {
        this.#resolveWaiters(number, await this.#owner.read());
      } catch (error) {
        this.#failWaiters(({ after }) => after < number, error);
      }
    }
    this.#isReading = false;
    this.#retryIfBehind();
    this.#closeIfIdle();
  }

  /**
   * Rereads with backoff while the reads lag behind the local store, which reports a write only once, possibly before a
   * quorum has it.
   */
  #retryIfBehind(): void {
    this.#cancelRetry();
    if (this.#stored === undefined || this.#retryMs >= checkMs || !this.#satisfiesAnyWaiter(this.#stored)) return;
    this.#cancelRetry = this.#clock.after(this.#retryMs, () => this.reread());
    this.#retryMs = 2 * this.#retryMs + 1;
  }

  #resolveWaiters(number: number, lock: Lock): void {
    const fence = holderTokenOf(lock);
    this.#latest = { number, lock };
    if (fence > (this.#stored ?? 0)) this.#owner.onHolder(lock.places[0]?.lease);
    const queued = new Set(fencingTokensOf(lock));
    for (const waiter of this.#waiters) {
      const isOver =
        waiter.isDue || isSatisfied(waiter, fence) || (waiter.fence !== undefined && !queued.has(waiter.fence));
      if (isOver && waiter.after < number) {
        this.#waiters.delete(waiter);
        waiter.resolve(lock);
      } else if (waiter.fence === fence) this.#mustReread = true;
    }
  }

  #failWaiters(isAffected: (waiter: Waiter) => boolean, error: unknown): void {
    for (const waiter of this.#waiters) {
      if (!isAffected(waiter)) continue;
      this.#waiters.delete(waiter);
      waiter.reject(error);
    }
  }

  #rereadPeriodically(): void {
    this.#cancelCheck = this.#clock.after(checkMs, () => this.#rereadPeriodically());
    if (!this.#isReading) this.reread();
  }

  #closeIfIdle(): void {
    if (this.#waiters.size > 0) return;
    this.#cancelCheck();
    this.#cancelRetry();
    this.#owner.onIdle();
  }
}

function holderTokenOf({ places }: Lock): number {
  return places[0]?.fence ?? 0;
}

/** Whether a wait is over if the holder has this fencing token, which is 0 for a free lock. */
function isSatisfied({ fence, otherThan }: Wait, holder: number): boolean {
  return fence === undefined ? holder !== otherThan : holder === 0 || holder >= fence;
}
