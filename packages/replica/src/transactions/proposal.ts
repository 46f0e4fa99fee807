import { type Ballot, type ProposerId, ballotBefore, compareBallots } from "@quorate/synod";
import { type Envelope, type Presence, checkIfApplied, encodeEnvelope, recordApplied } from "../encoding/envelope.ts";
import type { Write } from "../encoding/transaction-state.ts";
import { type TransactionStep, applyWrite } from "../operations/operation.ts";

// The values that a transaction proposes in one accept, and how it finds out later whether they were chosen. Pure.

/** Identifies a proposal in the registers that it writes. */
export interface ProposalName {
  /** The id of its transaction record, which also tells watches which writes belong together (R32). */
  readonly id: string;
  readonly process: ProposerId;
  /** Increases with each proposal of the process. */
  readonly number: number;
}

/**
 * Returns the new value of a key (M1). A key that is only read has no `write`. Every key records the proposal, so that
 * any of them can show whether it was chosen (M7).
 */
export function proposeValue(
  { id, process, number }: ProposalName,
  base: Envelope,
  ballot: Ballot,
  write: Write | undefined,
): Uint8Array {
  const entry = { origin: originOf(process), number, ballot };
  if (write === undefined) return encodeEnvelope(recordApplied(base, entry));
  const stamp = { transaction: id, previous: { ballot: base.ballot, index: base.index } };
  return encodeEnvelope(recordApplied({ ...applyWrite(base, write, ballot, 0), ...write.assigned, stamp }, entry));
}

/**
 * Returns a step that determines whether a proposal was applied, from a key that it proposed at `ballot` (M7, R17). If
 * the proposal is not there, the step rewrites the key, even an absent one. Once that is chosen, the proposal is not the
 * highest on all its keys, so no recovery can complete it.
 */
export function checkProposal(name: ProposalName, ballot: Ballot): TransactionStep<Presence["kind"]> {
  return (envelope) => {
    const kind = presenceIn(envelope, name, ballot);
    if (kind === "in") return { kind: "keep", output: kind };
    return { kind: "mark", transactionState: envelope.transactionState, output: kind };
  };
}

/**
 * Determines whether a proposal was applied from a value that was chosen at `chosenAt`, on a key that it proposed at
 * `ballot` (M7). A value at a lower ballot proves nothing, because a recovery may still complete the proposal.
 */
export function findProposal(
  name: ProposalName,
  ballot: Ballot,
  chosenAt: Ballot,
  envelope: Envelope,
): Presence["kind"] {
  return compareBallots(chosenAt, ballot) < 0 ? "unknown" : presenceIn(envelope, name, ballot);
}

function presenceIn(envelope: Envelope, { process, number }: ProposalName, ballot: Ballot): Presence["kind"] {
  return checkIfApplied({ origin: originOf(process), number, lowerBound: ballotBefore(ballot) }, envelope).kind;
}

/**
 * The proposals of a process are a separate origin from its single-key writes (R17). A register keeps only the last
 * number of each origin, so a later write would otherwise hide whether an in-doubt proposal was applied, and the other
 * way round. A process proposes no other transaction on a key while one is in doubt.
 */
function originOf(process: ProposerId): ProposerId {
  return `${process}+` as ProposerId;
}
