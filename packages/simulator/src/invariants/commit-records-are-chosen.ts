import { isReserved, decodeEnvelope, hasTransactionState } from "@quorate/replica/internal";
import { type Ballot, type StoreId, formatBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { choosesData } from "./layout.ts";
import type { ClusterObserver } from "./cluster-observer.ts";
import { proposedValuesOf, withoutConditions } from "./proposed-values.ts";
import { firstProblem } from "../collections.ts";

/** A value of a key that a store has proposed or accepted. */
interface Vote {
  readonly key: string;
  readonly ballot: Ballot;
  readonly value: Uint8Array | undefined;
  readonly store: StoreId;
}

/** A commit record that no quorum has accepted yet. */
interface Unchosen {
  readonly primaryKey: string;
  /** The stores that voted for it, by ballot. */
  readonly votes: Map<string, { readonly epoch: number; readonly stores: readonly StoreId[] }>;
}

/**
 * R23: a transaction's write is proposed for a secondary key only after a quorum has accepted its commit record. Writes
 * name their transaction from format level 4. A proposer counts as having accepted its own proposal, because its store
 * responds without a frame, and may overwrite the value within the same batch.
 */
export function commitRecordsAreChosen(): Invariant {
  const unchosen = new Map<string, Unchosen>();
  const chosen = new Set<string>();
  const countVote = ({ key, ballot, store }: Vote, transaction: string, observer: ClusterObserver): void => {
    const record: Unchosen = unchosen.get(transaction) ?? { primaryKey: key, votes: new Map() };
    const stores = [...(record.votes.get(formatBallot(ballot))?.stores ?? []), store];
    record.votes.set(formatBallot(ballot), { epoch: ballot.epoch, stores });
    unchosen.set(transaction, record);
    if (!choosesData(observer.links, ballot.epoch, stores)) return;
    unchosen.delete(transaction);
    chosen.add(transaction);
  };
  const checkVote = (vote: Vote, observer: ClusterObserver): string | undefined => {
    const { key, value } = vote;
    if (value === undefined || isReserved(key) || (unchosen.size === 0 && !hasTransactionState(value)))
      return undefined;
    const { transactionState, stamp } = decodeEnvelope(value);
    if (transactionState?.commitRecord !== undefined && !chosen.has(transactionState.commitRecord.transaction))
      countVote(vote, transactionState.commitRecord.transaction, observer);
    const record = stamp && unchosen.get(stamp.transaction);
    if (record === undefined || record.primaryKey === key) return undefined;
    if ([...record.votes.values()].some(({ epoch, stores }) => choosesData(observer.links, epoch, stores)))
      return undefined;
    return `transaction ${stamp?.transaction} writes ${key}, but its commit record on ${record.primaryKey} is not chosen`;
  };
  return {
    name: "only chosen commit records are applied",
    rule: "R23",
    onDurable: ({ store, writes }, observer) =>
      firstProblem(
        writes,
        ([key, , after]) =>
          after && checkVote({ key, ballot: after.accepted, value: after.value, store: store.id }, observer),
      ),
    onSent: ({ from, messages }, observer) =>
      firstProblem(messages, (message) => {
        const isAccepted = message.kind === "answer" && message.body.kind === "accepted";
        const body = isAccepted
          ? observer.questionOf(message.process, message.attempt)
          : withoutConditions(message.body);
        if (body?.kind !== "accept" && body?.kind !== "acceptAll") return undefined;
        // A proposal keeps the commit records of its keys, so it may be what gets one chosen.
        return firstProblem(proposedValuesOf(body), (proposed) =>
          checkVote({ ...proposed, store: from.store }, observer),
        );
      }),
  };
}
