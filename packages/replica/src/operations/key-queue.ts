import type { Wait } from "@quorate/primitives";
import { assert } from "@quorate/synod";
import type { Applied, Change, Command, Current } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import type { ForwardedOutput } from "../api/frame.ts";
import type { Clock, Observer } from "../api/ports.ts";
import type { Bounded } from "./bounded-change.ts";
import { abandonedError } from "./errors.ts";
import type { InDoubtState, TransactionStep } from "./operation.ts";
import type { ReceivedBatch } from "./received-batch.ts";

/** The codec with which an operation is forwarded to another node. */
export interface ForwardingCodec {
  /** Returns the encoded command, or undefined for a read. */
  encode(): Uint8Array | undefined;
  /** Decodes the operation's result. Throws if the output is invalid for this operation. */
  decode(output: ForwardedOutput, revision: string | undefined, version: number, tag: string | undefined): unknown;
}

/** An operation in a proposer's queue. `doubt` tracks the rounds that may have applied it (R17). */
export interface Operation {
  readonly kind: "read" | "change";
  readonly change: Change<unknown>;
  readonly transactionStep: TransactionStep<unknown> | undefined;
  /** The forwarding codec, or undefined if the operation cannot be forwarded. */
  readonly codec: ForwardingCodec | undefined;
  readonly deadline: number;
  /** Enforces the deadline. */
  readonly wait: Pick<Wait, "cancel">;
  readonly startedAt: number;
  /** Whether all members must reply before the key is reported as absent. */
  needsAllMembers: boolean;
  readonly settle: (result: Applied<unknown> | OperationError) => void;
  doubt: InDoubtState;
  rounds: number;
  settled: boolean;
}

/** The counter for this process's operation numbers, shared by all keys (R17). */
export interface OperationCounter {
  /** The highest number assigned. Numbers are never reused. */
  last: number;
}

/** The pending work of one key, in the order it will be applied. */
export interface KeyQueue {
  readonly key: string;
  operations: Operation[];
  /** Batches forwarded by other nodes, in arrival order. A failed round declines all of them. */
  batches: ReceivedBatch[];
}

/** The forwarding codec for reads: no command, and the value as the result. */
export const readCodec: ForwardingCodec = {
  encode: () => undefined,
  decode: (output, revision, version, tag) => {
    assert(output.kind === "output", "a forwarded read must return an output");
    if (output.output === undefined) return undefined;
    assert(revision !== undefined, "an existing value must have a revision");
    return { payload: output.output, revision, version, tag } satisfies Current;
  },
};

/** Whether an operation may have been applied, by an accept that was sent or by another node. */
export function hasUnknownOutcome({ doubt }: Operation): boolean {
  return doubt !== undefined;
}

/**
 * Returns the outcome of an unfinished operation. It is `not-applied` only if it was never proposed or forwarded (R16).
 */
export function outcomeOf({ doubt }: Operation): "not-applied" | "unknown" {
  return doubt === undefined ? "not-applied" : "unknown";
}

/** Whether any operation or batch is waiting for a round. */
export function hasWork({ operations, batches }: KeyQueue): boolean {
  return operations.length > 0 || batches.length > 0;
}

/** Removes operations from a queue, so that no later round carries them. */
export function removeOperations(
  queue: KeyQueue,
  shouldRemove: (operation: Operation) => boolean,
): readonly Operation[] {
  const removed = queue.operations.filter(shouldRemove);
  if (removed.length > 0) queue.operations = queue.operations.filter((operation) => !shouldRemove(operation));
  return removed;
}

/** Removes the operations of a round from the queue. They are nearly always at its front. */
export function removeRoundOperations(queue: KeyQueue, operations: readonly Operation[]): void {
  if (operations.every((operation, index) => queue.operations[index] === operation)) {
    queue.operations = queue.operations.slice(operations.length);
    return;
  }
  const done = new Set(operations);
  removeOperations(queue, (operation) => done.has(operation));
}

/**
 * Moves the operations that may already have been applied to the front, ordered by number, because no newer operation
 * of this process may run before them (R17).
 */
export function moveInDoubtToFront(queue: KeyQueue): void {
  const numberOf = ({ doubt }: Operation): number => doubt?.number ?? 0;
  const inDoubt = queue.operations.filter(hasUnknownOutcome).toSorted((a, b) => numberOf(a) - numberOf(b));
  queue.operations = [...inDoubt, ...queue.operations.filter(({ doubt }) => doubt === undefined)];
}

/** Returns the forwarding codec for a size-checked change. The other node applies the same limits. */
export function createForwardingCodec<Output>(command: Command<Output>): ForwardingCodec {
  return {
    encode: () => command.encode(),
    decode: (output): Bounded<Output> => {
      if (output.kind !== "output") return output;
      return { kind: "output", output: command.decode(output.output ?? new Uint8Array(0)) };
    },
  };
}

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
    operation.wait.cancel();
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
