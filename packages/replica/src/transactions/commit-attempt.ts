import { OperationError, notAppliedError } from "../api/error.ts";
import type { SecondaryUpdate, Lock, Write } from "../encoding/transaction-state.ts";
import type { WaitingTransactionStep } from "../operations/operation.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { type LockResult, type Locked, commitStep, abortUnlessCommitted, unlockStep, lockStep } from "./steps.ts";
import { LockGate } from "./lock-gate.ts";
import { type OnKey, type LockResolver, cleanupTimeoutMs } from "./lock-resolver.ts";
import type { Turns } from "./turns.ts";
import type { Dependencies } from "../membership/dependencies.ts";

export interface CommitAttemptOptions extends Pick<Dependencies, "phaseMs" | "latencyMs" | "clock" | "failpoint"> {
  readonly proposer: Pick<Proposer, "runStep" | "cancel">;
  readonly lockResolver: Pick<LockResolver, "applySecondaryUpdates">;
  readonly turns: Turns;
}

const inDoubtMsMin = 1_000;
const inDoubtPhases = 8;

/** The time allowed for resolving the outcome of a commit that timed out. */
export function inDoubtTimeoutMs({ latencyMs }: Pick<CommitAttemptOptions, "latencyMs">): number {
  return Math.max(inDoubtMsMin, inDoubtPhases * latencyMs());
}

/**
 * How long a lock request for a secondary key waits for the prepare phase on the transaction's primary key, in Paxos
 * phase latencies.
 */
const gatePhases = 4;
const gateMsMin = 25;

/**
 * The register operations of one group commit (R23): locks its keys, commits with one write to the primary key, and
 * then updates the other keys. Other nodes see it as one transaction. Each attempt has its own id, so that it cannot be
 * confused with the leftover locks of an earlier one.
 */
export class CommitAttempt {
  /** The keys whose locks are confirmed. */
  readonly locked: Map<string, Locked> = new Map();
  /** The keys whose lock requests failed, with the errors. */
  readonly failed: Map<string, unknown> = new Map();
  /** The pending lock requests. */
  readonly #requests = new Map<string, WaitingTransactionStep<unknown>>();
  /** The keys that are no longer needed. */
  readonly #dropped = new Set<string>();
  /** The keys whose lock requests failed, but may have been applied. */
  readonly #inDoubt = new Set<string>();
  readonly #options: CommitAttemptOptions;
  readonly #ownLock: Lock;
  /** The commit record's updates, once a commit record has been sent. */
  #secondaryUpdates: readonly SecondaryUpdate[] | undefined;

  constructor(options: CommitAttemptOptions, ownLock: Lock) {
    this.#options = options;
    this.#ownLock = ownLock;
  }

  /**
   * Requests a key's lock, and records the result in `locked` or `failed`. With `mayWait`, it waits for the
   * transactions that block the key; to avoid deadlock, the attempt must then hold no higher key.
   */
  async lock(key: string, mayWait: boolean, deadline: number): Promise<void> {
    await this.#recordLockResult(key, mayWait ? this.#waitForLock(key, deadline) : this.#requestLock(key, deadline));
  }

  /**
   * Requests the locks of the primary key and of `secondaryKeys` in one round trip, without waiting for other
   * transactions. Resolves with whether the locks can be used.
   */
  async lockInOneRoundTrip(secondaryKeys: readonly string[], deadline: number): Promise<boolean> {
    const { clock, phaseMs } = this.#options;
    const { primaryKey } = this.#ownLock;
    const gate = new LockGate(clock, Math.max(gateMsMin, gatePhases * phaseMs()));
    const primary = this.#request(primaryKey, lockStep(this.#ownLock, true), deadline, gate.onProposed);
    const secondary = gate.guard(lockStep(this.#ownLock, false));
    await Promise.all([
      this.#recordLockResult(primaryKey, primary).then(gate.close),
      ...secondaryKeys.map((key) => this.#recordLockResult(key, this.#request(key, secondary, deadline))),
    ]);
    return gate.isValid && this.locked.has(primaryKey);
  }

  /** Cancels the request for a key's lock, and sends no further one. A lock that is confirmed already stays. */
  cancelLockRequest(key: string): void {
    this.#dropped.add(key);
    const request = this.#requests.get(key);
    if (request !== undefined) this.#options.proposer.cancel(key, request);
  }

  /**
   * Commits the writes to the locked keys. Resolves with false if another operation aborted this attempt, in which case
   * nothing changed. Rejects with the outcome on a timeout.
   */
  async commit(writeOf: (key: string) => Write | undefined, deadline: number, onKey: OnKey): Promise<boolean> {
    const { transaction, primaryKey } = this.#ownLock;
    const secondaryUpdates = this.#secondaryKeysOf(this.locked).map(
      (key): SecondaryUpdate => ({ key, write: writeOf(key) }),
    );
    const write = writeOf(primaryKey);
    // A read-only transaction needs no commit record, because its locks are released in the same way after a commit or
    // an abort.
    const isWriting = write !== undefined || secondaryUpdates.some((update) => update.write !== undefined);
    this.#secondaryUpdates = isWriting ? secondaryUpdates : undefined;
    const commit = commitStep(transaction, write, this.#secondaryUpdates);
    return await this.#options.proposer.runStep(primaryKey, commit, deadline).then(
      ({ output, ...result }) => {
        if (output === "decided") onKey(primaryKey, result);
        return output === "decided";
      },
      async (error: unknown) => {
        const isCommitted = await this.#resolveInDoubtCommit(isWriting, error);
        if (isCommitted) onKey(primaryKey, undefined);
        return isCommitted;
      },
    );
  }

  /**
   * Updates and unlocks the secondary keys after the commit. See `LockResolver.applySecondaryUpdates` for `onUnlocked`.
   */
  async finishSecondaries(onKey: OnKey, onUnlocked: () => void): Promise<void> {
    const { transaction, primaryKey } = this.#ownLock;
    const secondaryUpdates = this.#secondaryUpdates;
    if (secondaryUpdates === undefined) return await this.#releaseLocks();
    const commitRecord = { transaction, secondaryUpdates };
    await this.#options.lockResolver.applySecondaryUpdates(primaryKey, commitRecord, onKey, onUnlocked);
  }

  /**
   * Aborts the attempt and releases its locks. A lock that cannot be released now is removed by the next operation that
   * encounters it.
   */
  async abort(): Promise<void> {
    const { proposer, clock } = this.#options;
    const { transaction, primaryKey } = this.#ownLock;
    if (!this.locked.has(primaryKey) && !this.#inDoubt.has(primaryKey)) return await this.#releaseLocks();
    const deadline = clock.now() + cleanupTimeoutMs;
    const { output: status } = await proposer.runStep(primaryKey, abortUnlessCommitted(transaction), deadline);
    if (status.kind !== "decided") await this.#releaseLocks();
  }

  async #recordLockResult(key: string, request: Promise<LockResult | undefined>): Promise<void> {
    try {
      const result = await request;
      if (result?.kind !== "held") return;
      this.locked.set(key, result);
      this.#options.turns.onLocked(key);
    } catch (error) {
      if (isOutcomeUnknown(error)) this.#inDoubt.add(key);
      // Whether or not the lock was taken, the commit will not use it.
      if (!this.#dropped.has(key)) this.failed.set(key, asNotApplied(error));
    }
  }

  #secondaryKeysOf(keys: ReadonlyMap<string, unknown> | ReadonlySet<string>): readonly string[] {
    return [...keys.keys()].filter((key) => key !== this.#ownLock.primaryKey);
  }

  async #releaseLocks(): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + cleanupTimeoutMs;
    const unlock = unlockStep(this.#ownLock.transaction, undefined);
    const keys = [...this.#secondaryKeysOf(this.locked), ...this.#secondaryKeysOf(this.#inDoubt)];
    await Promise.all(keys.map((key) => proposer.runStep(key, unlock, deadline)));
  }

  /**
   * Retries until the key is locked. It retries only after a response, because a lock request that timed out may still
   * be applied (R17).
   */
  async #waitForLock(key: string, deadline: number): Promise<LockResult> {
    const { turns } = this.#options;
    const isPrimary = key === this.#ownLock.primaryKey;
    // Wait behind competing transactions. For the primary key, the caller has already done so.
    if (!isPrimary) await turns.waitForTurn(key, isPrimary, [], deadline);
    for (;;) {
      const result = await this.#requestLock(key, deadline);
      if (result.kind === "held") return result;
      await turns.waitForBlocker(key, result, deadline);
      await turns.waitForTurn(key, isPrimary, [key], deadline);
    }
  }

  #requestLock(key: string, deadline: number): Promise<LockResult> {
    return this.#request(key, lockStep(this.#ownLock, key === this.#ownLock.primaryKey), deadline);
  }

  #request<Output>(
    key: string,
    lock: WaitingTransactionStep<Output>,
    deadline: number,
    onProposed?: (output: Output) => void,
  ): Promise<Output> {
    if (this.#dropped.has(key)) return Promise.reject(noQuorumError());
    this.#requests.set(key, lock);
    return this.#options.proposer.runStep(key, lock, deadline, onProposed).then(outputOf);
  }

  /** Resolves the outcome of a commit that timed out: true if it committed, false if it never will. */
  async #resolveInDoubtCommit(isWriting: boolean, error: unknown): Promise<boolean> {
    if (!isWriting) throw asNotApplied(error);
    if (!isOutcomeUnknown(error)) throw error;
    const { proposer, clock } = this.#options;
    const { transaction, primaryKey } = this.#ownLock;
    const deadline = clock.now() + inDoubtTimeoutMs(this.#options);
    const abort = abortUnlessCommitted(transaction);
    const status = await proposer.runStep(primaryKey, abort, deadline).catch(() => undefined);
    // The outcome cannot be determined, so the transaction must not be retried (R16).
    if (status === undefined || status.output.kind === "over") throw error;
    return status.output.kind === "decided";
  }
}

function outputOf<Output>({ output }: { readonly output: Output }): Output {
  return output;
}

export function isOutcomeUnknown(error: unknown): boolean {
  return error instanceof OperationError && error.outcome === "unknown";
}

/** Converts an unknown outcome to not-applied, for a step that has no visible effect. */
export function asNotApplied(error: unknown): unknown {
  return isOutcomeUnknown(error) ? noQuorumError() : error;
}

export function noQuorumError(): OperationError {
  return notAppliedError("NO_QUORUM", "no quorum answered in time; it is safe to try again");
}
