import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it, onTestFinished } from "vitest";
import { assign, createMachine, enqueueActions, fromPromise, raise, sendParent, sendTo } from "xstate";

// Situations in which persisted statecharts and workflow engines commonly lose work or retry forever.

const go = { type: "GO" };

async function startMachine(config: object, actors: object = {}, options: object = {}) {
  const machine = fromXState(createMachine({ id: "m", context: {}, ...config } as never, { actors }), options);
  const cluster = await testCluster({ machines: [machine] });
  onTestFinished(() => cluster.close());
  const instance = cluster.client.machine("m", "1");
  if (machine.handlers !== undefined) cluster.client.work(machine, {}, { onError: () => undefined });
  await instance.execute("start");
  return {
    cluster,
    send: (event: object) => instance.execute("send", event),
    state: async () => (await instance.get()).state,
    failures: async () => {
      const all = [];
      for await (const failure of cluster.client.failures.list()) all.push(failure);
      return all;
    },
  };
}

const assignFromEvent = (field: string) => ({
  actions: assign({ [field]: ({ event }: { event: Record<string, unknown> }) => event[field] }),
});

it("an XState delay and a delayed raise beyond the range of setTimeout fire once, and not early", async () => {
  const ms = 2 ** 31 + 60_000;
  const count = { actions: assign({ count: ({ context }) => (context["count"] ?? 0) + 1 }) };
  const { cluster, state } = await startMachine({
    entry: raise(go, { delay: ms }),
    after: { [ms]: count },
    on: { GO: count },
  });
  await cluster.advance(ms - 1_000);
  expect(await state()).not.toHaveProperty("context.count");
  await cluster.advance("1m");
  expect(await state()).toMatchObject({ context: { count: 2 } });
});

it("a spawned grandchild actor is found by its system id, and receives its promise's result", async () => {
  const b = {
    invoke: { src: fromPromise(async () => 1), onDone: { actions: sendTo(({ system }) => system.get("parent"), go) } },
  };
  const grandchild = createMachine({ initial: "a", states: { a: { on: { GO: "b" } }, b } } as never);
  const child = createMachine({
    invoke: { src: grandchild, systemId: "deep" },
    on: { GO: { actions: sendParent({ type: "DONE" }) } },
  });
  const { cluster, send, state } = await startMachine(
    {
      entry: assign({ ref: ({ spawn }) => spawn("child" as never, { systemId: "parent" } as never) }),
      on: { GO: { actions: sendTo(({ system }) => system.get("deep"), go) }, DONE: assignFromEvent("type") },
    },
    { child },
  );
  for (const event of [{ type: "OTHER" }, go]) await send(event);
  await cluster.settle();
  expect(await state()).toMatchObject({ context: { type: "DONE" } });
});

it("a promise result whose transition starts oversized, non-JSON or too many effects is listed as a failure, without rerunning the promise", async () => {
  const many = enqueueActions(({ enqueue }) => {
    for (let id = 0; id < 101; id++) enqueue.spawnChild("next" as never, { id: String(id) });
  });
  for (const b of [
    { invoke: { src: "next", input: "x".repeat(300_000) } },
    { invoke: { src: "next", input: 1n } },
    { entry: many },
  ]) {
    let runs = 0;
    const actors = { first: fromPromise(async () => ++runs), next: fromPromise(async () => 0) };
    const { cluster, failures } = await startMachine(
      { initial: "a", states: { a: { invoke: { src: "first", onDone: "b" } }, b } },
      actors,
    );
    await cluster.advance("2h");
    expect([runs, await failures()]).toMatchObject([1, [{ transition: "resolved" }]]);
  }
});

it.each([
  ["a huge error", new Error("x".repeat(3_000_000))],
  ["a huge object", { body: "x".repeat(3_000_000) }],
  ["a bigint", 1n],
])("a promise actor that rejects with %s triggers onError right after its last attempt", async (_, thrown) => {
  // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- users' promises reject with any value
  const src = fromPromise(() => Promise.reject(thrown));
  const effects = { retryErrors: true, retry: { attempts: 2, delayMs: 60_000 } };
  const { cluster, state } = await startMachine(
    { invoke: { src, onError: assignFromEvent("error") } },
    {},
    { effects },
  );
  await cluster.advance("62s");
  expect(await state()).toHaveProperty("context.error");
});

it("an actor's output is stored as it was returned, even if the object is mutated later", async () => {
  const output = { count: 1 };
  const src = fromPromise(async () => {
    setImmediate(() => output.count++);
    return output;
  });
  const { cluster, state } = await startMachine({ invoke: { src, onDone: assignFromEvent("output") } });
  await cluster.settle();
  expect(await state()).toMatchObject({ context: { output: { count: 1 } } });
});

it("a delayed event and an actor's input from an earlier machine version are migrated", async () => {
  const echo = fromPromise(async ({ input }) => input);
  const createChart = (type: string) =>
    createMachine(
      {
        id: "m",
        context: {},
        entry: raise({ type }, { delay: 60_000, id: "timer" }),
        invoke: { src: "echo", input: 1, onDone: assignFromEvent("output") },
        on: { [type]: assignFromEvent("type") },
      } as never,
      { actors: { echo } },
    );
  const next = fromXState(createChart("NEW"), {
    version: 2,
    migrate: (state) => state,
    migrateEvent: () => ({ type: "NEW" }),
    migrateEffectInput: { echo: (cents: number) => ({ cents }) },
  });
  await using cluster = await testCluster({ machines: [fromXState(createChart("OLD"))] });
  await cluster.client.machine("m", "1").execute("start");
  cluster.deploy([next]);
  cluster.client.work(next);
  await cluster.advance("2m");
  const { state } = await cluster.client.machine(next, "1").get();
  expect([state.context, state.timers]).toEqual([{ type: "NEW", output: { cents: 1 } }, undefined]);
});

it.each(["root", "child"])(
  "an unhandled promise error in the %s is a failure whose retry runs the promise again",
  async (owner) => {
    let runs = 0;
    const load = fromPromise(async () => {
      if (++runs === 1) throw new Error("down");
    });
    const invoking = (src: unknown) => ({
      initial: "busy",
      states: { busy: { invoke: { src, onDone: "ready" } }, ready: { type: "final" } },
    });
    const { cluster, state, failures } = await startMachine(
      invoking(owner === "root" ? load : createMachine(invoking(load) as never)),
    );
    await cluster.settle();
    const listed = await failures();
    expect(listed).toMatchObject([
      { kind: "effect", reason: "EFFECT_FAILED", message: "down", stack: expect.stringContaining("down") },
    ]);
    expect(await state()).toMatchObject({ status: "active", value: "busy" });
    await cluster.client.failures.retry(listed[0]?.failureId ?? "");
    await cluster.settle();
    expect([await state(), await failures(), runs]).toMatchObject([{ status: "done" }, [], 2]);
  },
);

it("an unhandled error in the timer of a child is a failure", async () => {
  const actions = assign(() => {
    throw new Error("broken");
  });
  const { cluster, state, failures } = await startMachine({
    invoke: { src: createMachine({ after: { 1_000: { actions } } } as never) },
  });
  await cluster.advance("2s");
  expect([await state(), await failures()]).toMatchObject([
    { status: "active" },
    [{ kind: "alarm", message: "broken" }],
  ]);
});
