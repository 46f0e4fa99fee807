import { OPERATION_MS } from "./driver.ts";

/** A balance is the first eight bytes of a value, so whatever an account was filled with is one. */
const BALANCE_BYTES = 8;

/** An account as it was read, or as it is to become. */
export interface Account {
  readonly name: string;
  readonly value: Uint8Array;
  /** Another one as soon as it is written. */
  readonly revision: string;
}

/** A store with transactions that compare revisions. Both calls take one trip. */
export interface Ledger {
  /** Reads accounts at one instant. */
  read(names: readonly string[]): Promise<readonly Account[]>;
  /** Writes the accounts if all have their revisions still; otherwise resolves with what there is now. */
  swap(accounts: readonly Account[]): Promise<readonly Account[] | undefined>;
}

/** Moves money as any client does that has only comparisons: again, on what is there now, while others are faster. */
export async function transferBy(
  ledger: Ledger,
  names: readonly string[],
  isOver: () => boolean,
): Promise<number | undefined> {
  const deadline = performance.now() + OPERATION_MS;
  let accounts = await ledger.read(names);
  for (let retries = 0; performance.now() < deadline; retries++) {
    if (isOver()) return undefined;
    const values = transferred(accounts.map(({ value }) => value));
    const others = await ledger.swap(
      accounts.map((account, index) => ({ ...account, value: values[index] ?? account.value })),
    );
    if (others === undefined) return retries;
    accounts = others;
  }
  throw new Error("conflict retries exhausted");
}

/** The values after the first account has given one to each of the others. */
export function transferred(values: readonly Uint8Array[]): readonly Buffer[] {
  return values.map((value, index) => {
    const after = Buffer.from(value);
    const balance = balanceOf(value) + (index === 0 ? BigInt(1 - values.length) : 1n);
    after.writeBigInt64LE(BigInt.asIntN(8 * BALANCE_BYTES, balance));
    return after;
  });
}

/** What is in some accounts together, which no transfer changes. */
export function totalOf(values: readonly Uint8Array[]): bigint {
  return BigInt.asIntN(
    8 * BALANCE_BYTES,
    values.reduce((sum, value) => sum + balanceOf(value), 0n),
  );
}

function balanceOf(value: Uint8Array): bigint {
  if (value.length < BALANCE_BYTES) throw new Error(`invalid account balance of ${value.length} bytes`);
  return Buffer.from(value.buffer, value.byteOffset, BALANCE_BYTES).readBigInt64LE();
}
