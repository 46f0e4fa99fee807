import type { Ballot } from "@quorate/synod";
import { type Batch, type BatchStep, applyBatches } from "./batch.ts";
import type { Envelope } from "../content/envelope.ts";
import type { Operation } from "./key-queue.ts";
import { type ChainResult, applyChain } from "./operation.ts";
import { type Unready, askAhead } from "../api/unready.ts";

/** The state from which a round starts: found by a prepare phase, or cached from the previous round. */
export interface Ground {
  readonly ballot: Ballot;
  readonly envelope: Envelope | undefined;
  readonly floor: Ballot;
}

/**
 * The effect of one round if it is chosen: the local operations, then the forwarded batches, up to the first pending
 * change.
 */
export interface Chain {
  readonly operations: readonly Operation[];
  readonly own: ChainResult;
  readonly batches: readonly BatchStep[];
  readonly envelope: Envelope;
  readonly changed: boolean;
  readonly unready: Unready | undefined;
}

/** Applies local operations and forwarded batches to a round's base state. It has no side effects. */
export function chainOf(
  ground: Ground,
  work: { readonly operations: readonly Operation[]; readonly batches: readonly Batch[] },
  bounds: { readonly lastNumber: number; readonly answersBytesMax: number },
): Chain {
  const { ballot, floor } = ground;
  const { operations } = work;
  const { lastNumber } = bounds;
  const own = applyChain(operations, { ballot, envelope: ground.envelope, floor, origin: ballot.proposer, lastNumber });
  if (own.unready !== undefined) {
    askAhead(own.unready, following(operations, own.steps.length + 1, work.batches));
    const ready = operations.slice(0, own.steps.length);
    return { ...own, operations: ready, own, batches: [] };
  }
  if (work.batches.length === 0) {
    return { operations, own, batches: [], envelope: own.envelope, changed: own.changed, unready: undefined };
  }
  const at = { envelope: own.envelope, ballot, index: operations.length, answersBytesMax: bounds.answersBytesMax };
  const { envelope, steps, unready } = applyBatches(work.batches, at);
  if (unready !== undefined) askAhead(unready.change, changesOf(unready.following));
  const changed = own.changed || envelope !== own.envelope;
  return { operations, own, batches: steps, envelope, changed, unready: unready?.change };
}

/** Yields the local changes from index `from` on, then the forwarded ones. A read yields undefined. */
function* following(operations: readonly Operation[], from: number, batches: readonly Batch[]) {
  for (const { kind, change } of operations.slice(from)) yield kind === "read" ? undefined : change;
  for (const batch of batches) yield* changesOf(batch.operations);
}

function* changesOf(operations: Batch["operations"]) {
  for (const { change } of operations) yield change;
}

/** Whether the first change is pending, so that the round would do nothing. */
export function isBlocked({ own, batches, unready }: Chain): boolean {
  return unready !== undefined && own.steps.length === 0 && batches.length === 0;
}

/** Whether the batch needs an accept phase. Abandoned operations and declined forwarded batches do not. */
export function needsRound({ own, batches }: Chain): boolean {
  return own.steps.some(({ kind }) => kind === "answer") || batches.some(({ kind }) => kind !== "declined");
}
