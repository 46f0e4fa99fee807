import type { ReceivedBatch } from "../operations/received-batch.ts";
import type { Applied } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import { abandonedError } from "../operations/errors.ts";
import { type KeyQueue, type Operation, outcomeOf } from "../operations/key-queue.ts";
import type { Clock, Observer } from "../api/ports.ts";

/** Completes each operation and forwarded batch in the proposer's queues exactly once, and counts the pending ones. */
export class Settlement {
  readonly #clock: Clock;
  readonly #observe: Observer;
  #pending = 0;
  #forwarded = 0;

  constructor(options: { readonly clock: Clock; readonly observe: Observer }) {
    this.#clock = options.clock;
    this.#observe = options.observe;
  }

  /** The number of local operations in progress. */
  get pending(): number {
    return this.#pending;
  }

  /** The number of operations in progress, including those forwarded by other nodes. */
  get all(): number {
    return this.#pending + this.#forwarded;
  }

  /** Counts a new local operation. */
  trackOperation(): void {
    this.#pending++;
  }

  /** Completes an operation, unless it is already complete. */
  settle(operation: Operation, result: Applied<unknown> | OperationError): void {
    if (operation.settled) return;
    const outcome = result instanceof OperationError ? result.outcome : "applied";
    operation.settled = true;
    this.#pending--;
    const { kind, rounds, startedAt } = operation;
    const durationMs = this.#clock.now() - startedAt;
    this.#observe({ kind: "operation", operation: kind, outcome, rounds, durationMs });
    operation.settle(result);
  }

  /** Fails an operation. The caller must ensure that no later round carries it. */
  abandon(operation: Operation, why: string): void {
    this.settle(operation, abandonedError(outcomeOf(operation), why));
  }

  /** Counts the operations of a new forwarded batch. */
  trackBatch({ operations }: ReceivedBatch): void {
    this.#forwarded += operations.length;
  }

  /** Removes batches from a queue, so that no later round carries them. */
  removeBatches(queue: KeyQueue, shouldRemove: (batch: ReceivedBatch) => boolean): readonly ReceivedBatch[] {
    if (queue.batches.length === 0) return queue.batches;
    const removed = queue.batches.filter(shouldRemove);
    if (removed.length === 0) return removed;
    queue.batches = queue.batches.filter((batch) => !shouldRemove(batch));
    this.#forwarded -= removed.reduce((sum, { operations }) => sum + operations.length, 0);
    return removed;
  }

  /** Removes forwarded batches from a queue and notifies their senders, which then determine the outcome. */
  decline(queue: KeyQueue, isDeclined: (batch: ReceivedBatch) => boolean): void {
    for (const { reply } of this.removeBatches(queue, isDeclined)) reply({ kind: "declined" });
  }
}
