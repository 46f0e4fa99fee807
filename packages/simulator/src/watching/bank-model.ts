import type { Model } from "@quorate/linearizability";

/** A bank operation. Accounts are identified by index. */
export type BankInput =
  /** Moves an amount from one account to another, in one transaction. */
  | { readonly kind: "transfer"; readonly from: number; readonly to: number; readonly amount: number }
  /** Moves an account's entire balance to another account, and deletes the account. */
  | { readonly kind: "close"; readonly from: number; readonly to: number }
  /** Reads all accounts atomically. */
  | { readonly kind: "sum" }
  /** A non-transactional write (`deposit`) or read (`look`) of one account. */
  | { readonly kind: "deposit"; readonly to: number; readonly amount: number }
  | { readonly kind: "look"; readonly at: number };

/** The previous balances of the accounts involved, in index order. */
export type BankOutput = readonly number[];

/**
 * Models all accounts as one object. Transactions on them are strictly serializable if that object is linearizable
 * (R23).
 */
export function bankModel(accounts: number): Model<readonly number[], BankInput, BankOutput> {
  return {
    name: "bank",
    initial: Array.from({ length: accounts }, () => 0),
    step: (state, input, output) => {
      const found = accountIndexesOf(input, accounts).map((account) => state[account]);
      if (output !== undefined && found.some((amount, index) => amount !== output[index])) return [];
      return [balancesAfter(state, input)];
    },
    stateKey: (state) => state.join(" "),
    isReadOnly: ({ kind }) => kind === "sum" || kind === "look",
  };
}

/** Returns the indexes of the accounts that an operation accesses, in ascending order. */
export function accountIndexesOf(input: BankInput, accounts: number): readonly number[] {
  switch (input.kind) {
    case "transfer":
    case "close":
      return [input.from, input.to].toSorted((a, b) => a - b);
    case "sum":
      return Array.from({ length: accounts }, (_, account) => account);
    case "deposit":
      return [input.to];
    case "look":
      return [input.at];
  }
}

/** Returns the balances after an operation. */
export function balancesAfter(state: readonly number[], input: BankInput): readonly number[] {
  if (input.kind === "sum" || input.kind === "look") return state;
  const next = [...state];
  const amount = input.kind === "close" ? (state[input.from] ?? 0) : input.amount;
  next[input.to] = (state[input.to] ?? 0) + amount;
  if (input.kind !== "deposit") next[input.from] = (state[input.from] ?? 0) - amount;
  return next;
}
