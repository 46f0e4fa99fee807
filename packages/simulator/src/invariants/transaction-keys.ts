import { type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { Invariant } from "./invariant.ts";
import { type ProposedValue, newValueOf, proposedValuesOf } from "./proposed-values.ts";
import type { TransactionLedger } from "./transaction-ledger.ts";

/**
 * Returns the hooks that check each value for a key of any transaction, when it first appears in a frame or on a disk.
 * A conditional accept may be built on a stale value, so it is checked only when a store accepts it (R50).
 */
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
    onSent: ({ messages }, observer) => {
      const { transactions } = observer;
      for (const message of messages) {
        const isVote = message.kind === "answer" && message.body.kind === "accepted";
        const body = isVote ? observer.questionOf(message.process, message.attempt) : message.body;
        if (body?.kind !== "accept" && body?.kind !== "acceptAll") continue;
        const problem = firstProblem(proposedValuesOf(body), (proposed) => checkOnce(proposed, transactions));
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
    onDurable: ({ writes }, { transactions }) =>
      firstProblem(writes, (write) => checkOnce(newValueOf(write), transactions)),
  };
}
