import type { Copies, Message } from "@quorate/replica";
import type { Ballot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { ClusterObserver } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

/** The values that a message offers for copying. Those in `recorded` are flagged, and will not be copied. */
type Offer = Pick<Copies, "keys" | "ballots"> & { readonly recorded?: readonly string[] };

/**
 * M9, M10, M12: repair, garbage collection and the catch-up of a new or returning voter never handle a value of an
 * unfinished transaction. A copy has no record, so it could give one key a quorum without the others.
 */
export function onlyFinishedTransactionsAreCopied(): Invariant {
  return {
    name: "no value of an unfinished transaction is copied or collected",
    rule: "M9, M10, M12",
    onSent: ({ from, messages }, observer) => {
      for (const message of messages) {
        const offer = offerOf(message, observer);
        if (offer === undefined) continue;
        for (const [at, key] of offer.keys.entries()) {
          const transaction = observer.transactions.unfinishedAt(key, offer.ballots[at] as Ballot);
          if (transaction === undefined || offer.recorded?.includes(key) === true) continue;
          return `${from.node} sent ${message.body.kind} with ${key} of ${transaction.id}, which is not finished`;
        }
      }
      return undefined;
    },
    onDurable: ({ store, writes }, { transactions }) =>
      firstProblem(writes, ([key, before, after]) => {
        if (before?.value === undefined || after?.value !== undefined) return undefined;
        const transaction = transactions.unfinishedAt(key, before.accepted);
        return transaction && `${store.node} collects ${key} of ${transaction.id}, which is not finished`;
      }),
  };
}

function offerOf(message: Message, observer: ClusterObserver): Offer | undefined {
  const { body } = message;
  if (body.kind === "fill" || body.kind === "fetched") return body.copies;
  if (body.kind !== "scanned" || message.kind !== "answer") return undefined;
  // The pages of listings and backups are not copied to other stores.
  const request = observer.questionOf(message.process, message.attempt);
  const isCatchUp = request?.kind === "scan" && (request.entriesMax === undefined || request.isPassing === true);
  return isCatchUp ? body.page : undefined;
}
