import { runTransition } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { createCommandHandler } from "../../testing/commands.test-support.ts";
import { actor, createActorNode, executeStep, messageTo } from "../instances/actor.test-support.ts";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { transitionCommand } from "./commands.ts";
import { type Run, remoteChange } from "./evaluation.ts";
import { prepareCall } from "./internal-call.ts";
import { type Step, momentOf } from "./job.ts";
import { parseTag } from "./tag.ts";

const mail = { type: "email" };
const stepOf = (result: object): Step => ["run", JSON.stringify(result), 1, 1];
const createMessages = (count: number) => Array.from({ length: count }, (_, index) => messageTo(`${index}`));

describe("the result of a transition", () => {
  it("is stored in one write that keeps the pending work it does not change", async () => {
    const { run, tag } = createActorNode();
    const alarms = { ring: { at: 8e15, transition: "context" } };
    const first = await run({ send: [messageTo("b")], effects: { one: mail, two: mail, three: mail }, alarms });
    expect(first.version).toBe(1);
    const before = await tag();
    await run({ state: 5 });
    expect(await tag()).toEqual(before);
    await run({ send: [messageTo("c")], effects: { one: { ...mail, ifPending: "replace" }, two: null } });
    const after = await tag();
    expect(after.alarms).toEqual(before.alarms);
    expect(after.outbox?.map(({ id }) => id)).toEqual(["b", "c"]);
    expect(after.effects?.map(({ name }) => name)).toEqual(["three", "one"]);
    expect(after.effects?.[1]?.id).not.toBe(before.effects?.[0]?.id);
  });

  it("gets unique message keys and effect ids when a client replays the same time and seed, even after a deletion", async () => {
    const { txn, tag, replica } = createActorNode();
    const step = executeStep({ send: [messageTo("b"), messageTo("b")], effects: { mail } }, "1700000000000.7");
    const ids: string[] = [];
    for (const steps of [[step], [step], [step, step]]) {
      await txn(steps);
      const { outbox = [], effects = [] } = await tag();
      ids.push(...outbox.map(({ key }) => key), ...effects.map(({ id }) => id));
      await replica.write("machine/actor/a", undefined);
    }
    expect(new Set(ids).size).toBe(12);
  });

  it("stores nothing in a preview", async () => {
    const { txn, replica } = createActorNode();
    await txn([executeStep({ send: [messageTo("b")] })], { preview: true });
    expect(replica.registers.has("machine/actor/a")).toBe(false);
  });

  it("is stored with its pending work by the node that the transition is forwarded to", () => {
    const { node } = createActorNode();
    const command = transitionCommand(node.machines.get("actor")!, "a", stepOf({ send: [messageTo("b")] }));
    const decision = createCommandHandler(node.machines, node)(command.encode())?.(undefined);
    expect(decision?.kind === "write" && parseTag(decision.tag).outbox).toMatchObject([{ id: "b", at: 1 }]);
  });

  it("starts from the initial state after a deletion in the same batch", async () => {
    const { node, replica, tag } = createActorNode();
    let batches = 0;
    const run: Run = async ({ state: start }, steps) => {
      batches++;
      let state = start;
      return steps.map((step) => {
        const result = runTransition(actor, step[0], state, step[1] ?? undefined, momentOf(step, "a"));
        if (result.kind === "applied") state = result.isDeleted ? undefined : (result.state ?? state);
        return result;
      });
    };
    const evaluator = { run, isForwarded: false, version: 1, fingerprint: "f" };
    const results = [
      { state: 7, effects: { mail } },
      { delete: true, send: [messageTo("b")] },
      { send: [messageTo("c")] },
    ];
    await Promise.all(
      results.map((result) =>
        replica.change("machine/actor/a", remoteChange(evaluator, stepOf(result), node), farDeadline()),
      ),
    );
    const stored = await replica.read("machine/actor/a", farDeadline());
    expect(Buffer.from(stored!.payload).toString()).toBe("0");
    expect(await tag()).toEqual({
      outbox: [expect.objectContaining({ id: "b" }), expect.objectContaining({ id: "c" })],
    });
    expect(batches).toBe(1);
  });

  it.each([
    [{ machine: "nobody", id: "b", transition: "run" }, '"nobody", which is not loaded'],
    [messageTo("é".repeat(513)), "1 to 1024 bytes, got 1026"],
  ])("is rejected if it sends a message to a receiver that cannot exist", async (message, text) => {
    const failure = { reason: "TRANSITION_FAILED", message: expect.stringContaining(text) };
    await expect(createActorNode().run({ send: [message] })).rejects.toMatchObject(failure);
  });
});

describe("the pending work of an instance", () => {
  it("holds 1,000 messages, and then rejects as overloaded only transitions that add more", async () => {
    const { run, txn, deliver } = createActorNode();
    const send = createMessages(1_000).map(() => messageTo(crypto.randomUUID(), { count: 100_000, order: "o-123456" }));
    await txn([executeStep({ state: "x".repeat(500_000), send }), { kind: "put", key: "k", value: Buffer.from("v") }]);
    await expect(run({ send: createMessages(1) })).rejects.toMatchObject({
      reason: "OVERLOADED",
      outcome: "not-applied",
    });
    await run({ state: 1 });
    await deliver();
    await run({ send: createMessages(1) });
  });

  it.each([
    [{ send: createMessages(1_001) }, "1001 undelivered messages"],
    [
      { effects: Object.fromEntries(createMessages(101).map((_, index) => [`e${index}`, mail])) },
      "101 pending effects",
    ],
    [{ send: [messageTo("b", "é".repeat(140_000))] }, "at most 262144"],
    [{ state: "x".repeat(900_000), send: [messageTo("b", "x".repeat(140_000))] }, "at most 1032192"],
  ])("fails a transition whose result could never fit (%#)", async (result, text) => {
    const { node } = createActorNode();
    const decision = node.machines.get("actor")!.change("a", stepOf(result), node)(undefined);
    expect(decision).toMatchObject({
      kind: "keep",
      output: { isMistake: true, message: expect.stringContaining(text) },
    });
  });

  it("rejects a large state as overloaded until pending messages are delivered", async () => {
    const { run, deliver } = createActorNode();
    await run({ send: [messageTo("b", "x".repeat(200_000))] });
    const large = { state: "x".repeat(900_000) };
    await expect(run(large)).rejects.toMatchObject({ reason: "OVERLOADED" });
    await deliver();
    await run(large);
  });
});

describe("a call from an alarm, message or effect result", () => {
  const call = { machine: "actor", id: "a", code: "other", at: Date.now() };

  it("may run an internal transition, and passes the source effect to it", async () => {
    const { node } = createActorNode();
    const evaluateCall = async (fields: {
      transition: string;
      input?: string;
      effect?: { name: string; id: string };
    }) => {
      const prepared = await prepareCall(node, { ...call, ...fields }, farDeadline());
      return prepared.kind === "ready" ? prepared.change(undefined) : prepared;
    };
    expect(await evaluateCall({ transition: "secret" })).toMatchObject({ kind: "write" });
    expect(await evaluateCall({ transition: "context", input: "5", effect: { name: "mail", id: "e" } })).toMatchObject({
      output: { output: '{"id":"a","machine":"actor","effect":"mail"}' },
    });
  });

  it("is deferred if its transition is unknown, but only while a code rollout may be in progress", async () => {
    const { node } = createActorNode();
    const prepareTestCall = (fields: object) =>
      prepareCall(node, { ...call, transition: "new", ...fields }, farDeadline());
    const failed = { kind: "failed", reason: "UNKNOWN_TRANSITION" };
    expect(await prepareTestCall({})).toMatchObject({ kind: "later" });
    expect(await prepareTestCall({ at: 0 })).toMatchObject(failed);
    expect(await prepareTestCall({ code: node.machines.get("actor")!.fingerprint })).toMatchObject(failed);
  });
});
