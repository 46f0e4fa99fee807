import { type AnyMachine, type Json, defineMachine } from "@quorate/machine";
import type { TxnComparison, TxnStep } from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { MemoryReplica, type NodeChanges, memoryNode } from "../../testing/memory-node.test-support.ts";
import { type Tag, parseTag, writeWithTag } from "../transitions/tag.ts";
import { type TxnResult, transact } from "../../store/txn/txn.ts";
import { type ExecutionResult, execute } from "./execute.ts";

const anyObject = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: value as object }) },
} as const;

/**
 * A machine whose `run` transition returns its input as the result, so that a test can specify any result. The state is
 * unchanged by default.
 */
export const actor: AnyMachine = defineMachine({
  name: "actor",
  initial: 0,
  transitions: {
    run: { input: anyObject, apply: (state, result) => ({ state, ...result }) },
    context: {
      apply: (state, _, { id, machine, effect }) => ({ state, output: { id, machine, effect: effect?.name ?? null } }),
    },
    secret: { internal: true, apply: () => ({ state: -1 }) },
  },
});

/** Returns a message to the instance `id` of {@link actor}. */
export function messageTo(id: string, input?: Json): object {
  return { machine: "actor", id, transition: "run", ...(input === undefined ? {} : { input }) };
}

/** A transaction step that returns `result` from a transition of the instance "a". */
export function executeStep(result: object, moment?: string): TxnStep {
  const step = {
    kind: "execute",
    machine: "actor",
    id: "a",
    transition: "run",
    inputJson: JSON.stringify(result),
  } as const;
  return moment === undefined ? step : { ...step, moment };
}

export interface ActorNode {
  readonly node: RequestContext;
  readonly replica: MemoryReplica;
  /** Returns `result` from a transition of the instance. */
  readonly run: (result: object, id?: string) => Promise<ExecutionResult>;
  readonly txn: (
    steps: readonly TxnStep[],
    options?: { compare?: TxnComparison[]; preview?: boolean },
  ) => Promise<TxnResult>;
  readonly tag: (id?: string) => Promise<Tag>;
  /** Removes the first message from the outbox, as its delivery does. */
  readonly deliver: (id?: string) => Promise<void>;
}

/** A node that runs {@link actor} without background work, so pending work stays pending. */
export function createActorNode(changes: NodeChanges = {}): ActorNode {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([["actor", actor]]), valueBytesMax: 1024 * 1024, ...changes });
  return {
    node,
    replica,
    run: (input, id = "a") => execute(node, { machine: "actor", id, transition: "run", input }, farDeadline()),
    txn: (success, { compare = [], preview = false } = {}) =>
      transact(node, { kind: "txn", compare, success, failure: [], preview }, farDeadline()),
    tag: async (id = "a") => parseTag((await replica.read(`machine/actor/${id}`, farDeadline()))?.tag),
    async deliver(id = "a") {
      const current = (await replica.read(`machine/actor/${id}`, farDeadline()))!;
      const tag = parseTag(current.tag);
      const write = writeWithTag(current, { ...tag, outbox: tag.outbox!.slice(1) });
      await replica.write(`machine/actor/${id}`, write.payload, write.tag);
    },
  };
}
