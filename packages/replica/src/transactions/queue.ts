import { ChurnMap } from "@quorate/primitives";

/** A transaction that waits for its keys. */
export interface Waiter {
  readonly keys: readonly string[];
  /** Its position in arrival order, which it keeps when it is queued again. */
  readonly arrival: number;
}

/** The transactions that wait for one key, in arrival order, and the group that is using the key. */
interface KeyWaiters<Transaction, Group> {
  readonly waiting: Transaction[];
  group: Group | undefined;
}

/** The maximum number of waiting transactions that are examined at one time for admission to a group commit. */
const candidatesMax = 512;

/**
 * Assigns this node's transactions to group commits. A key belongs to one group at a time, and a transaction never
 * overtakes an earlier one that waits for the same key, so none starves. It performs no I/O.
 */
export class TransactionQueue<Transaction extends Waiter, Group> {
  readonly #waiters = new ChurnMap<string, KeyWaiters<Transaction, Group>>();

  add(transaction: Transaction): void {
    for (const key of transaction.keys) {
      const waiters = this.#waiters.get(key);
      if (waiters === undefined) {
        this.#waiters.set(key, { waiting: [transaction], group: undefined });
        continue;
      }
      const before = waiters.waiting.findLastIndex(({ arrival }) => arrival < transaction.arrival);
      waiters.waiting.splice(before + 1, 0, transaction);
    }
  }

  /** Removes a transaction, if it is waiting. */
  remove(transaction: Transaction): void {
    for (const key of transaction.keys) {
      const waiters = this.#waiters.get(key);
      const index = waiters?.waiting.indexOf(transaction) ?? -1;
      if (waiters === undefined || index < 0) return;
      waiters.waiting.splice(index, 1);
      if (waiters.waiting.length === 0 && waiters.group === undefined) this.#waiters.delete(key);
    }
  }

  /** Returns the first transaction that waits for a key, if all its keys are free and nothing is ahead of it. */
  nextReady(key: string): Transaction | undefined {
    const first = this.#waiters.get(key)?.waiting[0];
    return first !== undefined && this.#isFirstInLine(first, undefined) ? first : undefined;
  }

  /** Moves a transaction out of the queue, and assigns its keys to a group. */
  assign(transaction: Transaction, group: Group): void {
    for (const key of transaction.keys) {
      const waiters = this.#waiters.get(key) as KeyWaiters<Transaction, Group>;
      waiters.waiting.shift();
      waiters.group = group;
    }
  }

  /**
   * Visits, in arrival order, the transactions that conflict with a group's `keys`, directly or through each other.
   * Each one for which `admit` returns true is assigned to the group.
   */
  assignConflicting(group: Group, keys: ReadonlySet<string>, admit: (transaction: Transaction) => boolean): void {
    if (!this.hasWaiters(keys)) return;
    for (const transaction of this.#findConflicting(keys).toSorted((a, b) => a.arrival - b.arrival)) {
      if (this.#isFirstInLine(transaction, group) && admit(transaction)) this.assign(transaction, group);
    }
  }

  /** Frees the keys of a group that has ended. */
  release(keys: Iterable<string>): void {
    for (const key of keys) {
      const waiters = this.#waiters.get(key) as KeyWaiters<Transaction, Group>;
      waiters.group = undefined;
      if (waiters.waiting.length === 0) this.#waiters.delete(key);
    }
  }

  /** Whether a group is using a key, or a transaction waits for it. */
  isInUse(key: string): boolean {
    return this.#waiters.size > 0 && this.#waiters.has(key);
  }

  /** Returns the group that is using a key. */
  groupOf(key: string): Group | undefined {
    return this.#waiters.get(key)?.group;
  }

  /** Returns the transactions that wait for a key. */
  waitersOf(key: string): readonly Transaction[] {
    return this.#waiters.get(key)?.waiting ?? [];
  }

  /** Whether any transaction waits for one of these keys. */
  hasWaiters(keys: Iterable<string>): boolean {
    for (const key of keys) if (this.#waiters.get(key)?.waiting[0] !== undefined) return true;
    return false;
  }

  #isFirstInLine(transaction: Transaction, group: Group | undefined): boolean {
    return transaction.keys.every((key) => {
      const waiters = this.#waiters.get(key);
      return waiters?.waiting[0] === transaction && (waiters.group === undefined || waiters.group === group);
    });
  }

  #findConflicting(keys: Iterable<string>): Transaction[] {
    const found = new Set<Transaction>();
    // The iteration also visits the keys that are added during it.
    const reached = new Set(keys);
    for (const key of reached) {
      for (const transaction of this.#waiters.get(key)?.waiting ?? []) {
        if (found.has(transaction)) continue;
        if (found.size === candidatesMax) return [...found];
        found.add(transaction);
        for (const other of transaction.keys) reached.add(other);
      }
    }
    return [...found];
  }
}
