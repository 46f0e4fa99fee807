import { waitAmong } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";

/** The transactions that use one register at one member. */
interface Users {
  /** Undefined for this node. */
  readonly store: StoreId | undefined;
  count: number;
  waiters: Set<(hasEnded: true) => void> | undefined;
}

/**
 * Keeps the transactions of this node from running on two nodes at once while a register changes its owner. They would
 * preempt each other, which looks like contention and would move the register back.
 */
export class RunningTransactions {
  readonly #byRegister = new Map<string, Users[]>();

  /** Runs a transaction at `store`, once those that use its registers elsewhere have ended, or at `untilMs`. */
  async run<Result>(
    clock: Clock,
    store: StoreId | undefined,
    registers: readonly string[],
    untilMs: number,
    transaction: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    let hasWaited = false;
    for (let other = this.#findElsewhere(store, registers); other; other = this.#findElsewhere(store, registers)) {
      hasWaited = true;
      other.waiters ??= new Set();
      if (!(await waitAmong(clock, untilMs - clock.now(), other.waiters))) break;
    }
    for (const register of registers) this.#usersAt(store, register).count++;
    try {
      return await transaction(hasWaited);
    } finally {
      for (const register of registers) this.#release(store, register);
    }
  }

  #findElsewhere(store: StoreId | undefined, registers: readonly string[]): Users | undefined {
    for (const register of registers) {
      const users = this.#byRegister.get(register)?.find((each) => each.store !== store);
      if (users !== undefined) return users;
    }
    return undefined;
  }

  #usersAt(store: StoreId | undefined, register: string): Users {
    const all = this.#byRegister.getOrInsertComputed(register, () => []);
    let users = all.find((each) => each.store === store);
    if (users === undefined) all.push((users = { store, count: 0, waiters: undefined }));
    return users;
  }

  #release(store: StoreId | undefined, register: string): void {
    const users = this.#usersAt(store, register);
    if (--users.count > 0) return;
    const all = this.#byRegister.get(register) as Users[];
    if (all.length === 1) this.#byRegister.delete(register);
    else all.splice(all.indexOf(users), 1);
    for (const wake of users.waiters ?? []) wake(true);
  }
}
