import type { BaseContext } from "../base/context.ts";
import { ServiceError } from "../base/error.ts";
import { elementBytes, reserveShare } from "./cost.ts";
import type { MemoryPlan } from "./plan.ts";

/** One use of the heap, and the limit beyond which it is rejected. */
export interface HeapUsage {
  readonly use: string;
  readonly bytes: number;
  readonly bytesMax: number;
  /** Whether a request was rejected recently, although the usage may be low now. */
  readonly isRejecting?: boolean;
  /** Whether the limit is that of another voter, so that more memory for this node would not raise it. */
  readonly isLimitedElsewhere?: boolean;
  /** How to reduce the usage. */
  readonly advice: string;
}

/** The state that every voter keeps on the heap for stored registers. */
export interface StoredState {
  readonly leaseBytes: () => number;
  readonly heldLocks: { readonly bytes: number; has(register: string): boolean };
  /** The least {@link HeapBudget.storedBytesMax} that the other voters last reported. */
  readonly bytesMaxElsewhere: () => number;
}

/** The heap of a stream or a waiting call, with its HTTP/2 stream. */
export const callBytes = 12_000;

/** The shares of the budget. Watches yield to all other uses, down to their minimum, because they can be evicted. */
const shares = {
  calls: 1 / 2,
  locks: 1 / 4,
  /** Leases, held locks and calls together. Their separate limits add up to more than the heap. */
  combined: 5 / 4,
  /** What calls and held locks each keep of that, so that leases cannot stop them entirely. */
  guaranteed: 1 / 16,
  watchesMax: 3 / 2,
  watchesMin: 1 / 5,
};

/** The plan's part for connections includes a session on each. A proxy's connection carries several. */
const sessionsShare = 1 / 3;

/** Divides the heap among the state that grows with clients and outlasts a request timeout. */
export class HeapBudget {
  /** The memory of the watch streams, and of the calls that wait for a lock, an effect or a state. */
  #callBytes = 0;
  /** That of the sessions and administrative streams. They carry deletions and results, so waiting calls must not displace them. */
  #sessionBytes = 0;
  readonly #name: string;
  readonly #bytesMax: number;
  readonly #sessionBytesMax: number;
  readonly #stored: StoredState;

  constructor({ name }: Pick<BaseContext, "name">, { stateBytes, parts }: MemoryPlan, stored: StoredState) {
    this.#name = name;
    this.#bytesMax = stateBytes;
    this.#sessionBytesMax = Math.floor(sessionsShare * parts.connections);
    this.#stored = stored;
  }

  /** Returns the memory that the other uses currently leave for watches. */
  readonly watchBytesMax = (): number => {
    const others = this.#stored.leaseBytes() + this.#stored.heldLocks.bytes + this.#callBytes;
    return Math.max(shares.watchesMin * this.#bytesMax, shares.watchesMax * this.#bytesMax - others);
  };

  /** The memory that this node's calls currently leave for leases and held locks. */
  get storedBytesMax(): number {
    return this.#bytesLeftBy(this.#callBytes);
  }

  /** The memory that calls and held locks currently leave for leases. */
  get leaseBytesMax(): number {
    return this.#bytesLeftOnAllVoters(this.#stored.heldLocks.bytes);
  }

  /** The memory for leases with a reserve for those of workers, without which no backlog of effects could drain. */
  get workerLeaseBytesMax(): number {
    return Math.floor((shares.combined + shares.guaranteed) * this.#bytesMax);
  }

  /** Every use except watches, which the replica reports. */
  get usages(): readonly HeapUsage[] {
    const bytesMax = Math.min(this.#bytesMax, this.leaseBytesMax);
    const isLimitedElsewhere = bytesMax < this.#bytesMax && this.#hasOtherVoterLessMemory;
    const leases = { use: "leases", bytes: this.#stored.leaseBytes(), bytesMax, isLimitedElsewhere };
    return [
      this.#callUsage,
      this.sessionUsage,
      this.#lockUsage,
      { ...leases, advice: "use fewer leases or shorter TTLs" },
    ];
  }

  /** Counts a stream, or a waiting call with the elements of its request, until the returned function is called, exactly once. Throws OVERLOADED. */
  openCall(hasPriority = false, elements = 0): () => void {
    const [usage, bytes] = [this.#callUsage, callBytes + elements * elementBytes];
    if (usage.bytes + bytes > (hasPriority ? 1 + reserveShare : 1) * usage.bytesMax) throw this.#overloadedError(usage);
    this.#callBytes += bytes;
    return () => void (this.#callBytes -= bytes);
  }

  /** Like {@link openCall}, for a session or an administrative stream. */
  openSession(): () => void {
    const usage = this.sessionUsage;
    if (usage.bytes + callBytes > usage.bytesMax) throw this.#overloadedError(usage);
    this.#sessionBytes += callBytes;
    return () => void (this.#sessionBytes -= callBytes);
  }

  /** Throws OVERLOADED unless the lock is already held, or there is memory for another held lock. */
  checkLock(register: string): void {
    const usage = this.#lockUsage;
    if (usage.bytes >= usage.bytesMax && !this.#stored.heldLocks.has(register)) throw this.#overloadedError(usage);
  }

  #bytesLeftBy(otherBytes: number, totalBytes = shares.combined * this.#bytesMax): number {
    return Math.floor(Math.max(shares.guaranteed * this.#bytesMax, totalBytes - otherBytes));
  }

  /** A voter cannot refuse to store what another has admitted. */
  #bytesLeftOnAllVoters(otherBytes: number): number {
    return this.#bytesLeftBy(otherBytes, Math.min(this.storedBytesMax, this.#stored.bytesMaxElsewhere()));
  }

  get #hasOtherVoterLessMemory(): boolean {
    return this.#stored.bytesMaxElsewhere() < this.storedBytesMax;
  }

  get #bytesLeftForCalls(): number {
    return this.#bytesLeftBy(this.#stored.leaseBytes() + this.#stored.heldLocks.bytes);
  }

  get #callUsage(): HeapUsage {
    return {
      use: "watch streams and waiting calls",
      bytes: this.#callBytes,
      bytesMax: Math.min(Math.floor(shares.calls * this.#bytesMax), this.#bytesLeftForCalls),
      advice: "spread the clients over the voters",
    };
  }

  get sessionUsage(): HeapUsage {
    const bytesMax = this.#sessionBytesMax;
    return { use: "sessions", bytes: this.#sessionBytes, bytesMax, advice: "share one client per process" };
  }

  get #lockUsage(): HeapUsage {
    const bytesLeft = this.#bytesLeftOnAllVoters(this.#stored.leaseBytes());
    const bytesMax = Math.min(Math.floor(shares.locks * this.#bytesMax), bytesLeft);
    const isLimitedElsewhere = bytesMax === bytesLeft && this.#hasOtherVoterLessMemory;
    return {
      use: "held locks",
      bytes: this.#stored.heldLocks.bytes,
      bytesMax,
      isLimitedElsewhere,
      advice: "release some locks",
    };
  }

  #overloadedError({ use, bytesMax, advice }: HeapUsage): ServiceError {
    const problem = `${use} have reached their memory limit of ${bytesMax} bytes on ${this.#name}`;
    return new ServiceError("OVERLOADED", `${problem}; ${advice}, or give the nodes more memory`, {
      limit: String(bytesMax),
    });
  }
}
