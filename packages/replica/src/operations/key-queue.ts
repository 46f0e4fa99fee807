import { type Ballot, assert } from "@quorate/synod";
import type { Batch } from "./batch.ts";
import type { Bounded } from "./bounded-change.ts";
import type { Applied, Change, Current } from "../api/change.ts";
import type { Command } from "../api/command.ts";
import { OperationError } from "../api/error.ts";
import type { ForwardedOutput } from "../api/frame.ts";
import type { Doubt, Intervention } from "./operation.ts";

/** How an operation goes to another node and its answer comes back (Forwarding). */
export interface Travel {
  /** The bytes from which the other node's `commands` make the same change; undefined for a read. */
  encode(): Uint8Array | undefined;
  /** The operation's answer; throws if the output does not belong to such an operation. */
  decode(output: ForwardedOutput, revision: string | undefined, version: number, tag: string | undefined): unknown;
}

/** One operation on its way through a proposer; `doubt` follows R17. */
export interface Operation {
  readonly kind: "read" | "change";
  readonly change: Change<unknown>;
  readonly intervention: Intervention<unknown> | undefined;
  /** Undefined for an operation that cannot be forwarded. */
  readonly travel: Travel | undefined;
  readonly deadline: number;
  readonly startedAt: number;
  /** Whether every member has to be heard before the answer is that there is no value. */
  readonly isThorough: boolean;
  settle(result: Applied<unknown> | OperationError): void;
  doubt: Doubt;
  rounds: number;
  settled: boolean;
}

/** The most errands whose late replies are still heard, after their operations were taken over. */
const openForwardsMax = 4;

/** The operations of one key, in the order they will be applied. */
export interface KeyQueue {
  readonly key: string;
  operations: Operation[];
  /** Batches from other nodes, in the order of arrival; a round that is not chosen ends them all. */
  batches: Batch[];
  /** Whether operations of this queue were forwarded: no newer ones run before they are answered (R17). */
  isForwarding: boolean;
  /** Whether the node that should gather the key declined to, so that it stays where it is. */
  isLeft: boolean;
  /** Whether a change that is not ready blocks the queue, so that forwarded batches are declined. */
  isHeldUp: boolean;
  /** Whether a change was not ready before, so that later ones are asked early. */
  isSlow: boolean;
  /** The rival's ballot to which this node lost its last round. */
  rival: Ballot | undefined;
  /** Functions that end listening to the nodes to which operations were forwarded, oldest first. */
  openForwards: (() => void)[];
  /**
   * The ballot of another node's round for whose answers this queue has waited already. It waits only once: that node
   * may never have sent any.
   */
  awaitedBallot: Ballot | undefined;
  /** Rounds in a row that were not chosen, for whatever reason, and those of them lost to a rival's ballot. */
  failures: number;
  losses: number;
  /** Called when an operation or a batch arrives while a task or a round runs. */
  onArrival: (() => void) | undefined;
}

/** A new queue with these operations and batches. */
export function queueOf(key: string, operations: Operation[], batches: Batch[]): KeyQueue {
  return {
    key,
    operations,
    batches,
    isForwarding: false,
    isLeft: false,
    isHeldUp: false,
    isSlow: false,
    rival: undefined,
    openForwards: [],
    awaitedBallot: undefined,
    failures: 0,
    losses: 0,
    onArrival: undefined,
  };
}

/** How a read goes to another node: without a command, and back with what it found. */
export const readTravel: Travel = {
  encode: () => undefined,
  decode: (output, revision, version, tag) => {
    assert(output.kind === "output", "a forwarded read must return an output");
    if (output.output === undefined) return undefined;
    assert(revision !== undefined, "an existing value must have a revision");
    return { payload: output.output, revision, version, tag } satisfies Current;
  },
};

/** Whether an operation may have been applied, by an accept that was sent or by another node. */
export function isDoubted({ doubt }: Operation): boolean {
  return doubt !== undefined;
}

/** What is known of an operation that is not answered: only one that no accept ever carried is surely not applied (R16). */
export function outcomeOf({ doubt }: Operation): "not-applied" | "unknown" {
  return doubt === undefined ? "not-applied" : "unknown";
}

/** The answer of an operation that is given up, with its outcome and what to do. */
export function givenUp(operation: Operation, why: string): OperationError {
  return outcomeOf(operation) === "unknown"
    ? new OperationError("OUTCOME_UNKNOWN", "unknown", `${why}; read the key to see whether it was applied`)
    : new OperationError("NO_QUORUM", "not-applied", `${why}; it is safe to try again`);
}

/** Whether anything waits for a round. */
export function hasWork({ operations, batches }: KeyQueue): boolean {
  return operations.length > 0 || batches.length > 0;
}

/** Listens to one more node that operations were forwarded to; beyond `openForwardsMax`, the oldest is forgotten. */
export function addOpenForward(queue: KeyQueue, forget: () => void): void {
  queue.openForwards.push(forget);
  if (queue.openForwards.length > openForwardsMax) queue.openForwards.shift()?.();
}

/** Listens to nobody any more: nothing that was forwarded waits. */
export function forgetOpenForwards(queue: KeyQueue): void {
  for (const forget of queue.openForwards) forget();
  queue.openForwards = [];
}

/** Takes operations out of a queue, which no round to come then carries. */
export function withdraw(queue: KeyQueue, isOver: (operation: Operation) => boolean): readonly Operation[] {
  const withdrawn = queue.operations.filter(isOver);
  if (withdrawn.length > 0) queue.operations = queue.operations.filter((operation) => !isOver(operation));
  return withdrawn;
}

/** Removes the operations of a round from the queue. Nearly always they are the first ones. */
export function withdrawAll(queue: KeyQueue, operations: readonly Operation[]): void {
  if (operations.every((operation, index) => queue.operations[index] === operation)) {
    queue.operations = queue.operations.slice(operations.length);
    return;
  }
  const done = new Set(operations);
  withdraw(queue, (operation) => done.has(operation));
}

/** Puts doubted operations first, by number: nothing newer of this origin may run before them (R17). */
export function putDoubtedFirst(queue: KeyQueue): void {
  const numbered = queue.operations.flatMap((operation) =>
    operation.doubt === undefined ? [] : [{ operation, number: operation.doubt.number }],
  );
  const doubted = numbered.toSorted((a, b) => a.number - b.number).map(({ operation }) => operation);
  queue.operations = [...doubted, ...queue.operations.filter(({ doubt }) => doubt === undefined)];
}

/** How a bounded change travels: the other node bounds it by the same limits. */
export function travelOf<Output>(command: Command<Output>): Travel {
  return {
    encode: () => command.encode(),
    decode: (output): Bounded<Output> => {
      if (output.kind !== "output") return output;
      return { kind: "output", output: command.decode(output.output ?? new Uint8Array(0)) };
    },
  };
}
