import { ChurnMap, waitAmong } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";

/** The transactions that use one register at one member. */
interface Users {
  count: number;
  waiters: Set<(hasEnded: true) => void> | undefined;
}

/**
 * Keeps the transactions of this node from running on two nodes at once while a register changes its owner. They would
 * preempt each other, which looks like contention and would move the register back.
 */
export class RunningTransactions {
  /** The registers in use at each member, which is undefined for this node. */
  readonly #byStore = new Map<StoreId | undefined, ChurnMap<string, Users>>();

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
    const inUse = this.#byStore.getOrInsertComputed(store, () => new ChurnMap());
    for (const register of registers) {
      const users = inUse.get(register);
      if (users === undefined) inUse.set(register, { count: 1, waiters: undefined });
      else users.count++;
    }
    try {
      return await transaction(hasWaited);
    } finally {
      for (const register of registers) release(inUse, register);
      if (inUse.size === 0 && this.#byStore.get(store) === inUse) this.#byStore.delete(store);
    }
  }

  #findElsewhere(store: StoreId | undefined, registers: readonly string[]): Users | undefined {
    for (const [other, inUse] of this.#byStore) {
      const shared = other === store ? undefined : registers.find((register) => inUse.has(register));
      if (shared !== undefined) return inUse.get(shared);
    }
    return undefined;
  }
}

function release(inUse: ChurnMap<string, Users>, register: string): void {
  const users = inUse.get(register) as Users;
  if (--users.count > 0) return;
  inUse.delete(register);
  users.waiters?.forEach((wake) => wake(true));
}
