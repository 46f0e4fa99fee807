import { invalid, requireOptions } from "../input/validate.ts";
import { type Holder, type Lock, type LockOptions, type Locks, holderOf, holders } from "./lock.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** Who leads, as long as it lives. An election is the lock of the same name. */
export interface Election {
  readonly name: string;
  /** Waits until this process leads, through any outage, unless `signal` or `timeoutMs` ends the wait. Observers see the proposal. */
  campaign(proposal: string, options?: Omit<LockOptions, "value">): Promise<Leadership>;
  /** Who leads; undefined if nobody does. */
  leader(options?: CallOptions): Promise<Leader | undefined>;
  /** Tells who leads, and then each other leader, for `for await`; undefined while there is none. */
  observe(options?: Pick<CallOptions, "signal">): AsyncIterableIterator<Leader | undefined>;
}

/** See {@link Lock}: the fence is the number to send along with whatever only the leader may do. */
export interface Leadership extends Pick<Lock, "fence" | "signal">, AsyncDisposable {
  resign(): Promise<void>;
}

export interface Leader {
  readonly fence: number;
  readonly proposal: string;
}

export function electionOf(runner: Runner, locks: Locks, name: string): Election {
  return {
    name,
    async campaign(proposal, options = {}) {
      requireOptions(options, "ttlMs");
      if (proposal !== undefined && typeof proposal !== "string") {
        throw invalid(`proposal must be a string, got ${typeof proposal}`);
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
      return leaderIn(await holderOf(runner, name, options));
    },
    async *observe(options) {
      for await (const holder of holders(runner, name, options)) yield leaderIn(holder);
    },
  };
}

function leaderIn(holder: Holder | undefined): Leader | undefined {
  return holder && { fence: holder.fence, proposal: holder.value };
}
