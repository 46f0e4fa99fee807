import { type HistoryOptions, defineMachine, effectError, message, reject } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";
import { replay } from "./replay.ts";

const card = "4242424242424242";

/** `run` returns its input as its result, and `crash` throws unless it is fixed. */
function defineActor(history: HistoryOptions, { isFixed = false, price = 100 } = {}) {
  return defineMachine({
    name: "actor",
    history,
    initial: 0,
    transitions: {
      run: { input: z.any(), apply: (state, result: object) => ({ state, ...result }) },
      price: { apply: () => ({ state: price }) },
      idle: { apply: (state) => ({ state }) },
      note: { input: effectError, apply: (_, error) => ({ state: error.message.length }) },
      poll: { apply: (state) => ({ state, alarms: { poll: { afterMs: 1_000, transition: "poll" } } }) },
      refuse: { apply: () => reject("NO") },
      quote: { apply: (state) => reject("NO", state, JSON.stringify(state)) },
      crash: {
        input: z.any(),
        apply: (state, input, { now, random }) => {
          if (isFixed) return { state };
          throw new TypeError(JSON.stringify([state, input, now, random()]));
        },
      },
    },
  });
}

async function start(options: HistoryOptions = {}) {
  const machine = defineActor(options);
  const cluster = await testCluster({ machines: [machine], log: { debug() {}, info() {}, warn() {}, error() {} } });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const actor = client.machine("actor", "a");
  const failures = async () => {
    const all = [];
    for await (const each of client.failures.list()) all.push(each);
    return all;
  };
  const run = async (result: object) => {
    await actor.execute("run", result);
    await cluster.advance("100ms");
  };
  return { machine, cluster, client, actor, failures, run, history: () => client.instances.history(machine, "a") };
}

it("replays the crash of a call, which neither creates nor changes the instance", async () => {
  const { machine, actor, run, history } = await start({ entries: 1 });
  await expect(actor.execute("crash", 1)).rejects.toThrow("[0,1,");
  expect(await history()).toMatchObject({ status: "absent", crashes: [{ wasAbsent: true }] });
  expect(replay(machine, await history()).crashes).toMatchObject([{ result: { kind: "rejected" } }]);
  await run({ state: 7 });
  const before = await actor.get();
  await expect(actor.execute("crash", 2, { idempotencyKey: "k" })).rejects.toThrow("[7,2,");
  await expect(actor.execute("refuse")).rejects.toThrow("NO");
  expect(await actor.get()).toEqual(before);
  for (const state of [8, 9]) await run({ state });
  const exported = await history();
  const { crashes = [] } = replay(machine, exported);
  expect(crashes).toHaveLength(2);
  for (const { crash, result } of crashes) expect(result).toMatchObject({ message: crash.message });
  expect(replay(defineActor({}, { isFixed: true }), exported).crashes?.[1]?.result?.kind).toBe("applied");
  await actor.delete();
  expect((await history()).crashes).toHaveLength(1);
});

it("limits the rate of crash records, and deletes them after a day", async () => {
  const { cluster, actor, history } = await start();
  for (let input = 0; input < 40; input++) await expect(actor.execute("crash", input)).rejects.toThrow("failed");
  const inputs = (await history()).crashes?.map(({ input }) => input);
  expect(inputs).toHaveLength(5);
  expect(inputs).not.toContain(39);
  await cluster.advance("25h");
  expect((await history()).crashes).toBeUndefined();
});

it("records failed work, its crashes, and its retry or removal", async () => {
  const { machine, client, run, failures, history } = await start();
  client.work("actor", { good: () => 3, bad: () => reject("DOWN") }, { onError: () => {} });
  await run({ state: 1, alarms: { ring: { afterMs: 1, transition: "crash", input: 1 } } });
  await run({ send: [message("actor", "a", "crash", 2)] });
  await run({ effects: { good: { type: "good", onDone: "crash" } } });
  await run({ effects: { bad: { type: "bad" } } });
  await client.instances.pause(machine, "a");
  for (const { name, failureId } of await failures()) {
    if (name === "ring" || name === "bad") await client.failures[name === "ring" ? "retry" : "discard"](failureId);
  }
  const exported = await history();
  expect(
    exported.entries.flatMap(({ transition, source, failure }) =>
      failure ? `${transition} ${failure.kind} ${source} ${failure.reason}` : [],
    ),
  ).toEqual([
    "failure alarm ring TRANSITION_FAILED",
    "failure message actor/a TRANSITION_FAILED",
    "failure effect good TRANSITION_FAILED",
    "failure effect bad DOWN",
    "retry-failure alarm ring TRANSITION_FAILED",
    "discard-failure effect bad DOWN",
  ]);
  const { difference, unchecked, crashes = [] } = replay(machine, exported);
  expect([difference, unchecked]).toEqual([undefined, []]);
  expect(crashes.map(({ crash }) => crash.cause)).toEqual(["alarm", "message", "effect"]);
  for (const { crash, result } of crashes) expect(result).toMatchObject({ message: crash.message });
});

it("counts the runs of alarms that change nothing, instead of displacing other entries", async () => {
  const { machine, cluster, run, history } = await start();
  const every = (transition: string) => ({ everyMs: 1_000, transition });
  await run({
    state: 1,
    alarms: { a: every("idle"), b: every("refuse"), poll: { afterMs: 1_000, transition: "poll" } },
  });
  await cluster.advance("25500ms");
  expect((await history()).entries.map(({ repeats }) => repeats?.count)).toEqual([undefined, 24, 24, 24]);
  await run({ alarms: Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`n${index}`, every("idle")])) });
  await cluster.advance("2s");
  expect((await history()).entries[0]?.isCreated).toBe(true);
  expect(replay(machine, await history())).toMatchObject({ difference: undefined, unchecked: [] });
});

it.each([[true], [["card"]]])("with redact: %j, no list shows the value, and a retry still has it", async (redact) => {
  const { cluster, client, actor, run, failures, history } = await start({ redact });
  const received: unknown[] = [];
  const charge = (input: unknown): never => {
    received.push(input);
    throw new Error(`cannot charge ${card}`);
  };
  client.work("actor", { charge }, { onError: () => {} });
  const input = { card };
  const effect = (attempts: number) => ({
    type: "charge",
    input,
    retry: { attempts, delayMs: 60_000, maxDelayMs: 60_000 },
  });
  await run({
    state: input,
    effects: { failed: effect(1), retrying: effect(2) },
    alarms: {
      failed: { afterMs: 1, transition: "crash", input: 1 },
      later: { afterMs: 60_000, transition: "crash", input },
    },
    send: [message("actor", "a", "crash", input)],
  });
  await actor.execute("price");
  const [failed, retrying] = [await failures(), await client.instances.list({ condition: "retrying" }).next()];
  expect([failed.length, retrying.value?.error]).toEqual([3, "cannot charge [redacted]"]);
  expect(JSON.stringify([failed, await history(), await client.instances.describe("actor", "a")])).not.toContain(card);
  await client.failures.retry(failed.find(({ kind }) => kind === "effect")?.failureId ?? "");
  await cluster.advance("100ms");
  expect(received).toEqual([input, input, input]);
  cluster.deploy([{ ...defineActor({}), name: "other" }]);
  expect(JSON.stringify(await failures())).not.toContain(card);
});

it.each([[true], [["card"]]])("redact: %j also hides what was recorded before", async (redact) => {
  const { cluster, actor, run, history } = await start();
  await run({ state: { card } });
  await expect(actor.execute("crash", { card })).rejects.toThrow(card);
  await run({ state: 1 });
  await cluster.reload([defineActor({ redact })]);
  expect(JSON.stringify(await history())).not.toContain(card);
});

it("keeps no digest from which a redacted value could be recovered", async () => {
  const { run, history } = await start({ redact: ["card"] });
  await run({ state: { card }, output: `paid with ${card}` });
  expect((await history()).entries[0]?.digests?.output).toBeNull();
});

it("a replay does not count a step whose resulting state is unknown", async () => {
  const { actor, run, history } = await start({ redact: ["card"] });
  const wrong = defineActor({}, { price: 999 });
  await actor.execute("price");
  for (const state of [{ card }, 0]) await run({ state });
  const exported = await history();
  expect(() => replay(wrong, exported)).toThrow("no transition of the history can be replayed");
  await run({ state: 1 });
  expect(replay(wrong, await history()).unchecked?.[0]?.message).toBe(
    "step 1 (price): the resulting state was not kept",
  );
});

it("keeps no digest of an output that may derive from a redacted value", async () => {
  const { run, history } = await start({ redact: ["pin"] });
  await run({ state: { pin: "1234" }, output: btoa("1234") });
  expect((await history()).entries[0]?.digests?.output).toBeNull();
});

it("keeps no digest of a message with a field that its receiver redacts", async () => {
  const { machine, cluster, run, history } = await start();
  await cluster.reload([machine, { ...defineActor({ redact: ["card"] }), name: "vault" }]);
  await run({ send: [message("vault", "a", "run", { output: { card } })] });
  expect((await history()).entries[0]?.digests?.send).toBeNull();
});

it.each(["note", "crash"])("hides a redacted value in the error that onError: %s receives", async (onError) => {
  const { client, actor, run, failures, history } = await start({ redact: ["card"] });
  client.work("actor", { charge: () => reject("DECLINED", Number(card), `bad card ${card}`) }, { onError: () => {} });
  await run({ effects: { charge: { type: "charge", input: { card }, onError } } });
  const shown = JSON.stringify([await history(), await failures()]);
  expect(shown).not.toContain(card);
  expect(shown).toContain("bad card [redacted]");
  expect((await actor.get()).state).toBe(onError === "note" ? `bad card ${card}`.length : 0);
});

it("redacts the error of a retrying effect before it is truncated", async () => {
  const { client, run } = await start({ redact: ["token"] });
  const token = "secret".repeat(20);
  client.work("actor", { call: () => Promise.reject(new Error(`expired: ${token}`)) }, { onError: () => {} });
  await run({ effects: { call: { type: "call", input: { token } } } });
  expect((await client.pending("actor", "a")).effects[0]?.error).toBe("expired: [redacted]");
});

it("does not redact parts of its own placeholder", async () => {
  const { actor, history } = await start({ redact: true });
  await expect(actor.execute("crash", ["red", "act", "red"])).rejects.toThrow("failed");
  expect((await history()).crashes?.[0]?.message).toContain('["[redacted]","[redacted]","[redacted]"]');
});

it("does not show the crash of a deleted instance in the history of its successor", async () => {
  const { actor, run, history } = await start({ entries: 1 });
  await run({ state: 7 });
  await expect(actor.execute("crash", 1)).rejects.toThrow("[7,1,");
  await actor.delete();
  for (const state of [1, 2]) await run({ state });
  expect((await history()).crashes).toBeUndefined();
});

it("limits the bytes of crash records across instances", async () => {
  const { client } = await start();
  let count = 0;
  for (let id = 0; id < 20; id++) {
    await expect(client.machine("actor", `${id}`).execute("crash", "x".repeat(24_000))).rejects.toThrow("failed");
    count += (await client.instances.history("actor", `${id}`)).crashes?.length ?? 0;
  }
  expect(count).toBeGreaterThan(0);
  // Two fit in the budget of each of the three nodes.
  expect(count).toBeLessThanOrEqual(6);
});

it("a replay asks for an input only if it could then run the step", async () => {
  const { machine, run, history } = await start({ redact: true, entries: 2 });
  for (const state of [1, 2, 3]) await run({ state });
  const exported = await history();
  expect(() => replay(machine, exported)).toThrow("its earlier states were not kept");
});

it.each([card, 4_242_424_242, 'p"ä\\ss-w0rd', "7x9"])("hides copies of the redacted value %j", async (secret) => {
  const { machine, cluster, client, run, failures, history } = await start({ redact: ["card"], entries: 50 });
  await cluster.reload([machine, { ...defineActor({}), name: "other" }]);
  const received: unknown[] = [];
  const fail = (input: unknown): never => {
    received.push(input);
    throw new Error(`cannot charge ${JSON.stringify(input)}`);
  };
  client.work("actor", { fail, echo: (input) => ({ output: input }) }, { onError: () => {} });
  const [input, text] = [{ source: secret }, `for ${secret}`];
  const [once, retry] = [{ attempts: 1 }, { delayMs: 60_000, maxDelayMs: 60_000 }];
  await run({ state: { [text]: 1 }, output: { card: secret } });
  // From here on, no field has the redacted name.
  await run({
    alarms: { crash: { afterMs: 1, transition: "crash", input: 1 }, no: { afterMs: 1, transition: "quote" } },
  });
  await run({
    state: 0,
    effects: {
      retrying: { type: "fail", input, retry, queue: text, limit: { key: text } },
      failed: { type: "fail", input, retry: once },
      handled: { type: "fail", input, retry: once, onError: "crash" },
      done: { type: "echo", input, meta: text, onDone: "run" },
    },
    alarms: { tick: { everyMs: 100, transition: "run", input: { output: text } } },
    send: [
      message("other", "a", "run", { state: input }),
      message("other", "a", "price"),
      message("other", "a", "crash", text),
    ],
  });
  await cluster.advance("1s");
  for (const { failureId, kind } of await failures()) if (kind !== "alarm") await client.failures.retry(failureId);
  await cluster.advance("1s");
  expect(received).toEqual([input, input, input, input]);
  expect(await failures()).toHaveLength(5);
  const shown = [
    await history(),
    await failures(),
    await client.pending("actor", "a"),
    await client.instances.history("other", "a"),
  ];
  expect(JSON.stringify(shown)).not.toMatch(/4242424242|w0rd|\b7x9\b/);
  expect((await history()).entries.find(({ source }) => source === "done")).toMatchObject({
    input: { output: { source: "[redacted]" } },
    digests: { output: null },
  });
});

it("keeps the states that only resemble a redacted value, or whose copy is still stored", async () => {
  const { run, history } = await start({ redact: ["pin"] });
  const states = [{ id: "a123f", cents: 41_230 }, { code: "123" }, { n: 1, code: "123" }];
  for (const state of states) await run({ state, output: { pin: "123" } });
  expect((await history()).entries.map(({ state }) => state)).toEqual(states);
});
