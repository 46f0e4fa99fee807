import type { Configuration, Copies } from "@quorate/membership";
import { type Ballot, accept, compareBallots, fill, isAbsent, zeroBallot } from "@quorate/synod";
import { isTombstone } from "../content/envelope.ts";
import type { AnswerBody } from "../api/frame.ts";
import { isReserved } from "../content/keys.ts";
import { type Reporters, absurdity } from "./reporters.ts";
import type { Transaction } from "./transaction.ts";

/**
 * Takes over copies of what other stores accepted, tombstones included, while the joint configuration is adopted (R7).
 * They are written in the present batch, so that the answer means that they are durable (R18).
 */
export function fillIn(
  transaction: Transaction,
  reporters: Reporters,
  adopted: Configuration,
  { keys, ballots, values }: Copies,
): AnswerBody {
  const { epoch } = adopted;
  if (adopted.kind !== "joint") {
    const detail = `catch-up requires a joint configuration, but epoch ${epoch} is stable`;
    return { kind: "refused", why: "wrong-epoch", detail };
  }
  const refused: string[] = [];
  for (const [index, key] of keys.entries()) {
    const [ballot, value] = [ballots[index], values[index]];
    // Reserved keys are no data; the configuration register has rules of its own (R3).
    if (ballot === undefined || value === undefined || isReserved(key)) {
      refused.push(key);
      continue;
    }
    const refusal = objection(reporters, epoch, ballot);
    if (refusal !== undefined) return refusal;
    const step = fill(transaction.slot(key), { ballot, value }, epoch);
    if (step.changed) transaction.put(key, step.register);
    if (!step.filled) refused.push(key);
  }
  return { kind: "filled", refused };
}

/** Nothing was accepted in an epoch that is yet to come (R1), or at a counter that is poison (R20). */
function objection(reporters: Reporters, epoch: number, ballot: Ballot): AnswerBody | undefined {
  if (ballot.epoch <= epoch) return absurdity(reporters, ballot);
  const detail = `a copied ballot has epoch ${ballot.epoch}, which is later than the message's epoch ${epoch}`;
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** What became of copies that were offered to this store. */
export interface Mended {
  /** How many copies were news to this store, and are written now. */
  readonly taken: number;
  /** Keys whose copy a promise or the floor forbids: each gets an identity round. */
  readonly refused: readonly string[];
}

/**
 * Takes over what another member accepted and this one missed, each as an accept at its own ballot (R29). Since the members
 * last changed a copy is the accept of its round, come late, and may make a majority for it (R8). An older one is what a
 * prepare would find at the other member: it never counts as chosen, and all ballots since are above it. Unlike a catch-up
 * (R7), this never goes past a promise or the floor: a majority that promised more may have chosen without seeing the copy,
 * and keys are deleted and collected meanwhile.
 */
export function mendIn(
  transaction: Transaction,
  reporters: Reporters,
  { epoch }: Configuration,
  { keys, ballots, values }: Copies,
): Mended {
  const refused: string[] = [];
  let taken = 0;
  for (const [index, key] of keys.entries()) {
    const [ballot, value] = [ballots[index] as Ballot, values[index] as Uint8Array];
    // Nobody accepts anything of an epoch that is yet to come (R1), or at a counter that is poison (R20).
    if (isReserved(key) || ballot.epoch > epoch || absurdity(reporters, ballot) !== undefined) continue;
    const slot = transaction.slot(key);
    if (compareBallots(ballot, slot.register?.accepted ?? zeroBallot) <= 0) continue;
    // A tombstone without a value to delete would only have to be collected again (R14).
    if (isTombstone(value) && isAbsent(slot.register)) continue;
    const { register, reply } = accept(slot, { ballot, value, next: undefined });
    if (reply.kind !== "accepted") {
      refused.push(key);
      continue;
    }
    transaction.put(key, register);
    taken++;
  }
  return { taken, refused };
}
