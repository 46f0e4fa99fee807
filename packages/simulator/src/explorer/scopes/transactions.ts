import type { TransactionScope } from "../transactions.ts";
import type { NamedScope } from "./scope.ts";

/** Scopes that check transactions with locks using the production step functions (R23), each explored to a fixpoint. */
export const transactionScopes: readonly (TransactionScope & NamedScope)[] = [
  {
    name: "S9",
    about: "two transactions on the same three keys, and a concurrent write to one key",
    statesMax: 1_000_000,
    transactions: { "1": "abc", "2": "abc" },
    writes: [["b", "w"]],
  },
  {
    name: "S9 crossed",
    about: "two transactions that share the primary key of one of them, and writes to all keys",
    statesMax: 1_000_000,
    transactions: { "1": "ab", "2": "bc" },
    writes: [
      ["a", "u"],
      ["b", "v"],
      ["c", "w"],
    ],
  },
];
