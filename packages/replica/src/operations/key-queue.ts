import { type Ballot, assert } from "@quorate/synod";
import type { ReceivedBatch } from "./received-batch.ts";
import type { Bounded } from "./bounded-change.ts";
import type { Applied, Change, Current } from "../api/change.ts";
import type { Command } from "../api/command.ts";
import type { OperationError } from "../api/error.ts";
import type { ForwardedOutput } from "../api/frame.ts";
import type { Ticket } from "./ticket.ts";
import type { InDoubtState, TransactionStep } from "./operation.ts";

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
  readonly startedAt: number;
  /** Whether all members must reply before the key is reported as absent. */
  readonly needsAllMembers: boolean;
  settle(result: Applied<unknown> | OperationError): void;
  doubt: InDoubtState;
  rounds: number;
  settled: boolean;
}

/** The maximum number of earlier forwarded requests per key whose late replies are still accepted. */
const openForwardsMax = 4;

/** A task that waits for exclusive use of a key. */
export interface WaitingClaim {
  onTurn(queue: KeyQueue): void;
  /** Called instead if a slow change blocks the queue. The claim must remove itself. */
  onBlocked(): void;
}

/** The operations of one key, in the order they will be applied. */
export interface KeyQueue {
  readonly key: string;
  operations: Operation[];
  /** Batches forwarded by other nodes, in arrival order. A failed round declines all of them. */
  batches: ReceivedBatch[];
  /** Whether forwarded operations are outstanding. Newer operations must wait for them (R17). */
  isForwarding: boolean;
  /**
   * Whether the preferred proposer declined to take over this key, so that it stays with the node that holds its
   * promise.
   */
  staysWithOwner: boolean;
  /** Whether a change that is still computing its result blocks the queue, so that forwarded batches are declined. */
  isBlocked: boolean;
  /**
   * Whether a change of this key has computed its result asynchronously before, which enables speculative execution of
   * later ones.
   */
  isSlow: boolean;
  /** The competing ballot that preempted this node's last round. */
  competingBallot: Ballot | undefined;
  /** The functions that stop listening for replies to earlier forwarded requests, oldest first. */
  openForwards: (() => void)[];
  /**
   * The ballot of another node's round whose results this queue has already waited for. It waits only once, because
   * that node may never have sent them.
   */
  awaitedBallot: Ballot | undefined;
  /** The number of consecutive failed rounds. `losses` counts those that failed because of a conflict. */
  failures: number;
  losses: number;
  /** The priority that the queue has from a conflict until its next successful round (R39). */
  ticket: Ticket | undefined;
  /** Whether forwarding has been attempted since the ticket was taken. */
  hasTriedForwarding: boolean;
  /** The tasks that wait for exclusive use of the key, oldest first (R15). */
  claims: WaitingClaim[] | undefined;
  /** Called when an operation, a claim or a forwarded batch is queued while a round or a `Proposer.runIfIdle` task runs. */
  onArrival: (() => void) | undefined;
}

/** Creates a queue with the given operations and batches. */
export function createKeyQueue(key: string, operations: Operation[], batches: ReceivedBatch[]): KeyQueue {
  return {
    key,
    operations,
    batches,
    isForwarding: false,
    staysWithOwner: false,
    isBlocked: false,
    isSlow: false,
    competingBallot: undefined,
    openForwards: [],
    awaitedBallot: undefined,
    failures: 0,
    losses: 0,
    ticket: undefined,
    hasTriedForwarding: false,
    claims: undefined,
    onArrival: undefined,
  };
}

/** Forgets a queue's failed rounds, and ends its priority. */
export function resetConflicts(queue: KeyQueue): void {
  queue.ticket?.close();
  queue.ticket = queue.competingBallot = queue.awaitedBallot = undefined;
  queue.failures = queue.losses = 0;
  queue.staysWithOwner = queue.hasTriedForwarding = false;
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

/** Whether a task is waiting for exclusive use of the key. */
export function isClaimed({ claims }: KeyQueue): boolean {
  return claims !== undefined && claims.length > 0;
}

/** Registers a forwarded request whose replies are awaited. Beyond `openForwardsMax`, the oldest is dropped. */
export function addOpenForward(queue: KeyQueue, stopListening: () => void): void {
  queue.openForwards.push(stopListening);
  if (queue.openForwards.length > openForwardsMax) queue.openForwards.shift()?.();
}

/** Stops listening for replies to all earlier forwarded requests. */
export function closeOpenForwards(queue: KeyQueue): void {
  for (const stopListening of queue.openForwards) stopListening();
  queue.openForwards = [];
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
  const numbered = queue.operations.flatMap((operation) =>
    operation.doubt === undefined ? [] : [{ operation, number: operation.doubt.number }],
  );
  const inDoubt = numbered.toSorted((a, b) => a.number - b.number).map(({ operation }) => operation);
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
