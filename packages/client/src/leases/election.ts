import { invalidArgument, requireOptions } from "../input/validate.ts";
import { type Holder, type Lock, type LockOptions, type Locks, fetchHolder, watchHolder } from "./lock.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** A leader election. It is implemented as the lock with the same name: the holder is the leader. */
export interface Election {
  readonly name: string;
  /**
   * Waits until this process is the leader. Keeps waiting through cluster outages, unless `signal` or `timeoutMs` ends
   * the wait. Observers see `proposal` as the leader's value.
   */
  campaign(proposal: string, options?: Omit<LockOptions, "value">): Promise<Leadership>;
  /** Returns the current leader, or undefined if there is none. */
  leader(options?: CallOptions): Promise<Leader | undefined>;
  /** Yields the current leader and then each change of leader. Yields undefined when there is no leader. */
  observe(options?: Pick<CallOptions, "signal">): AsyncIterableIterator<Leader | undefined>;
}

/**
 * This process's term as leader. Send the fencing token `fence` with every request that only the leader may make; see
 * {@link Lock}.
 */
export interface Leadership extends Pick<Lock, "fence" | "signal">, AsyncDisposable {
  /** Gives up leadership, so that the next candidate becomes the leader. */
  resign(): Promise<void>;
}

/** The current leader of an election. */
export interface Leader {
  /** The leader's fencing token. */
  readonly fence: number;
  /** The value that the leader passed to `campaign`. */
  readonly proposal: string;
}

export function createElection(runner: Runner, locks: Locks, name: string): Election {
  return {
    name,
    async campaign(proposal, options = {}) {
      requireOptions(options, { ttlMs: true });
      if (proposal !== undefined && typeof proposal !== "string") {
        throw invalidArgument(`\`proposal\` must be a string, got ${typeof proposal}`);
      }
      const lock = await locks.acquire(name, { ...options, value: proposal }, true);
      return {
        fence: lock.fence,
        get signal() {
          return lock.signal;
        },
        resign: () => lock.release(),
        [Symbol.asyncDispose]: () => lock.release(),
      };
    },
    async leader(options) {
      return toLeader(await fetchHolder(runner, name, options));
    },
    async *observe(options) {
      for await (const holder of watchHolder(runner, name, options)) yield toLeader(holder);
    },
  };
}

function toLeader(holder: Holder | undefined): Leader | undefined {
  return holder && { fence: holder.fence, proposal: holder.value };
}
