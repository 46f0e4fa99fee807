import { type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { Invariant } from "./invariant.ts";
import { type ProposedValue, newValueOf, proposedValuesOf } from "./proposed-values.ts";
import type { TransactionLedger } from "./transaction-ledger.ts";

/** Returns the hooks that check each value for a key of any transaction, when it first appears in a frame or on a disk. */
export function onTransactionKeys(
  check: (proposed: ProposedValue, ledger: TransactionLedger) => string | undefined,
): Pick<Invariant, "onSent" | "onDurable"> {
  // All members of a round receive and write the same value.
  const lastChecked = new Map<string, Ballot>();
  const checkOnce = (proposed: ProposedValue | undefined, ledger: TransactionLedger): string | undefined => {
    if (proposed === undefined || !ledger.covers(proposed.key)) return undefined;
    if (sameBallot(lastChecked.get(proposed.key) ?? zeroBallot, proposed.ballot)) return undefined;
    lastChecked.set(proposed.key, proposed.ballot);
    return check(proposed, ledger);
  };
  return {
    onSent: ({ messages }, { transactions }) => {
      for (const { body } of messages) {
        if (body.kind !== "accept" && body.kind !== "acceptAll") continue;
        const problem = firstProblem(proposedValuesOf(body), (proposed) => checkOnce(proposed, transactions));
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
    onDurable: ({ writes }, { transactions }) =>
      firstProblem(writes, (write) => checkOnce(newValueOf(write), transactions)),
  };
}
