import type { Applied } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import { abandonedError } from "./errors.ts";
import { type Operation, outcomeOf } from "./key-queue.ts";
import type { Clock, Observer } from "../api/ports.ts";

/** Completes each local operation in the proposer's queues exactly once, and counts the pending ones. */
export class Settlement {
  readonly #clock: Clock;
  readonly #observe: Observer;
  #pending = 0;

  constructor(options: { readonly clock: Clock; readonly observe: Observer }) {
    this.#clock = options.clock;
    this.#observe = options.observe;
  }

  /** The number of local operations in progress. */
  get pending(): number {
    return this.#pending;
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
}
