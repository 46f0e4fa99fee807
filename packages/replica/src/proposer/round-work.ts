import type { AcceptVerdict } from "@quorate/synod";
import { PendingDecision } from "../api/change.ts";
import { reportSlowStep } from "../api/delays.ts";
import type { Clock } from "../api/ports.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { currentOf } from "../encoding/envelope.ts";
import type { KeyForwarding } from "../forwarding/key-forwarding.ts";
import type { ReceivedBatches } from "../forwarding/received-batches.ts";
import {
  type Operation,
  type OperationCounter,
  type Settlement,
  hasUnknownOutcome,
  moveInDoubtToFront,
  removeOperations,
  removeRoundOperations,
} from "../operations/key-queue.ts";
import { type ReceivedBatch, selectBatches } from "../operations/received-batch.ts";
import { type BaseState, type Batch, buildBatch, isBlocked, needsRound } from "../operations/round-batch.ts";
import type { InTime } from "../peers/phase.ts";
import { type ActiveKey, contentionOf } from "./active-key.ts";
import type { Promised } from "./key-promises.ts";
import { type RoundEnd, reportFailure } from "./round-end.ts";

export interface RoundWorkOptions extends SlowChangeOptions, Pick<Dependencies, "observe" | "phases"> {
  readonly settlement: Settlement;
  readonly received: ReceivedBatches;
  readonly forwarding: Pick<KeyForwarding, "expectResult" | "recordLocalWrite">;
  readonly numbers: OperationCounter;
  /** The size limit for the results of one forwarded batch. */
  readonly resultsBytesMax: number;
}

/** Local operations, and batches that other nodes have forwarded. */
interface Selection {
  readonly operations: readonly Operation[];
  readonly batches: readonly ReceivedBatch[];
}

/** A change is still computing its result. `fixed` is the work to apply afterwards, if newer work must not join it. */
interface Waiting {
  readonly kind: "waiting";
  readonly isReadyInTime: Promise<boolean>;
  readonly fixed: Selection | undefined;
}

/** What a round does after it has applied the queued work. */
export type Plan =
  | { readonly kind: "propose"; readonly batch: Batch }
  | Waiting
  /** The result depends on the key being absent, which a conditional promise does not prove (R50). */
  | { readonly kind: "needs-prepare" }
  | { readonly kind: "ended"; readonly end: RoundEnd };

/** The maximum number of operations in one round. The rest wait for the next. */
const roundOperationsMax = 1024;

/** The steps of a round that concern the queued operations: applying them to a value, and completing them. */
export class RoundWork {
  readonly #options: RoundWorkOptions;

  constructor(options: RoundWorkOptions) {
    this.#options = options;
  }

  /** Applies the work at the front of the queue to the promised value. */
  apply(queue: ActiveKey, base: Promised): Plan {
    const operations = queue.operations.slice(0, roundOperationsMax);
    const work = { operations, batches: selectBatches(base.ballot, queue.batches) };
    if (!operations.some(needsConfirmation)) return this.#plan(queue, base, work);
    return { kind: "waiting", isReadyInTime: confirmAll(this.#options, operations), fixed: work };
  }

  /** Applies the work again when the wait for a slow change has ended. */
  resume(queue: ActiveKey, base: Promised, { fixed }: Waiting, isReadyInTime: boolean): Plan {
    if (!isReadyInTime) return { kind: "ended", end: endLateRound(this.#options, queue.key) };
    if (fixed === undefined) return this.apply(queue, base);
    const operations = fixed.operations.filter(({ settled }) => !settled);
    const batches = fixed.batches.filter((batch) => queue.batches.includes(batch));
    return this.#plan(queue, base, { operations, batches });
  }

  /** Records that the operations of a batch may be applied from now on, even if the round fails (R16, R17). */
  markInDoubt({ ballot }: BaseState, batch: Batch): void {
    const { operations, own } = batch;
    for (let index = 0; index < operations.length; index++) {
      const operation = operations[index];
      const step = own.steps[index];
      if (operation !== undefined && step?.kind === "answer") operation.doubt = step.doubt;
    }
    this.#options.received.reportAttempt(ballot, batch);
  }

  /** Lets the slow changes of the next round compute while the accepts of `batch` are in flight. */
  startNextChanges(queue: ActiveKey, batch: Batch): void {
    if (queue.isSlow) runSpeculatively(queue, batch, this.#options.clock);
  }

  /** Completes the operations of a chosen batch. Those of any other remain in doubt, for the next round (R16). */
  settle(queue: ActiveKey, base: BaseState, batch: Batch, verdict: InTime<AcceptVerdict>): RoundEnd {
    queue.onArrival = undefined;
    if (verdict.kind === "won") {
      this.#deliverResults(queue, base, batch);
      return "chosen";
    }
    moveInDoubtToFront(queue);
    contentionOf(queue).recordCompetitor(verdict);
    return reportFailure(this.#options.observe, "accept", verdict);
  }

  #plan(queue: ActiveKey, base: Promised, work: Selection): Plan {
    const { forwarding, received, numbers } = this.#options;
    const batch = this.#buildBatch(base, work);
    const { operations, pending } = batch;
    if (pending !== undefined) queue.isSlow = true;
    if (pending !== undefined && (isBlocked(batch) || work.batches.length > 0)) {
      // Forwarded batches run on the content that the local operations produce. Keep the same operations for the next
      // try: new ones would change that content each time, and the batches would never become ready.
      const fixed = work.batches.length > 0 ? work : undefined;
      return { kind: "waiting", isReadyInTime: waitUntilReady(this.#options, queue, pending), fixed };
    }
    if (base.envelope === undefined && !batch.changed && !operations.some(hasUnknownOutcome))
      return this.#answerAbsent(queue, base, { operations, batches: work.batches });
    for (const operation of operations) operation.rounds++;
    if (forwarding.expectResult(queue, batch)) return { kind: "ended", end: "result-missing" };
    numbers.last = batch.own.lastNumber;
    this.#failAmbiguous(queue, batch);
    received.declineUnapplied(queue, batch);
    return needsRound(batch) ? { kind: "propose", batch } : { kind: "ended", end: "answered" };
  }

  /** If the register is absent, nothing is written and nothing is in doubt, the promises suffice without an accept. */
  #answerAbsent(queue: ActiveKey, base: Promised, { operations, batches }: Selection): Plan {
    const { received } = this.#options;
    if (base.condition !== undefined) return { kind: "needs-prepare" };
    // The promises prove nothing about the time after the prepare, so later operations need another round (R16).
    const precedesPrepare = (waiting: Operation | ReceivedBatch): boolean => base.arrived?.has(waiting) === true;
    const early = { operations: operations.filter(precedesPrepare), batches: batches.filter(precedesPrepare) };
    const batch = this.#buildBatch(base, early);
    received.declineUnapplied(queue, batch);
    received.reportAttempt(base.ballot, batch);
    this.#deliverResults(queue, base, batch);
    return { kind: "ended", end: "answered" };
  }

  #buildBatch(base: BaseState, work: Selection): Batch {
    const { numbers, resultsBytesMax } = this.#options;
    return buildBatch(base, work, { lastNumber: numbers.last, resultsBytesMax });
  }

  #deliverResults(queue: ActiveKey, base: BaseState, batch: Batch): void {
    const { settlement, forwarding, received } = this.#options;
    const { operations, own } = batch;
    removeRoundOperations(queue, operations);
    operations.forEach((operation, index) => {
      const step = own.steps[index];
      if (step?.kind === "answer") settlement.settle(operation, step.answer);
    });
    if (operations.some(({ kind }) => kind === "change")) forwarding.recordLocalWrite(queue.key);
    received.reportChosen(queue, base, batch);
  }

  /**
   * Fails the operations for which duplicate detection was inconclusive (R17). They are never retried, and their
   * numbers are never reused.
   */
  #failAmbiguous(queue: ActiveKey, { operations, own }: Batch): void {
    if (!own.steps.some(({ kind }) => kind === "unknown")) return;
    const unknown = new Set(operations.filter((_, index) => own.steps[index]?.kind === "unknown"));
    const why = "later writes removed the record of this operation, so its outcome is unknown";
    for (const each of removeOperations(queue, (operation) => unknown.has(operation)))
      this.#options.settlement.abandon(each, why);
  }
}

function needsConfirmation({ change }: Operation): boolean {
  return change.confirm !== undefined;
}

/** Resolves with whether the changes were confirmed in the time of a phase. After that, the promise may be stale. */
async function confirmAll({ clock, phases }: RoundWorkOptions, operations: readonly Operation[]): Promise<boolean> {
  const startedAt = clock.now();
  await Promise.all(operations.flatMap(({ change }) => change.confirm?.() ?? []));
  return clock.now() - startedAt <= phases.patienceMs;
}

interface SlowChangeOptions extends Pick<Dependencies, "clock" | "delays" | "host" | "process"> {
  readonly received: Pick<ReceivedBatches, "decline">;
}

/**
 * How long forwarded batches may wait for a change that is still computing its result. Their senders would time out
 * soon after.
 */
const blockedMsMax = 30;

/**
 * Waits until a change is ready, and resolves with true if that took less than `blockedMsMax`. After that time, any
 * waiting forwarded batches are declined, which ends the wait.
 */
function waitUntilReady(
  { clock, received, delays }: SlowChangeOptions,
  queue: ActiveKey,
  pending: PendingDecision,
): Promise<boolean> {
  const startedAt = clock.now();
  // A local flag is needed, because another wait for the same change may already have reset `queue.isBlocked`.
  let isLate = false;
  return new Promise((resolve) => {
    const cancel = clock.after(blockedMsMax, () => {
      isLate = true;
      queue.isBlocked = true;
      for (const claim of queue.claims ?? []) claim.onBlocked();
      if (queue.batches.length === 0) return;
      received.decline(queue);
      resolve(false);
    });
    // Defer, so that a change that keeps resolving `ready` without being ready cannot block the event loop.
    void pending.ready.then(() =>
      clock.defer(() => {
        cancel();
        reportSlowStep(delays, { key: queue.key, step: "machine", tookMs: clock.now() - startedAt });
        queue.isBlocked = false;
        resolve(!isLate);
      }),
    );
  });
}

/**
 * Ends a round that has waited too long. Its register may have been garbage-collected, and an accept under the stale
 * promise would remain in doubt forever. If another node has overtaken the change, it needs a ticket, although it has
 * sent no accept that could lose.
 */
function endLateRound({ host, process }: SlowChangeOptions, key: string): "restart" | "conflict" {
  return (host.cachedPromiseOf(key)?.proposer ?? process) === process ? "restart" : "conflict";
}

/**
 * While a round's accepts are in flight, runs the queued changes speculatively on the content that the round proposes,
 * so that slow changes start computing early. New changes are included until `onArrival` is cleared.
 */
function runSpeculatively(queue: ActiveKey, { operations, envelope }: Batch, clock: Pick<Clock, "defer">): void {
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
