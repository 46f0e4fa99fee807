import type { Ballot } from "@quorate/synod";
import type { KeyQueue } from "../operations/key-queue.ts";
import { type ReceivedBatch, isSoleLastWriter } from "../operations/received-batch.ts";
import type { BaseState, Batch } from "../operations/round-batch.ts";
import type { NodePlacement } from "../placement/placement.ts";

/** Replies to the batches that other nodes have forwarded to this one, and removes each from its queue exactly once. */
export class ReceivedBatches {
  readonly #placement: Pick<NodePlacement, "recordWrite">;
  #pending = 0;

  constructor(placement: Pick<NodePlacement, "recordWrite">) {
    this.#placement = placement;
  }

  /** The number of operations in the queued batches. */
  get pending(): number {
    return this.#pending;
  }

  /** Counts the operations of a batch that has been queued. */
  track({ operations }: ReceivedBatch): void {
    this.#pending += operations.length;
  }

  /** Removes batches, by default all, and notifies their senders, which then determine the outcome. */
  decline(queue: KeyQueue, isDeclined: (batch: ReceivedBatch) => boolean = () => true): void {
    for (const { reply } of this.#remove(queue, isDeclined)) reply({ kind: "declined" });
  }

  /** Declines the batches that were forwarded in another configuration than this one. */
  declineOutdated(queue: KeyQueue, current: string): void {
    if (queue.batches.length > 0) this.decline(queue, ({ configuration }) => configuration !== current);
  }

  /**
   * Declines the batches that a round cannot apply, such as those that may already have been applied (R17). Only the
   * forwarding node knows their earlier attempts, and can tell which one took effect.
   */
  declineUnapplied(queue: KeyQueue, { batches }: Batch): void {
    if (!batches.some(({ kind }) => kind === "declined")) return;
    const declined = new Set(batches.flatMap(({ kind, batch }) => (kind === "declined" ? [batch] : [])));
    this.decline(queue, (batch) => declined.has(batch));
  }

  /**
   * Sends a round's tentative results, which are valid if its ballot is chosen (R17). They must precede its accepts, so
   * that after a crash no store holds a proposal that the forwarding node does not know of.
   */
  reportAttempt(ballot: Ballot, { batches }: Batch): void {
    for (const step of batches) {
      if (step.kind === "applied") step.batch.reply({ kind: "attempted", ballot, answers: step.results });
    }
  }

  /** Completes the batches of a chosen round. */
  reportChosen(queue: KeyQueue, { ballot, envelope }: BaseState, { operations, batches }: Batch): void {
    if (batches.length === 0) return;
    const applied = new Set(batches.map(({ batch }) => batch));
    this.#remove(queue, (batch) => applied.has(batch));
    const isOnly = operations.length === 0 && batches.length === 1;
    for (const step of batches) {
      const { batch } = step;
      if (step.kind === "covered") batch.reply({ kind: "chosen", ballot: step.ballot, alone: false });
      if (step.kind !== "applied") continue;
      const isSoleUser = this.#placement.recordWrite(queue.key, batch.origin);
      batch.reply({ kind: "chosen", ballot, alone: isOnly && (isSoleUser ?? isSoleLastWriter(batch, envelope)) });
    }
  }

  #remove(queue: KeyQueue, shouldRemove: (batch: ReceivedBatch) => boolean): readonly ReceivedBatch[] {
    if (queue.batches.length === 0) return queue.batches;
    const removed = queue.batches.filter(shouldRemove);
    if (removed.length === 0) return removed;
    queue.batches = queue.batches.filter((batch) => !shouldRemove(batch));
    this.#pending -= removed.reduce((sum, { operations }) => sum + operations.length, 0);
    return removed;
  }
}
