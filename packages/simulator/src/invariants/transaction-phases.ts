import type { Copies, Message } from "@quorate/replica";
import { decodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, compareBallots, formatBallot, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { ClusterObserver, DurableStep, RecordChange } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { type ProposedValue, newValueOf, proposedValuesOf } from "./proposed-values.ts";
import { type TransactionLedger, ballotOn, originalBallotOf } from "./transaction-ledger.ts";

/** M2: a store writes all keys of a proposal together with its record, or nothing. */
export function proposalsAreAcceptedAtomically(): Invariant {
  return {
    name: "a store accepts all keys of a transaction with its record, or none",
    rule: "M2",
    onDurable: ({ store, writes, records }, observer) =>
      firstProblem(records, ({ id, after }) => {
        const missing = after?.keys.find((key, at) => !observer.holds(store, key, after.ballots[at] as Ballot));
        return missing === undefined ? undefined : `${store.node} stores the record of ${id} without ${missing}`;
      }) ??
      firstProblem(writes, (write) => {
        const accepted = newValueOf(write);
        const transaction = accepted && observer.transactions.unfinishedAt(accepted.key, accepted.ballot);
        if (accepted === undefined || transaction === undefined) return undefined;
        const record = store.records.get(transaction.id);
        const recorded = record?.ballots[record.keys.indexOf(accepted.key)] ?? zeroBallot;
        if (sameBallot(recorded, accepted.ballot)) return undefined;
        return `${store.node} stores ${accepted.key} of the unfinished transaction ${transaction.id} without its record`;
      }),
  };
}

/**
 * M3: a transaction is marked committed only after a quorum has accepted it, and only by a store that has promised
 * nothing above the proposal's next ballot.
 */
export function commitsFollowTheChoice(): Invariant {
  return {
    name: "a transaction is committed only after it is chosen",
    rule: "M3",
    onSent: ({ from, messages }, { transactions }) => {
      for (const { body } of messages) {
        if (body.kind !== "commit" && (body.kind !== "acceptAll" || body.previous !== undefined)) continue;
        // A recovery proposes the mark of an earlier proposal.
        const proposal = body.kind === "commit" ? transactions.proposalOf(body) : undefined;
        const isChosen = proposal ? transactions.mayBeChosen(proposal) : mayBeChosen(body.id, transactions);
        if (!isChosen) return `${from.node} commits ${body.id}, which no quorum has accepted`;
      }
      return undefined;
    },
    onDurable: (step, { transactions }) =>
      firstProblem(step.records, (change) => {
        const { id, after } = change;
        if (after === undefined || after.previous !== undefined) return undefined;
        if (!mayBeChosen(id, transactions)) return `${step.store.node} marks ${id}, which no quorum has accepted`;
        return findIgnoredPromise(step, change, transactions);
      }),
  };
}

function mayBeChosen(id: string, ledger: TransactionLedger): boolean {
  return ledger.get(id)?.proposals.some((proposal) => ledger.mayBeChosen(proposal)) === true;
}

function findIgnoredPromise(
  { store, writes }: DurableStep,
  { id, before, after }: RecordChange,
  ledger: TransactionLedger,
): string | undefined {
  const proposal = after && ledger.proposalOf(after);
  if (proposal?.next === undefined || before?.previous === undefined || ledger.proposalOf(before) !== proposal)
    return undefined;
  for (const key of before.keys) {
    // Only the state before the batch is known to precede the mark.
    const write = writes.find(([written]) => written === key);
    const promised = (write === undefined ? store.image.registers.get(key) : write[1])?.promised ?? zeroBallot;
    if (compareBallots(promised, proposal.next) > 0)
      return `${store.node} marks ${id} after it promised ${formatBallot(promised)} for ${key}`;
  }
  return undefined;
}

/** M4: until a transaction is finished, its next ballot is not used and, if it is chosen, no key of it is overwritten. */
export function keysAreReusedOnlyWhenFinished(): Invariant {
  return {
    name: "the keys of a transaction are reused only after it is finished",
    rule: "M4",
    ...onTransactionKeys(({ key, ballot }, ledger) => {
      const promiser = ledger.proposalBefore(ballot)?.transaction;
      if (promiser !== undefined && !ledger.isFinished(promiser))
        return `ballot ${formatBallot(ballot)} of ${key} is used before ${promiser.id}, which obtained it, is finished`;
      const chosen = ledger.lastChosenOn(key);
      if (chosen === undefined || compareBallots(ballot, ballotOn(chosen, key)) <= 0) return undefined;
      const { transaction } = chosen;
      if (ledger.proposalAt(key, ballot)?.transaction === transaction || ledger.isFinished(transaction))
        return undefined;
      return `ballot ${formatBallot(ballot)} overwrites ${key} of ${transaction.id}, which is chosen but not finished`;
    }),
  };
}

/** M4, M10: a record is forgotten, or deleted while a register has it, only after its transaction is finished. */
export function recordsAreKeptUntilFinished(): Invariant {
  return {
    name: "a transaction record is kept until its transaction is finished",
    rule: "M4, M10",
    onSent: ({ from, messages }, { transactions }) =>
      firstProblem(messages, ({ body }) => {
        const id = body.kind === "forget" ? body.ids.find((each) => !transactions.isFinishedById(each)) : undefined;
        return id === undefined ? undefined : `${from.node} asks to forget ${id}, which is not finished`;
      }),
    onDurable: ({ store, records }, { transactions }) =>
      firstProblem(records, ({ id, before, after }) => {
        if (before === undefined || after !== undefined || transactions.isFinishedById(id)) return undefined;
        const acceptedOf = (key: string) => store.image.registers.get(key)?.accepted ?? zeroBallot;
        const key = before.keys.find((each, at) => sameBallot(acceptedOf(each), before.ballots[at] as Ballot));
        return key === undefined ? undefined : `${store.node} keeps ${key} of the unfinished ${id} without its record`;
      }),
  };
}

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

/**
 * Returns the hooks that check each value for a key of any transaction, when it first appears in a frame or on a disk.
 * A conditional accept may be built on a stale value, so it is checked only when a store accepts it (R50).
 */
function onTransactionKeys(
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
    onSent: ({ messages }, observer) =>
      firstProblem(messages, (message) => {
        const isVote = message.kind === "answer" && message.body.kind === "accepted";
        const body = isVote ? observer.questionOf(message.process, message.attempt) : message.body;
        if (body?.kind !== "accept" && body?.kind !== "acceptAll") return undefined;
        return firstProblem(proposedValuesOf(body), (proposed) => checkOnce(proposed, observer.transactions));
      }),
    onDurable: ({ writes }, { transactions }) =>
      firstProblem(writes, (write) => checkOnce(newValueOf(write), transactions)),
  };
}
