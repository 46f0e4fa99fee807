import type { Configuration, Copies } from "@quorate/membership";
import { type Ballot, accept, compareBallots, fill, installChosen, isAbsent, zeroBallot } from "@quorate/synod";
import { isTombstone } from "../encoding/envelope.ts";
import type { ResponseBody } from "../api/frame.ts";
import { isReserved } from "../encoding/keys.ts";
import { type PendingBatch, type Reporters, checkBallotCounter } from "./pending-batch.ts";

/**
 * Stores the values copied during a catch-up, including tombstones. Requires a joint configuration (R7). They are
 * written in the current batch, so the reply implies that they are durable (R18).
 */
export function storeCatchUpCopies(
  pending: PendingBatch,
  reporters: Reporters,
  adopted: Configuration,
  { keys, ballots, values }: Copies,
): ResponseBody {
  const { epoch } = adopted;
  if (adopted.kind !== "joint") {
    const detail = `catch-up requires a joint configuration, but epoch ${epoch} is stable`;
    return { kind: "refused", why: "wrong-epoch", detail };
  }
  const refused: string[] = [];
  for (const [index, key] of keys.entries()) {
    const [ballot, value] = [ballots[index], values[index]];
    // Reserved keys are not copied; the configuration register has its own rules (R3).
    if (ballot === undefined || value === undefined || isReserved(key)) {
      refused.push(key);
      continue;
    }
    const rejection = checkCopiedBallot(reporters, epoch, ballot);
    if (rejection !== undefined) return rejection;
    const step = fill(pending.slot(key), { ballot, value }, epoch);
    if (step.changed) pending.put(key, step.register);
    // The coordinator copies only finished values. The new members never get the record, so a store that kept it could
    // later roll the transaction back (M10).
    if (step.filled) pending.records.deleteRecordOf(key, ballot);
    else refused.push(key);
  }
  return { kind: "filled", refused };
}

/** Rejects a ballot from a future epoch (R1) or with an implausible counter (R20). */
function checkCopiedBallot(reporters: Reporters, epoch: number, ballot: Ballot): ResponseBody | undefined {
  if (ballot.epoch <= epoch) return checkBallotCounter(reporters, ballot);
  const detail = `a copied ballot has epoch ${ballot.epoch}, which is later than the message's epoch ${epoch}`;
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** The result of {@link applyRepairCopies}. */
export interface RepairResult {
  /** The number of copies that were newer than the stored value, and were written. */
  readonly taken: number;
  /**
   * The keys whose copy was rejected by the key's promise or the store-wide minimum promise. Each must be rewritten by
   * a Paxos round.
   */
  readonly refused: readonly string[];
}

/**
 * Stores values that another member accepted and this one missed, each as an accept at its original ballot (R29).
 *
 * A copy from after the last membership change acts as a delayed accept, and may complete its round's majority (R8). An
 * older one must be chosen, or have a ballot that reads do not trust; the caller checks that (R43).
 *
 * A copy must respect the key's promise, because a majority with higher promises may have chosen a value without seeing
 * it. With `areChosen`, the other stores have chosen the copies, so every higher round has seen them, and an absent key
 * takes one despite its promise (M13). The floor still applies: the key may have been deleted and collected since (R14).
 */
export function applyRepairCopies(
  pending: PendingBatch,
  reporters: Reporters,
  { epoch }: Configuration,
  { keys, ballots, values }: Copies,
  areChosen = false,
): RepairResult {
  const refused: string[] = [];
  let taken = 0;
  for (const [index, key] of keys.entries()) {
    const [ballot, value] = [ballots[index] as Ballot, values[index] as Uint8Array];
    // Skip a ballot from a future epoch (R1) or with an implausible counter (R20).
    if (isReserved(key) || ballot.epoch > epoch || checkBallotCounter(reporters, ballot) !== undefined) continue;
    const slot = pending.slot(key);
    if (compareBallots(ballot, slot.register?.accepted ?? zeroBallot) <= 0) continue;
    // A tombstone without a value to delete would only have to be collected again (R14).
    if (isTombstone(value) && isAbsent(slot.register)) continue;
    const ignoresPromise = areChosen && isAbsent(slot.register) && compareBallots(ballot, slot.floor) > 0;
    const copy = { ballot, value, next: undefined };
    const { register, changed } = ignoresPromise ? installChosen(slot, copy) : accept(slot, copy);
    if (!changed) {
      refused.push(key);
      continue;
    }
    pending.put(key, register);
    taken++;
  }
  return { taken, refused };
}
