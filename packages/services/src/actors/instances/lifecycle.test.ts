import type { TxnComparison, TxnStep } from "@quorate/protos/codecs";
import { describe, expect, it, onTestFinished } from "vitest";
import { createCommandHandler } from "../../testing/commands.test-support.ts";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { beginWatch } from "../../api/watch.ts";
import { executeTransition, removeState } from "./write.ts";
import { type ActorNode, createActorNode, executeStep, messageTo } from "./actor.test-support.ts";
import { listStates, readState } from "./execute.ts";

const instance = { machine: "actor", id: "a" };
const register = "machine/actor/a";
const busy = {
  state: 7,
  send: [messageTo("b"), messageTo("c")],
  effects: { mail: { type: "email" } },
  alarms: { ring: { at: 8e15, transition: "context" } },
};
const deletion: TxnStep = { kind: "deleteState", ...instance, ifRevision: undefined };

it("a client's call of an internal transition is rejected, and the error does not list it among the known transitions", async () => {
  const { node, txn, replica } = createActorNode();
  const call = { ...instance, transition: "secret", input: undefined };
  const step = { kind: "execute", ...instance, transition: "secret", inputJson: "" } as const;
  const rejection = { reason: "UNKNOWN_TRANSITION", metadata: { known: "run,context" } };
  for (const attempt of [
    () => executeTransition(node, call, farDeadline()),
    () => executeTransition(node, { ...call, idempotencyKey: "k" }, farDeadline()),
    () => executeTransition(node, { ...call, condition: { kind: "absent" } }, farDeadline()),
    () => txn([step]),
    () => txn([step], { preview: true }),
  ]) {
    await expect(attempt()).rejects.toMatchObject({ ...rejection, message: expect.stringContaining("is internal") });
  }
  await expect(executeTransition(node, { ...call, transition: "typo" }, farDeadline())).rejects.toMatchObject(
    rejection,
  );
  expect(replica.registers.has(register)).toBe(false);
});

describe.each<[string, (actors: ActorNode) => Promise<unknown>]>([
  ["a transition", ({ run }) => run({ delete: true })],
  ["a transition in a transaction", ({ txn }) => txn([executeStep({ delete: true })])],
  ["a client", ({ node }) => removeState(node, instance, farDeadline())],
  [
    "a client with an idempotency key",
    ({ node }) => removeState(node, { ...instance, idempotencyKey: "k" }, farDeadline()),
  ],
  ["a transaction", ({ txn }) => txn([deletion, { kind: "get", key: "k" }])],
  [
    "a forwarded command",
    async ({ node, replica }) => {
      const change = replica.change.bind(replica);
      replica.change = (key, _, deadline, command) =>
        change(key, createCommandHandler(node.machines)(command!.encode())!, deadline).then((applied) => ({
          ...applied,
          output: command!.decode(applied.output),
        }));
      await removeState(node, instance, farDeadline());
    },
  ],
])("deleting an instance through %s", (_, remove) => {
  it("cancels alarms and effects, and keeps messages until they are delivered", async () => {
    const actors = createActorNode();
    await actors.run(busy);
    const { outbox } = await actors.tag();
    await remove(actors);
    expect(await actors.tag()).toEqual({ outbox });
    expect(await readState(actors.node, "actor", "a", farDeadline())).toEqual({
      state: 0,
      revision: undefined,
      version: 0,
    });
    await actors.deliver();
    await actors.deliver();
    expect(await actors.replica.read(register, farDeadline())).toBeUndefined();
  });

  it("removes the register of an instance without messages", async () => {
    const actors = createActorNode();
    await actors.run({ ...busy, send: [] });
    await remove(actors);
    expect(await actors.replica.read(register, farDeadline())).toBeUndefined();
  });
});

describe("a deleted instance with undelivered messages", () => {
  const absent = { revision: "", version: 0 };

  it("is absent in the results of transitions, lists and deletes", async () => {
    const { node, run, txn, tag } = createActorNode();
    await run({ state: 1 }, "z");
    expect(await run({ delete: true, send: [messageTo("b")] })).toMatchObject({ revision: undefined, version: 0 });
    expect(await run({})).toMatchObject({ revision: undefined, version: 0 });
    for (const snapshot of [false, true]) {
      const query = { machine: "actor", prefix: "", after: "", limit: 0, reverse: false, snapshot, mark: "" };
      expect((await listStates(node, query, farDeadline())).entries).toMatchObject([{ id: "z" }]);
    }
    expect(await removeState(node, instance, farDeadline())).toBe(0);
    const { results } = await txn([
      { kind: "readState", ...instance },
      executeStep({}),
      deletion,
      executeStep({ delete: true }),
    ]);
    expect(results).toMatchObject([{ stateJson: "0", ...absent }, absent, { deleted: 0 }, absent]);
    expect((await tag()).outbox).toHaveLength(1);
  });

  it("is absent for comparisons and conditions, and can be created again", async () => {
    const { node, run, txn, tag, replica } = createActorNode();
    await run({ delete: true, send: [messageTo("b")] });
    const { revision } = (await replica.read(register, farDeadline()))!;
    const comparisonHolds = async (target: TxnComparison["target"]) =>
      (await txn([], { compare: [{ key: "", ...instance, result: "EQUAL", target }] })).succeeded;
    expect(await comparisonHolds({ kind: "absent" })).toBe(true);
    expect(await comparisonHolds({ kind: "version", version: 0 })).toBe(true);
    expect(await comparisonHolds({ kind: "revision", revision })).toBe(false);
    const stale = { ...instance, condition: { kind: "revision", revision } } as const;
    const call = { transition: "run", input: { state: 3, send: [messageTo("c")] } };
    const mismatch = { reason: "REVISION_MISMATCH", message: expect.stringContaining("does not exist") };
    await expect(removeState(node, stale, farDeadline())).rejects.toMatchObject(mismatch);
    await expect(executeTransition(node, { ...stale, ...call }, farDeadline())).rejects.toMatchObject(mismatch);
    await executeTransition(node, { ...instance, ...call, condition: { kind: "absent" } }, farDeadline());
    expect((await tag()).outbox).toMatchObject([{ id: "b" }, { id: "c" }]);
  });
});

describe.each([
  ["one instance", { name: "a", keysOnly: false }],
  ["all instances", { name: undefined, keysOnly: false }],
  ["ids only", { name: undefined, keysOnly: true }],
])("a watch of %s", (_, target) => {
  /** The returned function resolves with the changes up to a new progress event. */
  function watch({ node }: ActorNode): () => Promise<readonly string[]> {
    const subscription = beginWatch(node, { machine: "actor", prefix: "", after: "", ...target });
    onTestFinished(() => subscription.close());
    return async () => {
      const kinds: string[] = [];
      subscription.progress();
      while (!kinds.includes("progress")) kinds.push(...(await subscription.next())!.map(({ kind }) => kind));
      return kinds.filter((kind) => kind === "put" || kind === "delete");
    };
  }

  it("reports a deletion once, and reports no event for a message delivery", async () => {
    const actors = createActorNode();
    await actors.run({ state: 1, send: [messageTo("b"), messageTo("c"), messageTo("d")] });
    const changes = watch(actors);
    expect(await changes()).toEqual(["put"]);
    await actors.deliver();
    expect(await changes()).toEqual([]);
    await actors.run({ state: 2 });
    expect(await changes()).toEqual(["put"]);
    await actors.txn([deletion, { kind: "put", key: "k", value: Buffer.from("v") }]);
    expect(await changes()).toEqual(["delete"]);
    expect(await watch(actors)()).toEqual([]);
    await actors.deliver();
    expect(await changes()).toEqual([]);
    await actors.deliver();
    expect(await changes()).toEqual([]);
    await actors.run({ state: 2 });
    expect(await changes()).toEqual(["put"]);
  });
});
