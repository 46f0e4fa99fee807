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

/** The maximum number of waiting transactions that one call of `offerConflicting` examines. */
const candidatesMax = 512;

/**
 * Assigns this node's transactions to groups. A key belongs to one group at a time, and a transaction never overtakes
 * an earlier one that waits for the same key, so none starves. Pure.
 */
export class TransactionQueue<Transaction extends Waiter, Group> {
  readonly #lines = new Map<string, KeyWaiters<Transaction, Group>>();

  add(transaction: Transaction): void {
    for (const key of transaction.keys) {
      const line = this.#lines.get(key);
      if (line === undefined) {
        this.#lines.set(key, { waiting: [transaction], group: undefined });
        continue;
      }
      const before = line.waiting.findLastIndex(({ arrival }) => arrival < transaction.arrival);
      line.waiting.splice(before + 1, 0, transaction);
    }
  }

  /** Removes a transaction, if it is waiting. */
  remove(transaction: Transaction): void {
    for (const key of transaction.keys) {
      const line = this.#lines.get(key);
      const index = line?.waiting.indexOf(transaction) ?? -1;
      if (line === undefined || index < 0) return;
      line.waiting.splice(index, 1);
      if (line.waiting.length === 0 && line.group === undefined) this.#lines.delete(key);
    }
  }

  /** Returns the first transaction that waits for a key, if all its keys are free and nothing is ahead of it. */
  nextReady(key: string): Transaction | undefined {
    const first = this.#lines.get(key)?.waiting[0];
    return first !== undefined && this.#isNext(first, undefined) ? first : undefined;
  }

  /** Moves a transaction out of the queue, and assigns its keys to a group. */
  assign(transaction: Transaction, group: Group): void {
    for (const key of transaction.keys) {
      const line = this.#lines.get(key) as KeyWaiters<Transaction, Group>;
      line.waiting.shift();
      line.group = group;
    }
  }

  /**
   * Offers a group the transactions that conflict with its `keys`, directly or through each other, in arrival order.
   * Each one for which `admit` returns true is assigned to the group.
   */
  offerConflicting(group: Group, keys: Iterable<string>, admit: (transaction: Transaction) => boolean): void {
    for (const transaction of this.#findConflicting(keys).toSorted((a, b) => a.arrival - b.arrival)) {
      if (this.#isNext(transaction, group) && admit(transaction)) this.assign(transaction, group);
    }
  }

  /** Frees the keys of a group that has ended. */
  release(keys: Iterable<string>): void {
    for (const key of keys) {
      const line = this.#lines.get(key) as KeyWaiters<Transaction, Group>;
      line.group = undefined;
      if (line.waiting.length === 0) this.#lines.delete(key);
    }
  }

  /** Whether a group is using a key, or a transaction waits for it. */
  isInUse(key: string): boolean {
    return this.#lines.size > 0 && this.#lines.has(key);
  }

  /** Returns the group that is using a key. */
  groupOf(key: string): Group | undefined {
    return this.#lines.get(key)?.group;
  }

  /** Returns the transactions that wait for a key. */
  waitingFor(key: string): readonly Transaction[] {
    return this.#lines.get(key)?.waiting ?? [];
  }

  /** Whether any transaction waits for one of these keys. */
  isAwaited(keys: Iterable<string>): boolean {
    for (const key of keys) if (this.#lines.get(key)?.waiting[0] !== undefined) return true;
    return false;
  }

  #isNext(transaction: Transaction, group: Group | undefined): boolean {
    return transaction.keys.every((key) => {
      const line = this.#lines.get(key);
      return line?.waiting[0] === transaction && (line.group === undefined || line.group === group);
    });
  }

  #findConflicting(keys: Iterable<string>): Transaction[] {
    const found = new Set<Transaction>();
    // The iteration also visits the keys that are added during it.
    const reached = new Set(keys);
    for (const key of reached) {
      for (const transaction of this.#lines.get(key)?.waiting ?? []) {
        if (found.has(transaction)) continue;
        if (found.size === candidatesMax) return [...found];
        found.add(transaction);
        for (const other of transaction.keys) reached.add(other);
      }
    }
    return [...found];
  }
}
