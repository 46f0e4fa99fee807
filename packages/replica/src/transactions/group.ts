import { createDeferred } from "@quorate/primitives";
import { compareKeys } from "../encoding/keys.ts";
import type { Write } from "../encoding/transaction-state.ts";
import { CommitAttempt, type CommitAttemptOptions, isOutcomeUnknown, asNotApplied } from "./commit-attempt.ts";
import type { Draft } from "./draft.ts";
import { type EvaluationResult, Evaluation, type EvaluationOptions } from "./evaluation.ts";
import type { KeyContent, ReadableGroup } from "./lock-free-reader.ts";
import type { Locked } from "./steps.ts";
import type { PendingTransaction } from "./pending-transaction.ts";
import type { TransactionQueue } from "./queue.ts";
import { entryBytes } from "./resolution.ts";
import type { OnKey, TransactionFailpoint } from "./lock-resolver.ts";

export interface GroupOptions extends CommitAttemptOptions, EvaluationOptions {
  readonly queue: TransactionQueue<PendingTransaction, Group>;
  /** Fails a transaction whose deadline has passed. */
  readonly expire: (transaction: PendingTransaction) => void;
  /** Receives the contents of a group's locked keys when it has committed them. */
  readonly onCommitted: (draft: Draft, keys: Iterable<string>) => void;
  /** Hands a group's keys to the transactions that wait for them. */
  readonly release: (keys: ReadonlySet<string>) => void;
}

/** The maximum number of transactions in one group commit. */
export const groupSizeLimit = 256;

/** A group admits no further keys once its keys take this much of a commit record. */
const keysBytesMax = 64 * 1024;

/** The number of keys, and the size of their values, that a group can lock and commit within the shortest lock timeout. */
const keysPerTimeout = 32;
const bytesPerTimeout = 512 * 1024;

/**
 * After this many failed lock attempts, a transaction locks its keys one at a time and waits for each, which ensures
 * progress.
 */
const lockFailuresMax = 2;

/**
 * Commits conflicting transactions of this node together (R23): locks the union of their keys, evaluates them in
 * memory, and commits all of them with one write. A transaction that the group cannot commit returns to the queue.
 */
export class Group implements ReadableGroup {
  isOpen = true;
  isCommitSent = false;
  committed: Draft | undefined;
  readonly #decision = createDeferred<void>();
  readonly #options: GroupOptions;
  readonly #keys = new Set<string>();
  /**
   * Whether the commit record stores revisions and versions, which lets transactions build on each other's writes, and
   * watches deliver them together (R32). Otherwise the group ends with its first writer.
   */
  readonly #isChaining: boolean;
  readonly #transactionId: string;
  /** The lowest key. The commit record must be on it, because a backup reads the keys in order (R25). */
  #primaryKey: string;
  /** Undefined until the group requests its first lock. From then on, its primary key is fixed. */
  #attempt: CommitAttempt | undefined;
  #transactions: PendingTransaction[] = [];
  #sizeMax = groupSizeLimit;
  #keysBytes = 0;
  #isReleased = false;

  /** Forms a group from a ready transaction and those that conflict with it. */
  constructor(options: GroupOptions, first: PendingTransaction, transactionId: string, isChaining: boolean) {
    this.#options = options;
    this.#transactionId = transactionId;
    this.#isChaining = isChaining;
    this.#primaryKey = first.keys[0];
    options.queue.assign(first, this);
    this.#addTransaction(first);
    this.#admitWaiting();
  }

  get decided(): Promise<void> {
    return this.#decision.promise;
  }

  get transactions(): readonly PendingTransaction[] {
    return this.#transactions;
  }

  /**
   * Whether every transaction in the group can be forwarded to another node on contention. That also requires a format
   * level whose commit records store revisions.
   */
  get isRouted(): boolean {
    return this.#isChaining && this.#transactions.every(({ shouldYield }) => shouldYield !== undefined);
  }

  contentWhenLocked(key: string): KeyContent | undefined {
    return this.#attempt?.locked.get(key);
  }

  /** Cancels the lock requests for keys that no remaining transaction needs. */
  dropUnusedKeys(): void {
    const used = new Set(this.#transactions.flatMap((transaction) => (transaction.isDone() ? [] : transaction.keys)));
    if (used.size > 0) used.add(this.#primaryKey);
    for (const key of this.#keys) if (!used.has(key)) this.#attempt?.cancelLockRequest(key);
  }

  /**
   * Runs the group to completion, and never rejects. `isNewArrival` is true if its first transaction has just arrived,
   * so that others may follow in the same tick.
   */
  async run(isNewArrival: boolean): Promise<void> {
    const cleanUp = await this.#commit(isNewArrival).catch((error: unknown) => {
      // A transaction that wrote nothing has no effect even if the group has committed.
      for (const transaction of this.#transactions)
        transaction.reject(transaction.stage === "committing" ? error : asNotApplied(error));
      // If the commit's outcome is unknown, keep the locks. Other operations resolve them from the primary key.
      return isOutcomeUnknown(error) ? undefined : async () => await this.#attempt?.abort();
    });
    this.#decision.resolve();
    // Locks that cannot be released now are removed by the next operation that encounters them.
    await cleanUp?.().catch(() => undefined);
    this.#releaseKeys();
  }

  /** Completes or requeues every transaction, and returns the remaining cleanup. */
  async #commit(isNewArrival: boolean): Promise<() => Promise<void>> {
    const { turns, clock } = this.#options;
    if (isNewArrival) {
      await new Promise<void>((resolve) => clock.defer(resolve));
      this.#admitWaiting();
    }
    // Transactions that arrive during the wait may add a lower key. It becomes the primary key, and must be waited for
    // too.
    for (let awaited: string | undefined; awaited !== this.#primaryKey; this.#admitWaiting()) {
      awaited = this.#primaryKey;
      const turn = turns.waitForTurn(awaited, true, this.#keys, this.#deadline());
      if (turn === undefined) break;
      await turn;
    }
    // Take no locks if all transactions have ended or were forwarded, since that would only obstruct the node that now
    // runs them.
    if (this.#transactions.every((transaction) => transaction.isDone())) return async () => {};
    const aborts = Math.max(
      ...this.#transactions.map((each) => Math.max(each.aborts, lockTimeoutDoublings(each.keys))),
    );
    const ownLock = { transaction: this.#transactionId, primaryKey: this.#primaryKey, attempt: aborts };
    const attempt = new CommitAttempt(this.#options, ownLock);
    this.#attempt = attempt;
    const abandon = () => attempt.abort();
    await this.#lock(attempt);
    const evaluation = await this.#evaluate(attempt);
    if (evaluation === undefined) return abandon;
    const { draft, results } = evaluation;
    const writer = this.#isChaining ? undefined : results.find(({ isWriting }) => isWriting)?.transaction;
    const onKey: OnKey = (key, result) => {
      if (writer?.keys.includes(key) === true) notifyKey(writer, key, result);
    };
    const writeOf = (key: string) => (this.#isChaining ? draft.writeOf(key) : withoutRevision(draft.writeOf(key)));
    this.isCommitSent = true;
    if (!(await attempt.commit(writeOf, this.#deadline(), onKey))) {
      for (const transaction of this.#transactions) {
        transaction.aborts = Math.max(transaction.aborts + 1, lockTimeoutDoublings(transaction.keys, attempt.locked));
      }
      this.#retainOnly(() => false);
      return abandon;
    }
    await this.#reachFailpoint("txn-decided");
    // If the commit record does not store revisions, the stored ones differ from those computed in memory.
    if (this.#isChaining) {
      this.committed = draft;
      this.#options.onCommitted(draft, attempt.locked.keys());
    }
    for (const result of results) deliverResult(result, result.transaction !== writer);
    return () => attempt.finishSecondaries(onKey, () => this.#releaseKeys());
  }

  /** Locks the keys, and keeps only the transactions whose keys are all locked. */
  async #lock(attempt: CommitAttempt): Promise<void> {
    const isValid = await (this.#expectsConflict() ? this.#lockInOrder(attempt) : this.#lockInOneRoundTrip(attempt));
    const isLocked = ({ keys }: PendingTransaction) => isValid && keys.every((key) => attempt.locked.has(key));
    for (const transaction of this.#transactions) {
      const failed = transaction.keys.find((key) => attempt.failed.has(key));
      if (failed !== undefined) transaction.reject(attempt.failed.get(failed));
      else if (!isLocked(transaction)) transaction.lockFailures++;
    }
    this.#retainOnly(isLocked);
    if (this.#transactions.length === 0) return;
    await this.#reachFailpoint("txn-held");
    this.#admitWaiting(isLocked);
  }

  /** Whether the group will probably have to wait for a lock, which it may do only in key order. */
  #expectsConflict(): boolean {
    if (this.#transactions.some(({ lockFailures, aborts }) => lockFailures > 0 || aborts > 0)) return true;
    return [...this.#keys].some((key) => this.#options.turns.blockerOf(key, key === this.#primaryKey) !== undefined);
  }

  /** Locks all keys in one round trip. Resolves with whether the locks can be used. */
  async #lockInOneRoundTrip(attempt: CommitAttempt): Promise<boolean> {
    this.isOpen = false;
    const others = [...this.#keys].filter((key) => key !== this.#primaryKey);
    if (!(await attempt.lockInOneRoundTrip(others, this.#deadline()))) return false;
    await this.#reachFailpoint("txn-home-held");
    return true;
  }

  /** Waits for the lock of the primary key, and then locks the others. Resolves with whether the locks can be used. */
  async #lockInOrder(attempt: CommitAttempt): Promise<boolean> {
    const primaryKey = this.#primaryKey;
    await attempt.lock(primaryKey, true, this.#deadline());
    if (!attempt.locked.has(primaryKey)) return false;
    await this.#reachFailpoint("txn-home-held");
    this.#admitWaiting(({ keys }) => compareKeys(keys[0], primaryKey) >= 0);
    this.isOpen = false;
    if (this.#transactions.some((transaction) => !transaction.isDone())) await this.#lockSecondaries(attempt);
    return true;
  }

  /** Locks the secondary keys in parallel, except that it waits for a contended key before it locks any higher one. */
  async #lockSecondaries(attempt: CommitAttempt): Promise<void> {
    const { turns } = this.#options;
    const deadline = this.#deadline();
    const contended = new Set(
      this.#transactions.flatMap(({ keys, lockFailures }) => (lockFailures >= lockFailuresMax ? keys : [])),
    );
    let requests: Promise<void>[] = [];
    for (const key of [...this.#keys].toSorted(compareKeys).slice(1)) {
      if (!contended.has(key) && turns.blockerOf(key, false) === undefined) {
        requests.push(attempt.lock(key, false, deadline));
        continue;
      }
      await Promise.all(requests);
      requests = [];
      await attempt.lock(key, true, deadline);
    }
    await Promise.all(requests);
  }

  /**
   * Evaluates the transactions, and keeps those that the group will commit. Resolves with undefined if there are none.
   */
  async #evaluate({ locked }: CommitAttempt): Promise<Evaluation | undefined> {
    const { queue, clock, expire } = this.#options;
    const isAwaited = () => queue.hasWaiters(this.#keys);
    while (this.#transactions.length > 0) {
      const [transactions, keysBytes, isChaining] = [this.#transactions, this.#keysBytes, this.#isChaining];
      const evaluation = new Evaluation(this.#options, { transactions, locked, keysBytes, isChaining, isAwaited });
      await evaluation.run();
      const { results } = evaluation;
      const nowMs = clock.now();
      for (const { transaction } of results) if (transaction.deadline <= nowMs) expire(transaction);
      this.#transactions = results.map(({ transaction }) => transaction).filter((transaction) => !transaction.isDone());
      // A transaction that has timed out was reported as not applied, so evaluate the others again without its writes.
      const hasExpiredWriter = results.some(({ transaction, isWriting }) => isWriting && transaction.isDone());
      if (this.#transactions.length === 0 || hasExpiredWriter) continue;
      // From here on, the writes of these transactions may be sent, so they can no longer be reported as not applied.
      for (const { transaction, isWriting } of results) {
        if (!transaction.isDone()) transaction.stage = isWriting ? "committing" : "locking";
      }
      return evaluation;
    }
    return undefined;
  }

  /** Admits the waiting transactions that are `suitable` and fit into the group. */
  #admitWaiting(suitable: (transaction: PendingTransaction) => boolean = () => true): void {
    if (this.#transactions.length >= this.#sizeMax) return;
    this.#options.queue.assignConflicting(this, this.#keys, (transaction) => {
      if (this.#transactions.length >= Math.min(this.#sizeMax, transaction.groupSizeMax) || !suitable(transaction))
        return false;
      const bytes = this.#bytesOf(transaction);
      if (bytes > 0 && this.#keysBytes + bytes > keysBytesMax) return false;
      // If the commit record does not store revisions, the group ends with its first writer, so further keys would be
      // locked needlessly. Also, a writer learns the revision of its lowest key in time only if that is the group's
      // primary key.
      if (!this.#isChaining && (bytes > 0 || transaction.keys[0] !== this.#primaryKey)) return false;
      this.#addTransaction(transaction);
      return true;
    });
  }

  #addTransaction(transaction: PendingTransaction): void {
    transaction.stage = "locking";
    this.#transactions.push(transaction);
    this.#sizeMax = Math.min(this.#sizeMax, transaction.groupSizeMax);
    this.#keysBytes += this.#bytesOf(transaction);
    for (const key of transaction.keys) this.#keys.add(key);
    if (compareKeys(transaction.keys[0], this.#primaryKey) < 0) this.#primaryKey = transaction.keys[0];
  }

  /** The size of the keys that a transaction would add to the group. */
  #bytesOf({ keys }: PendingTransaction): number {
    return keys.reduce((sum, key) => sum + (this.#keys.has(key) ? 0 : entryBytes + 3 * key.length), 0);
  }

  /** Requeues the transactions that do not satisfy `stays`. */
  #retainOnly(stays: (transaction: PendingTransaction) => boolean): void {
    const transactions = this.#transactions.filter((transaction) => !transaction.isDone());
    this.#transactions = transactions.filter(stays);
    for (const transaction of transactions) if (!stays(transaction)) this.#options.requeue(transaction);
  }

  /**
   * Returns the latest deadline. Each transaction times out on its own, so the rounds continue while any of them waits.
   */
  #deadline(): number {
    return Math.max(...this.#transactions.map(({ deadline }) => deadline));
  }

  #releaseKeys(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#options.release(this.#keys);
  }

  #reachFailpoint(name: TransactionFailpoint): Promise<void> {
    return this.#options.failpoint(name);
  }
}

/**
 * Returns how many times a transaction's lock timeout must double to suit its size. Reaching that through aborts alone
 * could take longer than its deadline, so that one reader of its keys would prevent it from ever committing.
 */
function lockTimeoutDoublings(keys: readonly string[], locked?: ReadonlyMap<string, Locked>): number {
  const bytes = locked && keys.reduce((sum, key) => sum + (locked.get(key)?.current?.payload.length ?? 0), 0);
  return Math.ceil(Math.log2(Math.max(1, keys.length / keysPerTimeout, (bytes ?? 0) / bytesPerTimeout)));
}

/**
 * Returns a result to its caller. `hasFinalRevisions` is true if the revisions computed in memory are the stored ones.
 */
function deliverResult({ transaction, verdict, after }: EvaluationResult, hasFinalRevisions: boolean): void {
  if (transaction.isDone()) return;
  if (verdict.kind === "threw") return transaction.reject(verdict.error);
  if (hasFinalRevisions) transaction.keys.forEach((key, index) => notifyKey(transaction, key, after[index]));
  transaction.resolve(verdict.resolution.output);
}

/** Calls a transaction's `onKey`. An error in one caller's callback must not affect the other transactions. */
function notifyKey(transaction: PendingTransaction, ...args: Parameters<OnKey>): void {
  try {
    transaction.onKey(...args);
  } catch (error) {
    transaction.reject(error);
  }
}

/**
 * Strips the revision and version from a write, which gives the form that every release can read. The round that
 * applies the write assigns them.
 */
function withoutRevision(write: Write | undefined): Write | undefined {
  return write && { payload: write.payload, tag: write.tag };
}
