import { type Ballot, compareBallots, formatBallot, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { DurableStep, RecordChange } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { newValueOf } from "./proposed-values.ts";
import { onTransactionKeys } from "./transaction-keys.ts";
import { type TransactionLedger, ballotOn } from "./transaction-ledger.ts";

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
    onSent: ({ from, messages }, { transactions }) => {
      for (const { body } of messages) {
        if (body.kind !== "forget") continue;
        const id = body.ids.find((each) => !transactions.isFinishedById(each));
        if (id !== undefined) return `${from.node} asks to forget ${id}, which is not finished`;
      }
      return undefined;
    },
    onDurable: ({ store, records }, { transactions }) =>
      firstProblem(records, ({ id, before, after }) => {
        if (before === undefined || after !== undefined || transactions.isFinishedById(id)) return undefined;
        const acceptedOf = (key: string) => store.image.registers.get(key)?.accepted ?? zeroBallot;
        const key = before.keys.find((each, at) => sameBallot(acceptedOf(each), before.ballots[at] as Ballot));
        return key === undefined ? undefined : `${store.node} keeps ${key} of the unfinished ${id} without its record`;
      }),
  };
}
