import type { TxnStep } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { transact } from "../../store/txn/txn.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { claimableEffects } from "../effects/attempts.ts";
import { completeEffect } from "../effects/results.ts";
import { createTestClient, dueAlarm, job } from "../failures/failures.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";

const effectsOf = (count: number, effect: object, prefix = "e") =>
  Object.fromEntries(Array.from({ length: count }, (_, n) => [`${prefix}${n}`, { type: "t", ...effect }]));
const noteTo = (id: string, input: unknown) => ({ machine: "job", id, transition: "note", input });
const blocked = { reason: "OVERLOADED", outcome: "not-applied", metadata: { alarm: "expire" } };

/** Starts a cluster without workers. The alarm `expire` replaces the state, so a note before it would be lost. */
async function setUp() {
  const cluster = await VirtualCluster.of(["n1", "n2", "n3"], {
    optionsOf: () => ({ machines: inlineMachines([job]) }),
  });
  const node = withCaller(cluster.node("n1"), system);
  const calls = createTestClient(node);
  const expire = (work: object) => ({ expire: dueAlarm("do", { state: ["expired"], ...work }) });
  const txn = (...success: TxnStep[]) =>
    transact(node, { kind: "txn", compare: [], success, failure: [], preview: false }, calls.soon());
  /** Completes the effects that a worker could claim now. */
  const complete = async (countMax = Infinity): Promise<void> => {
    const claimable = claimableEffects((await calls.pending()).effects).filter(({ name }) => name.startsWith("e"));
    for (const { id } of claimable.slice(0, countMax))
      await completeEffect(node, "machine/job/a", { effectId: id, output: '"done"' }, calls.soon());
  };
  const drain = () =>
    cluster.waitUntil(async () => {
      await complete();
      return (await calls.pending()).effects.every(({ name }) => !name.startsWith("e"));
    });
  return { ...calls, cluster, expire, txn, complete, drain };
}

const mails = (count: number, input?: string) => ({ effects: effectsOf(count, { input }, "mail") });
const notes = (count: number) => Array<string>(count).fill("done");

describe.each([
  ["100 effects", effectsOf(100, { onDone: "note" }), mails(3), 100],
  ["100 effects in one queue", effectsOf(100, { onDone: "note", queue: "q" }), mails(3), 100],
  ["100 effects without a result transition", effectsOf(100, {}), mails(3), 0],
  [
    "the bytes of its effects",
    effectsOf(10, { onDone: "note", input: "x".repeat(25_000) }),
    mails(2, "x".repeat(20_000)),
    10,
  ],
])("R76: an instance whose due alarm finds no space beside %s", (_, effects, work, results) => {
  it("refuses calls and transactions, holds messages, and recovers when the effects are completed", async () => {
    const { run, state, list, cluster, expire, txn, drain } = await setUp();
    await run("do", { effects, alarms: expire(work) });
    await expect(run("note", "paid")).rejects.toMatchObject({
      ...blocked,
      message: expect.stringContaining("too much pending work"),
    });
    const pay = { kind: "execute", machine: "job", id: "a", transition: "note", inputJson: '"paid"' } as const;
    await expect(txn(pay)).rejects.toMatchObject(blocked);
    await run("do", { send: [noteTo("a", "message")] }, "sender");
    await cluster.sleep(12_000);
    expect(await state()).toEqual([]);
    await drain();
    await cluster.waitUntil(async () => ((await state()) as unknown[]).includes("message"));
    await run("note", "paid");
    const [first, ...others] = (await state()) as string[];
    expect([first, ...others.toSorted()]).toEqual(["expired", ...notes(results), "message", "paid"]);
    expect(await list()).toEqual([]);
  });
});

describe("R83: work that waits for a due alarm does not keep the space that the alarm needs", () => {
  it("one result is enough for an alarm with one effect", async () => {
    const { run, state, cluster, expire, complete } = await setUp();
    await run("do", { effects: effectsOf(100, { onDone: "note" }), alarms: expire(mails(1)) });
    await complete(1);
    await cluster.sleep(2_000);
    expect(await state()).toEqual(["expired", "done"]);
  });

  it("effects that time out reach onError after the alarm", async () => {
    const { run, state, cluster, expire } = await setUp();
    await run("do", { effects: effectsOf(100, { onError: "note", startTimeoutMs: 5_000 }), alarms: expire(mails(1)) });
    await cluster.sleep(30_000);
    expect(await state()).toMatchObject(["expired", ...notes(100).map(() => ({ code: "START_TIMEOUT" }))]);
  });

  it.each([
    ["itself", { a: "a" }],
    ["another instance in the same state", { a: "b", b: "a" }],
  ])("a full outbox of messages to %s is delivered after the alarm", async (_, receivers) => {
    const { state, list, cluster, expire, txn } = await setUp();
    const steps = Object.entries(receivers).map(([id, to]) => {
      const work = { send: Array(1_000).fill(noteTo(to, "done")), alarms: expire({ send: [noteTo("other", "mail")] }) };
      return { kind: "execute", machine: "job", id, transition: "do", inputJson: JSON.stringify(work) } as const;
    });
    await txn(...steps);
    await cluster.sleep(30_000);
    for (const id of Object.keys(receivers)) expect(await state(id)).toEqual(["expired", ...notes(1_000)]);
    expect(await list()).toEqual([]);
  });

  it("two instances whose results wait too exchange their messages", async () => {
    const { state, cluster, expire, txn, pending } = await setUp();
    const steps = Object.entries({ a: "b", b: "a" }).map(([id, to]) => {
      const alarms = expire({ send: Array(700).fill(noteTo("other", "mail")) });
      const work = { send: Array(400).fill(noteTo(to, "done")), effects: effectsOf(1, { onDone: "note" }), alarms };
      return { kind: "execute", machine: "job", id, transition: "do", inputJson: JSON.stringify(work) } as const;
    });
    await txn(...steps);
    const node = withCaller(cluster.node("n1"), system);
    for (const id of ["a", "b"]) {
      const result = { effectId: (await pending(id)).effects.at(0)!.id, output: '"done"' };
      await completeEffect(node, `machine/job/${id}`, result, node.clock.now() + 5_000);
    }
    await cluster.sleep(60_000);
    for (const id of ["a", "b"]) expect(await state(id)).toEqual(["expired", ...notes(401)]);
  });

  it("a result becomes a failure if only that leaves space for the state, and its retry applies it", async () => {
    const { run, state, list, retry, firstId, cluster, drain, complete } = await setUp();
    const half = "x".repeat(Math.floor(cluster.node("n1").valueBytesMax * 0.45));
    const effects = effectsOf(2, { onDone: "note", input: "x".repeat(60_000) });
    await run("do", { state: [half], effects, alarms: { expire: dueAlarm("double") } });
    await expect(run("note", "paid")).rejects.toMatchObject(blocked);
    await complete();
    await drain();
    expect(await list()).toHaveLength(1);
    await retry(await firstId());
    await cluster.sleep(2_000);
    expect(await state()).toEqual([half, half, "done", "done"]);
  });
});

describe("R76: behind an alarm that waits for space", () => {
  const later = { late: dueAlarm("note", "late", 2), later: dueAlarm("note", "later", 3) };

  it.each([
    ["first", {}],
    ["second", { early: dueAlarm("do", {}, 0) }],
  ])("later alarms wait if it is the %s that is due", async (_, earlier) => {
    const { run, state, cluster, expire, drain } = await setUp();
    await run("do", { effects: effectsOf(100, {}), alarms: { ...earlier, ...expire(mails(1)), ...later } });
    await cluster.sleep(10_000);
    expect(await state()).toEqual([]);
    await drain();
    await cluster.sleep(2_000);
    expect(await state()).toEqual(["expired", "late", "later"]);
  });

  it("a deadline fires if the waiting alarm recurs, and calls continue once it has cancelled that", async () => {
    const { run, state, cluster } = await setUp();
    const poll = { everyMs: 100, transition: "do", input: mails(1) };
    const expire = { afterMs: 5_000, transition: "do", input: { state: ["expired"], alarms: { poll: null } } };
    await run("do", { effects: effectsOf(100, {}), alarms: { poll, expire } });
    await cluster.sleep(4_000);
    await expect(run("note", "paid")).rejects.toMatchObject({ ...blocked, metadata: { alarm: "poll" } });
    await cluster.sleep(1_001);
    await run("note", "paid");
    expect(await state()).toEqual(["expired", "paid"]);
  });

  it("a transaction can still delete the instance", async () => {
    const { run, expire, txn } = await setUp();
    await run("do", { effects: effectsOf(100, {}), alarms: expire(mails(1)) });
    const deletion = await txn({ kind: "deleteState", machine: "job", id: "a" } as TxnStep);
    expect(deletion.results).toMatchObject([{ deleted: 1 }]);
  });
});

it("R76: a call runs only after the failure of a due alarm is listed", async () => {
  const { run, list } = await setUp();
  await run("do", { alarms: { expire: dueAlarm("crash") } });
  await run("note", "paid");
  expect(await list()).toMatchObject([{ work: { alarm: { name: "expire" } } }]);
});
