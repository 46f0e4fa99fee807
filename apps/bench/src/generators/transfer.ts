import { OPERATION_TIMEOUT_MS } from "./driver.ts";

/** The balance is the first eight bytes of a value, so any preloaded value is a valid account. */
const BALANCE_BYTES = 8;

/** An account as it was read, or as it will be written. */
export interface Account {
  readonly name: string;
  readonly value: Uint8Array;
  /** Changes with every write. */
  readonly revision: string;
}

/** A store with transactions that compare revisions. Each method takes one round trip. */
export interface Ledger {
  /** Reads the accounts atomically. */
  read(names: readonly string[]): Promise<readonly Account[]>;
  /** Writes the accounts if their revisions are unchanged; otherwise resolves with their current state. */
  swap(accounts: readonly Account[]): Promise<readonly Account[] | undefined>;
}

/** Moves money with compare-and-swap, and retries on the current state after each conflict. */
export async function transferWithRetry(
  ledger: Ledger,
  names: readonly string[],
  isOver: () => boolean,
): Promise<number | undefined> {
  const deadline = performance.now() + OPERATION_TIMEOUT_MS;
  let accounts = await ledger.read(names);
  for (let retries = 0; performance.now() < deadline; retries++) {
    if (isOver()) return undefined;
    const values = applyTransfer(accounts.map(({ value }) => value));
    const others = await ledger.swap(
      accounts.map((account, index) => ({ ...account, value: values[index] ?? account.value })),
    );
    if (others === undefined) return retries;
    accounts = others;
  }
  throw new Error("conflict retries exhausted");
}

/** The values after the first account has given one to each of the others. */
export function applyTransfer(values: readonly Uint8Array[]): readonly Buffer[] {
  return values.map((value, index) => {
    const after = Buffer.from(value);
    const balance = balanceOf(value) + (index === 0 ? BigInt(1 - values.length) : 1n);
    after.writeBigInt64LE(BigInt.asIntN(8 * BALANCE_BYTES, balance));
    return after;
  });
}

/** The sum of the balances, which transfers must preserve. */
export function totalBalance(values: readonly Uint8Array[]): bigint {
  return BigInt.asIntN(
    8 * BALANCE_BYTES,
    values.reduce((sum, value) => sum + balanceOf(value), 0n),
  );
}

function balanceOf(value: Uint8Array): bigint {
  if (value.length < BALANCE_BYTES) throw new Error(`invalid account balance of ${value.length} bytes`);
  return Buffer.from(value.buffer, value.byteOffset, BALANCE_BYTES).readBigInt64LE();
}
