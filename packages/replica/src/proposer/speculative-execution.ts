import type { Clock } from "../api/ports.ts";
import { PendingDecision } from "../api/pending-decision.ts";
import { currentOf } from "../encoding/envelope.ts";
import type { Batch } from "../operations/round-batch.ts";
import type { ActiveKey } from "./active-key.ts";

/**
 * While a round's accepts are in flight, runs the queued changes speculatively on the content that the round proposes,
 * so that slow changes start computing early. New changes are included until `onArrival` is cleared.
 */
export function runSpeculatively(queue: ActiveKey, { operations, envelope }: Batch, clock: Pick<Clock, "defer">): void {
  // The key is locked, so later changes will not run (R23).
  if (envelope.transactionState?.lock !== undefined) return;
  let last = operations.at(-1);
  let content = currentOf(envelope);
  const runQueued = (): void => {
    const at = last === undefined ? -1 : queue.operations.indexOf(last);
    // The last operation that ran has been abandoned, so the content after it is unknown.
    if (last !== undefined && at < 0) return;
    for (const operation of queue.operations.slice(at + 1)) {
      last = operation;
      if (operation.kind === "read") continue;
      const decision = operation.change(content);
      // Stop at a change that completes synchronously. The next round computes its result.
      if (!(decision instanceof PendingDecision)) return end();
      content = decision;
    }
  };
  let isScheduled = false;
  const onArrival = (): void => {
    if (isScheduled) return;
    isScheduled = true;
    clock.defer(() => {
      isScheduled = false;
      // If the callback was cleared, the round has ended, and the next one runs the changes on the actual content.
      if (queue.onArrival === onArrival) runQueued();
    });
  };
  const end = (): void => {
    queue.onArrival = undefined;
  };
  queue.onArrival = onArrival;
  runQueued();
}
