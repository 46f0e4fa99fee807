import type { Register } from "@quorate/synod";
import type { Clock, Random } from "../api/ports.ts";
import type { TransactionState } from "../encoding/transaction-state.ts";
import { type LockResolver, storedTransactionState } from "./lock-resolver.ts";

export interface TransactionRecoveryOptions {
  readonly lockResolver: Pick<LockResolver, "resolveLock" | "resolveCommitRecord">;
  /** Returns a key's register from the local store. */
  readonly registerOf: (key: string) => Promise<Register | undefined>;
  /** Whether the local store is a member. A removed store keeps its stale locks forever. */
  readonly isMember: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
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

/** The maximum number of registers tracked. Others are resolved when an operation encounters them. */
const trackedMax = 65_536;

/** A tracked register: its oldest unfinished transaction, and when to check it. */
interface TrackedRegister {
  readonly transaction: string;
  readonly dueAtMs: number;
}

/**
 * Resolves abandoned transactions in the background: locks and commit records that have been in the local store for too
 * long (R23).
 */
export class TransactionRecovery {
  readonly #options: TransactionRecoveryOptions;
  readonly #tracked = new Map<string, TrackedRegister>();
  #cancel: (() => void) | undefined;
  #isStopped = false;

  constructor(options: TransactionRecoveryOptions) {
    this.#options = options;
  }

  /** The number of registers in the local store that have a lock or a commit record. */
  get size(): number {
    return this.#tracked.size;
  }

  /** Called when a register is written to or found in the local store. */
  track(key: string, register: Register | undefined): void {
    const state = storedTransactionState(register);
    if (state === undefined) {
      if (this.#tracked.size > 0) this.#tracked.delete(key);
      return;
    }
    const known = this.#tracked.get(key);
    // Compare ids: one transaction can replace another within a round, so a busy key may never be unlocked.
    if (known?.transaction === oldestTransactionOf(state) || (known === undefined && this.#tracked.size >= trackedMax))
      return;
    this.#scheduleResolution(key, oldestTransactionOf(state));
    this.#scheduleCheck();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #scheduleResolution(key: string, transaction: string): void {
    const { clock, random } = this.#options;
    const dueAtMs = clock.now() + abandonedDelayMs(random);
    this.#tracked.set(key, { transaction, dueAtMs });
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
    const due: string[] = [];
    for (const [key, { dueAtMs }] of this.#tracked) {
      if (dueAtMs <= nowMs && due.length < concurrencyMax) due.push(key);
    }
    await Promise.all(due.map((key) => this.#resolveRegister(key).catch(() => undefined)));
  }

  async #resolveRegister(key: string): Promise<void> {
    const { lockResolver, registerOf } = this.#options;
    const state = storedTransactionState(await registerOf(key));
    if (state === undefined) return void this.#tracked.delete(key);
    // Check again later, whatever the result of this attempt.
    this.#scheduleResolution(key, oldestTransactionOf(state));
    if (state.commitRecord !== undefined) await lockResolver.resolveCommitRecord(key, state.commitRecord);
    else if (state.lock !== undefined) await lockResolver.resolveLock(key, state.lock);
  }
}

/** Returns how long to leave an unfinished transaction alone. The random part makes it likely that one node resolves it. */
export function abandonedDelayMs(random: Random): number {
  return abandonedAfterMs + (random.uint32() / 2 ** 32) * jitterMs;
}

/** Returns the id of a register's oldest transaction. A commit record is older than a lock on the same register. */
function oldestTransactionOf({ commitRecord, lock }: TransactionState): string {
  return (commitRecord ?? lock)?.transaction ?? "";
}
