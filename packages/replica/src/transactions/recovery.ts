import type { Register } from "@quorate/synod";
import type { Clock, Random } from "../api/ports.ts";
import type { IndexWindow, LocalIndex } from "../api/local-index.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { replicaQueues } from "../indexing/items.ts";
import { type LockResolver, storedTransactionState } from "./lock-resolver.ts";

export interface TransactionRecoveryOptions extends Pick<Dependencies, "ignoreOperationError"> {
  readonly lockResolver: Pick<LockResolver, "resolveLock" | "resolveCommitRecord">;
  /** Returns a key's register from the local store. */
  readonly registerOf: (key: string) => Promise<Register | undefined>;
  /** Whether the local store is a member. A removed store keeps its stale locks forever. */
  readonly isMember: () => boolean;
  readonly index: Pick<LocalIndex, "openWindow" | "count" | "subscribe">;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: ReadLimits;
}

/**
 * The age at which a lock or commit record is considered abandoned, and the random delay that each node adds. The age
 * is generous, because a blocked operation resolves the lock itself, and a slow transaction would otherwise be aborted
 * on every attempt.
 */
const abandonedAfterMs = 5_000;
const jitterMs = 1_000;

/** The interval between checks, and the maximum number of registers that are resolved concurrently. */
export const checkIntervalMs = 250;
export const concurrencyMax = 64;

/** A register in the index window, and when to check it. */
interface TrackedRegister {
  readonly position: string;
  dueAtMs: number;
}

/**
 * Resolves abandoned transactions in the background: locks and commit records that have been in the local store for too
 * long (R23).
 */
export class TransactionRecovery {
  readonly #options: TransactionRecoveryOptions;
  readonly #tracked = new Map<string, TrackedRegister>();
  readonly #window: IndexWindow;
  readonly #unsubscribe: () => void;
  #cancel: (() => void) | undefined;
  #isStopped = false;

  constructor(options: TransactionRecoveryOptions) {
    this.#options = options;
    const { index, clock, random } = options;
    let lastWrittenAtMs = clock.now();
    this.#unsubscribe = index.subscribe(replicaQueues.transactions, ({ kind }) => {
      if (kind !== "removed") lastWrittenAtMs = clock.now();
    });
    this.#window = index.openWindow({
      queue: replicaQueues.transactions,
      // The wait restarts when one transaction replaces another, because a busy key may never be unlocked.
      onEnter: ({ key, position }, isOwn) => {
        // An entry that was read from the store has aged there. A backlog would otherwise take one wait per window.
        const sinceMs = isOwn === undefined ? lastWrittenAtMs : clock.now();
        this.#tracked.set(key, { position, dueAtMs: sinceMs + abandonedDelayMs(random) });
        this.#scheduleCheck();
      },
      onLeave: ({ key }) => this.#tracked.delete(key),
    });
  }

  /** The number of registers in the local store that have a lock or a commit record. */
  get size(): number {
    return this.#options.index.count(replicaQueues.transactions);
  }

  stop(): void {
    this.#unsubscribe();
    this.#window.close();
    this.#isStopped = true;
    this.#cancel?.();
  }

  #scheduleCheck(): void {
    if (this.#cancel !== undefined || this.#isStopped || this.#tracked.size === 0) return;
    this.#cancel = this.#options.clock.after(checkIntervalMs, () => {
      void this.#resolveDue().finally(() => {
        this.#cancel = undefined;
        this.#scheduleCheck();
      });
    });
  }

  async #resolveDue(): Promise<void> {
    if (!this.#options.isMember()) return;
    const nowMs = this.#options.clock.now();
    const dueMax = unsizedReadsMax(this.#options.limits, concurrencyMax);
    const due = [...this.#tracked].filter(([, { dueAtMs }]) => dueAtMs <= nowMs).slice(0, dueMax);
    await Promise.all(due.map(([key]) => this.#resolveRegister(key).catch(this.#options.ignoreOperationError)));
  }

  async #resolveRegister(key: string): Promise<void> {
    const { lockResolver, registerOf, clock, random } = this.#options;
    const state = storedTransactionState(await registerOf(key));
    const tracked = this.#tracked.get(key);
    if (state === undefined || tracked === undefined) return;
    this.#window.postpone(tracked, checkIntervalMs);
    try {
      if (state.commitRecord !== undefined) await lockResolver.resolveCommitRecord(key, state.commitRecord);
      else if (state.lock !== undefined) await lockResolver.resolveLock(key, state.lock);
    } finally {
      // The wait begins after the attempt, or every member would repeat one that times out without a pause.
      tracked.dueAtMs = clock.now() + abandonedDelayMs(random);
    }
  }
}

/** Returns how long to leave an unfinished transaction alone. The random part makes it likely that one node resolves it. */
export function abandonedDelayMs(random: Random): number {
  return abandonedAfterMs + (random.uint32() / 2 ** 32) * jitterMs;
}
