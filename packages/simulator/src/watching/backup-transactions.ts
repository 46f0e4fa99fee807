import type { Operation } from "@quorate/linearizability";
import { type BankInput, type BankOutput, accountIndexesOf } from "./bank-model.ts";

// Checks that a backup has whole transactions (R25, M11). Unlike the search for a linearization, these checks have no
// step limit, and transfers with an unknown outcome cannot hide a violation from them.

type BankOperation = Operation<BankInput, BankOutput>;

/**
 * Finds money that half a transfer created or destroyed. In `history`, an operation that the backup may lack has an
 * unknown outcome.
 */
export function findWrongTotal(history: readonly BankOperation[], balances: BankOutput): string | undefined {
  let totals = new Set([0]);
  for (const { input, outcome } of history) {
    if (input.kind !== "deposit") continue;
    const applied = [...totals].map((total) => total + input.amount);
    totals = new Set(outcome === "applied" ? applied : [...totals, ...applied]);
  }
  const total = balances.reduce((sum, balance) => sum + balance, 0);
  if (totals.has(total)) return undefined;
  return `the backup's balances ${balances.join(", ")} add up to ${total}, but the deposits to one of ${[...totals].join(", ")}`;
}

/**
 * Finds an account that is older than a transaction that the backup must contain: one that was acknowledged, or that it
 * contains on another account. `tags` has each account's tag, which names the call of the transaction that wrote it.
 */
export function findMissingWrite(
  history: readonly BankOperation[],
  tags: readonly (string | undefined)[],
): string | undefined {
  const writers = tags.map((tag) => history.find(({ call }) => `#${call}` === tag));
  for (const operation of history) {
    const { input, call, outcome } = operation;
    if (input.kind !== "transfer" && input.kind !== "close") continue;
    if (outcome !== "applied" && !writers.includes(operation)) continue;
    const stale = accountIndexesOf(input, tags.length).find((at) => (writers[at]?.return ?? Infinity) < call);
    if (stale === undefined) continue;
    const why = outcome === "applied" ? "was acknowledged before the backup" : "it has on another account";
    return `the backup has ${tags[stale]} on account ${stale} instead of the later transaction #${call}, which ${why}`;
  }
  return undefined;
}
