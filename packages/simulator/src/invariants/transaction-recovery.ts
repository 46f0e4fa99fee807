import { decodeEnvelope } from "@quorate/replica/steps";
import { compareBallots, formatBallot } from "@quorate/synod";
import type { ClusterObserver } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { onTransactionKeys } from "./transaction-keys.ts";
import { ballotOn, originalBallotOf } from "./transaction-ledger.ts";

// A value's deduplication entries show which transactions it was built on: each transaction leaves one with its
// original ballot in every key (M7).

/** M5, M9: no value is built on a transaction that is not finished, and may therefore still be rolled back. */
export function valuesBuildOnFinishedTransactions(): Invariant {
  return {
    name: "values are built only on finished transactions",
    rule: "M5, M9",
    ...onTransactionKeys(({ key, ballot, value }, ledger) => {
      const own = ledger.proposalAt(key, ballot)?.transaction;
      for (const entry of decodeEnvelope(value).entries) {
        const base = ledger.unfinishedAt(key, entry.ballot);
        if (base !== undefined && base !== own)
          return `ballot ${formatBallot(ballot)} of ${key} is built on ${base.id}, which is not finished`;
      }
      return undefined;
    }),
  };
}

/** M5, M6: every value at a higher ballot than a chosen transaction is built on that transaction. */
export function chosenTransactionsAreNotRolledBack(): Invariant {
  return {
    name: "a chosen transaction is never rolled back",
    rule: "M5, M6",
    ...onTransactionKeys(({ key, ballot, value }, ledger) => {
      const chosen = ledger.lastChosenOn(key);
      if (chosen === undefined || compareBallots(ballot, ballotOn(chosen, key)) <= 0) return undefined;
      const original = originalBallotOf(chosen.transaction, key);
      const { entries, forgotten } = decodeEnvelope(value);
      const entry = entries.find(({ origin }) => origin === `${original.proposer}+`);
      // The entry is missing if it was evicted, or if the key was garbage-collected.
      if (compareBallots(entry?.ballot ?? forgotten, original) >= 0) return undefined;
      return `ballot ${formatBallot(ballot)} of ${key} lacks the chosen transaction ${chosen.transaction.id}`;
    }),
  };
}

/** M6: a transaction is never chosen once another value has been chosen in its place on any of its keys. */
export function rolledBackTransactionsAreNotChosen(): Invariant {
  let checked = 0;
  const check = (_: unknown, { transactions: { chosen } }: ClusterObserver): string | undefined => {
    while (checked < chosen.length) {
      const { id, replacedOn } = chosen[checked++] ?? {};
      if (replacedOn !== undefined) return `${id} is chosen after another value replaced it on ${replacedOn}`;
    }
    return undefined;
  };
  return { name: "a transaction that was rolled back is never chosen", rule: "M6", onDurable: check, onSent: check };
}
