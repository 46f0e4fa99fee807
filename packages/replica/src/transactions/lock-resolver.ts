import { BoundedMap, MultiMap, backoffMs, waitForCallback, withDeadline, withTimeout } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Applied } from "../api/change.ts";
import { notAppliedError } from "../api/error.ts";
import type { ReplicaLimits } from "../api/replica.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { decodeContentIfValid, hasTransactionState } from "../encoding/envelope.ts";
import type { CommitRecord, Lock, TransactionState } from "../encoding/transaction-state.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { abortUnlessCommitted, removeCommitRecord, unlockStep } from "./steps.ts";

/** Receives a key's revision and version after a committed transaction, or undefined if they are unknown. */
export type OnKey = (key: string, result: Omit<Applied<unknown>, "output"> | undefined) => void;

export interface LockResolverOptions
  extends Pick<Dependencies, "phaseMs" | "clock" | "failpoint" | "ignoreOperationError">,
    LocalSizesOptions {
  readonly proposer: Pick<Proposer, "runStep">;
  readonly limits: Pick<Dependencies["limits"], "waitingBytesMax">;
  /** Returns a key's register from the local store, if it is cached. */
  readonly cachedRegisterOf: (key: string) => Register | undefined;
}

/**
 * The failpoints of a transaction, in the order in which its coordinator reaches them: it has its first lock, or has
 * claimed its keys; it has all locks or promises; it is decided; its keys are updated, or its commit is acknowledged.
 */
export const transactionFailpoints = ["txn-home-held", "txn-held", "txn-decided", "txn-finished"] as const;
export type TransactionFailpoint = (typeof transactionFailpoints)[number];

/**
 * A conflicting operation waits for a transaction for this long, or for `phases` phase latencies if that is longer,
 * before it aborts the transaction. The time doubles with each attempt.
 */
const timeoutMs = 100;
const phases = 12;
const timeoutMsMax = 4_000;
const doublingsMax = 5;

/** How long the cleanup of a transaction is attempted. Whatever remains is left to later operations. */
export const cleanupTimeoutMs = 5_000;

/** The maximum number of transactions whose first conflict time is tracked. */
const trackedMax = 4_096;

/** A lagging local store is checked again after 1/`lagShare` of the time since the first conflict. */
const lagShare = 4;

interface Waiter {
  readonly isFree: (state: TransactionState | undefined) => boolean;
  readonly wake: () => void;
}

/**
 * Resolves the transactions whose locks block other operations, so that a crashed coordinator blocks nothing for long
 * (R23).
 */
export class LockResolver {
  readonly #options: LockResolverOptions;
  readonly #waiting = new MultiMap<string, Waiter>();
  /** When each transaction first blocked an operation. */
  readonly #firstBlockedAtMs = new BoundedMap<string, number>(trackedMax);
  /** The running resolutions, by transaction and key. */
  readonly #resolutions = new Map<string, Promise<void>>();
  #isStopped = false;

  constructor(options: LockResolverOptions) {
    this.#options = options;
  }

  /** Called when the local store has durably written a register, which may have been unlocked. */
  onWritten(key: string, register: Register | undefined): void {
    if (this.#waiting.size === 0) return;
    const waiting = this.#waiting.get(key);
    if (waiting.size === 0) return;
    const state = storedTransactionState(register);
    for (const { isFree, wake } of waiting) if (isFree(state)) wake();
  }

  /** Wakes all waiters. Their next attempt fails because the node has stopped. */
  stop(): void {
    this.#isStopped = true;
    for (const [, waiting] of this.#waiting) for (const { wake } of waiting) wake();
  }

  /**
   * Resolves when the lock may have been released, because its transaction finished or was aborted for taking too long.
   * The caller must check again. Rejects at the deadline.
   */
  async waitForUnlock(key: string, lock: Lock, deadline: number): Promise<void> {
    const isFree = (state: TransactionState | undefined) => state?.lock?.transaction !== lock.transaction;
    await this.#waitOrResolve(key, lock, isFree, deadline, () => this.resolveLock(key, lock));
  }

  /** Like `waitForUnlock`, for the commit record on a primary key. */
  async waitForCommitRecordRemoval(primaryKey: string, commitRecord: CommitRecord, deadline: number): Promise<void> {
    const isFree = (state: TransactionState | undefined) =>
      state?.commitRecord?.transaction !== commitRecord.transaction;
    const blocker = { transaction: commitRecord.transaction, attempt: 0 };
    await this.#waitOrResolve(primaryKey, blocker, isFree, deadline, () =>
      this.resolveCommitRecord(primaryKey, commitRecord),
    );
  }

  async #waitOrResolve(
    key: string,
    { transaction, attempt }: Pick<Lock, "transaction" | "attempt">,
    isFree: Waiter["isFree"],
    deadline: number,
    resolve: () => Promise<void>,
  ): Promise<void> {
    const { clock, phaseMs } = this.#options;
    const firstBlockedAtMs = this.#firstBlockedAtMs.getOrInsertComputed(transaction, () => clock.now());
    // The time for which the transaction may hold its locks before this node aborts it.
    const waitMs = backoffMs(Math.max(timeoutMs, phases * phaseMs()), Math.min(attempt, doublingsMax), timeoutMsMax);
    const untilMs = Math.min(firstBlockedAtMs + waitMs, deadline);
    if (await this.#waitForLocalUnlock(key, isFree, firstBlockedAtMs, untilMs)) return;
    const timeoutError = () => {
      const detail = `timed out waiting for the transaction that has locked ${JSON.stringify(key)}; it is safe to try again`;
      return notAppliedError("NO_QUORUM", detail);
    };
    // Waiters with short deadlines would otherwise abort every attempt of a slow transaction.
    if (deadline < firstBlockedAtMs + waitMs) throw timeoutError();
    // Operation errors are ignored here, because the caller's next attempt reports them.
    const resolution = resolve().catch(this.#options.ignoreOperationError);
    await withDeadline(clock, deadline, resolution, timeoutError);
  }

  /** Resolves a lock's transaction according to its primary key, and unlocks the key. */
  resolveLock(key: string, lock: Lock): Promise<void> {
    const name = `${lock.transaction} ${key}`;
    const start = () => this.#resolveLock(key, lock).finally(() => this.#resolutions.delete(name));
    return this.#resolutions.getOrInsertComputed(name, start);
  }

  /**
   * Resolves the transaction of a commit record that was found in the local store. Only a minority may have accepted
   * that record, so a round on the primary key decides whether the transaction has committed (R23).
   */
  async resolveCommitRecord(primaryKey: string, commitRecord: CommitRecord): Promise<void> {
    const { proposer, clock } = this.#options;
    const { output: status } = await proposer.runStep(
      primaryKey,
      abortUnlessCommitted(commitRecord.transaction),
      clock.now() + cleanupTimeoutMs,
    );
    if (status.kind !== "decided") return;
    const keys = status.commitRecord.secondaryUpdates.map(({ key }) => key);
    await this.applySecondaryUpdates(primaryKey, status.commitRecord, await loadSizes(this.#options, keys));
  }

  /**
   * Updates the secondary keys of a committed transaction, then removes its commit record, which must be known to be
   * chosen. `onUnlocked` is called as soon as the removal is queued, so that the next lock request for the primary key
   * shares that round. `sizes` has the sizes of the keys' values, which pace the updates.
   */
  async applySecondaryUpdates(
    primaryKey: string,
    { transaction, secondaryUpdates }: CommitRecord,
    sizes: ReadonlyMap<string, number>,
    onUnlocked?: () => void,
  ): Promise<void> {
    const { proposer, clock, failpoint, limits } = this.#options;
    let deadline = clock.now() + cleanupTimeoutMs;
    const steps = new PacedSteps(limits);
    for (const { key, write } of secondaryUpdates) {
      if (steps.isFull) {
        await steps.drain();
        deadline = clock.now() + cleanupTimeoutMs;
      }
      steps.add(sizes.get(key) ?? 0, proposer.runStep(key, unlockStep(transaction, write), deadline));
    }
    await steps.drain();
    await failpoint("txn-finished" satisfies TransactionFailpoint);
    const dropped = proposer.runStep(primaryKey, removeCommitRecord(transaction), deadline);
    onUnlocked?.();
    await dropped;
  }

  async #resolveLock(key: string, { transaction, primaryKey }: Lock): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + cleanupTimeoutMs;
    // A quorum read is not enough, because a transaction that still locks its primary key must be aborted (R23).
    const { output: status } = await proposer.runStep(primaryKey, abortUnlessCommitted(transaction), deadline);
    if (key === primaryKey) return;
    const update =
      status.kind === "decided" ? status.commitRecord.secondaryUpdates.find((one) => one.key === key) : undefined;
    await proposer.runStep(key, unlockStep(transaction, update?.write), deadline);
  }

  /** Resolves with whether the local store shows the key as unlocked before `untilMs`. */
  async #waitForLocalUnlock(key: string, isFree: Waiter["isFree"], sinceMs: number, untilMs: number): Promise<boolean> {
    if (this.#isStopped) return true;
    const { clock, cachedRegisterOf } = this.#options;
    const nowMs = clock.now();
    if (untilMs <= nowMs) return false;
    const seen = cachedRegisterOf(key);
    // Either the lock has been released, or the local store lags and has not seen it yet. In the second case every
    // retry ends up here, so each waits longer than the last.
    const isFreeLocally = seen !== undefined && isFree(storedTransactionState(seen));
    const checkAtMs = isFreeLocally ? nowMs + (nowMs - sinceMs) / lagShare : untilMs;
    if (checkAtMs <= nowMs) return true;
    const isWoken = await waitForCallback<true>(clock, Math.min(checkAtMs, untilMs) - nowMs, (end) => {
      const waiter: Waiter = { isFree, wake: () => end(true) };
      this.#waiting.add(key, waiter);
      return () => void this.#waiting.delete(key, waiter);
    });
    return isWoken ?? checkAtMs < untilMs;
  }
}

/** Returns a register's lock and commit record. An undecodable value has none; a read of the key reports the error. */
export function storedTransactionState(register: Pick<Register, "value"> | undefined): TransactionState | undefined {
  const value = register?.value;
  return value && hasTransactionState(value) ? decodeContentIfValid(value)?.transactionState : undefined;
}

/** Whether a transaction has locked a register's value. */
export function hasLock(value: Uint8Array | undefined): boolean {
  return storedTransactionState({ value })?.lock !== undefined;
}

export interface LocalSizesOptions extends Pick<Dependencies, "clock" | "roundMs"> {
  readonly host: Pick<AcceptorHost, "cachedValueSize" | "loadRegister" | "keysPerRead">;
}

/**
 * Whether the values of these keys in the local store total more than `bytesMax`. This is a hint. It reads the disk only
 * if so many keys are uncached that loading them all at once could exhaust the memory.
 */
export function exceedsLocally(
  options: LocalSizesOptions,
  keys: readonly string[],
  bytesMax: number,
): boolean | Promise<boolean> {
  const uncached: string[] = [];
  let bytes = 0;
  for (const key of keys) {
    const size = options.host.cachedValueSize(key);
    if (size === undefined) uncached.push(key);
    else bytes += size;
  }
  if (bytes > bytesMax || uncached.length <= options.host.keysPerRead) return bytes > bytesMax;
  return loadSizes(options, uncached).then(
    (sizes) => [...sizes.values()].reduce((sum, size) => sum + size, bytes) > bytesMax,
  );
}

/**
 * Returns the size of each key's value in the local store. The acceptor loads only a few large values at a time. Those
 * that take longer than a round are omitted, because the other voters can commit while the local disk hangs.
 */
export async function loadSizes(
  { host, clock, roundMs }: LocalSizesOptions,
  keys: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  const load = async (key: string) => sizes.set(key, (await host.loadRegister(key))?.value?.length ?? 0);
  await withTimeout(clock, roundMs, Promise.all(keys.map(load)));
  return sizes;
}

/** Steps in flight may cover this fraction of the memory for queued requests. Each makes several copies of its value. */
const queueShare = 1 / 8;

/** Runs the steps of one transaction on several keys concurrently, but only a few of those that rewrite large values. */
export class PacedSteps {
  readonly #bytesMax: number;
  #running: Promise<unknown>[] = [];
  #bytes = 0;

  constructor({ waitingBytesMax = Infinity }: Pick<ReplicaLimits, "waitingBytesMax">, factor = 1) {
    this.#bytesMax = factor * waitingBytesMax * queueShare;
  }

  /** Whether the caller must {@link drain} the steps before it adds another. */
  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax;
  }

  /** Tracks a step on a value of this size. */
  add(bytes: number, step: Promise<unknown>): void {
    this.#bytes += bytes;
    this.#running.push(step);
  }

  /** Waits for the steps that were added since the last call. */
  drain(): Promise<unknown> {
    const running = this.#running;
    this.#running = [];
    this.#bytes = 0;
    return Promise.all(running);
  }
}
