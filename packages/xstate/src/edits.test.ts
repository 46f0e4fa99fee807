import { describe, expect, it } from "vitest";
import { assign, createMachine, fromPromise, raise, spawnChild } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./xstate.ts";

const actors = { charge: fromPromise(async () => "charged"), quote: fromPromise(async () => "quoted") };
const ends = { paid: {}, expired: {}, reminded: {} };
const assignOutputTo = (key: string) => ({
  actions: assign({ [key]: ({ event }: { event: { output?: unknown } }) => event.output }),
});

/** A machine that starts in the first of `states`. With `value`, it migrates instances to that state. */
function orderMachine(states: object, { id = "order", value }: { id?: string; value?: unknown } = {}) {
  const config = { id, context: {}, initial: Object.keys(states)[0], states: { ...states, ...ends } };
  const migration = value === undefined ? {} : { version: 2, migrate: (state: object) => ({ ...state, value }) };
  return fromXState(createMachine(config as never, { actors }), { name: "order", ...migration } as never);
}

const waitingState = (after: object) => ({
  waiting: { after, on: { PAY: "paid", AGAIN: { target: "waiting", reenter: true } } },
});

describe.each(["records", "lacks"])("editing the statechart of an instance whose snapshot %s its delays", (verb) => {
  const isOld = verb === "lacks";
  const startInstance = (states: object): HostedInstance => {
    const instance = new HostedInstance(orderMachine(states)).run("start");
    return isOld ? instance.stripNewerFields() : instance;
  };

  it.each([
    ["a longer delay", orderMachine(waitingState({ 5000: "expired" }))],
    ["a shorter delay", orderMachine(waitingState({ 3000: "expired" }))],
    ["a named delay", orderMachine(waitingState({ patience: "expired" }))],
    ["an added delay", orderMachine(waitingState({ 1000: "reminded", 4000: "expired" }))],
    ["a renamed state", orderMachine({ open: { after: { 4000: "expired" } } }, { value: "open" })],
    ["a state with a new id", orderMachine({ waiting: { id: "w", after: { 4000: "expired" } } })],
    [
      "a moved state",
      orderMachine(
        { open: { initial: "waiting", states: { waiting: { after: { 4000: "#order.expired" } } } } },
        { value: { open: "waiting" } },
      ),
    ],
    ["another machine id and delay", orderMachine(waitingState({ 5000: "expired" }), { id: "purchase" })],
  ])("a timer survives an edit that introduces %s", (_, edited) => {
    const instance = startInstance(waitingState({ 4000: "expired" })).deploy(edited);
    instance.advanceTime(3_999);
    expect(instance.run("send", { type: "OTHER" }).state.value).not.toBe("expired");
    instance.advanceTime(1_001);
    expect([instance.state.value, instance.alarms.size]).toEqual(["expired", 0]);
  });

  it("a timer survives two consecutive edits", () => {
    const instance = startInstance(waitingState({ 4000: "expired" })).deploy(
      orderMachine(waitingState({ 3000: "expired" })),
    );
    instance
      .run("send", { type: "OTHER" })
      .deploy(orderMachine({ open: { after: { 3000: "expired" } }, waiting: {} }, { value: "waiting" }));
    instance
      .deploy(orderMachine(waitingState({ 2000: "expired" }), { id: "purchase", value: "waiting" }))
      .advanceTime(4_000);
    expect(instance.state.value).toBe("expired");
  });

  it("cancels an edited timer when its state is exited, and uses the full new delay on re-entry", () => {
    const edited = orderMachine(waitingState({ 5000: "expired" }));
    const paid = startInstance(waitingState({ 4000: "expired" }))
      .deploy(edited)
      .run("send", { type: "PAY" });
    paid.advanceTime(10_000);
    const again = startInstance(waitingState({ 4000: "expired" })).deploy(edited);
    again.advanceTime(3_000);
    again.run("send", { type: "AGAIN" }).advanceTime(4_999);
    expect([paid.state.value, again.state.value]).toEqual(["paid", "waiting"]);
    again.advanceTime(1);
    expect(again.state.value).toBe("expired");
  });

  it("does not fire another timer early when a timer was removed", () => {
    const instance = startInstance(waitingState({ 1000: "reminded", 4000: "expired" })).deploy(
      orderMachine(waitingState({ 4000: "expired" })),
    );
    if (isOld) instance.advanceTime(3_999);
    else expect(() => instance.advanceTime(3_999)).toThrow("xstate.after.1000.order.waiting matches no delay");
    expect(instance.state.value).toBe("waiting");
    instance.advanceTime(4_000);
    expect(instance.state.value).toBe("expired");
  });

  it.each([
    ["was removed", orderMachine(waitingState({}))],
    [
      "is in a state that migrate has left",
      orderMachine({ ...waitingState({ 4000: "expired" }), kept: { after: { 9000: "paid" } } }, { value: "kept" }),
    ],
  ])("reports a failure for a timer that %s, and accepts its retry after the statechart is restored", (_, edited) => {
    const instance = startInstance(waitingState({ 4000: "expired" }))
      .deploy(edited)
      .run("send", { type: "OTHER" });
    const alarm = { type: "xstate.after.4000.order.waiting" };
    expect(instance.tryRun("delayed", alarm)).toMatchObject({
      isMistake: true,
      message: expect.stringContaining("restore the delay"),
    });
    const state = JSON.stringify({ ...instance.state, value: "waiting" });
    expect(
      new HostedInstance(orderMachine(waitingState({ 4000: "expired" })), state).run("delayed", alarm).state.value,
    ).toBe("expired");
  });

  it.each([
    ["a named actor", () => "charge"],
    ["an inline actor", () => fromPromise(async () => "charged inline")],
  ])("delivers the result of %s after its state or the machine id was renamed", async (_, src) => {
    const invokingState = () => ({ invoke: { src: src(), onDone: "paid" } });
    for (const edited of [
      orderMachine({ paying: invokingState() }, { value: "paying" }),
      orderMachine({ charging: invokingState() }, { id: "b" }),
    ]) {
      const instance = await startInstance({ charging: invokingState() }).deploy(edited).runEffects();
      expect([instance.state.value, instance.failures]).toEqual(["paid", []]);
    }
  });

  it("routes results to their own transitions after the invokes were reordered or given ids", async () => {
    const invoke = ["charge", "quote"].map((src) => ({ src, onDone: assignOutputTo(src) }));
    for (const edited of [invoke.toReversed(), invoke.map((each) => ({ ...each, id: each.src }))]) {
      const instance = await startInstance({ busy: { invoke } })
        .deploy(orderMachine({ busy: { invoke: edited } }))
        .runEffects();
      expect(instance.state.context).toEqual({ charge: "charged", quote: "quoted" });
    }
  });

  it("cancels a promise when its renamed state is exited", () => {
    const state = { invoke: { src: "charge" }, on: { PAY: "paid" } };
    const instance = startInstance({ charging: state }).deploy(orderMachine({ paying: state }, { value: "paying" }));
    expect(instance.run("send", { type: "PAY" }).effects.size).toBe(0);
  });

  it("fails the result of a removed invoke, instead of routing it to another, until the invoke is restored", () => {
    const states = { busy: { invoke: { src: "charge", onDone: "paid" } } };
    const instance = startInstance(states).deploy(
      orderMachine({ busy: { invoke: { src: "quote", onDone: "expired" } } }),
    );
    const effect = { name: "x:1", id: "e" };
    expect(instance.run("send", { type: "OTHER" }).tryRun("resolved", 1, effect)).toMatchObject({
      isMistake: true,
      message: expect.stringContaining("restore its invoke"),
    });
    expect(instance.deploy(orderMachine(states)).run("resolved", 1, effect).state.value).toBe("paid");
  });

  it("keeps the timer and promise of an inline child machine when it and its parent are edited", async () => {
    const childMachine = (id: string, ms: number) => {
      const states = {
        a: { after: { [ms]: "b" } },
        b: { invoke: { src: fromPromise(async () => 1), onDone: "c" } },
        c: { type: "final" as const },
      };
      return { invoke: { src: createMachine({ id, initial: "a", states }), onDone: "paid" } };
    };
    const instance = startInstance({ shipping: childMachine("parcel", 4000) });
    instance.deploy(orderMachine({ sending: childMachine("parcel", 5000) }, { value: "sending" })).advanceTime(5_000);
    await instance
      .deploy(orderMachine({ sending: childMachine("packet", 5000) }, { id: "b", value: "sending" }))
      .runEffects();
    expect(instance.state.value).toBe("paid");
  });
});

it("timers are matched by their transitions when an edit gives one timer the delay of another", () => {
  const remind = { actions: assign({ isReminded: true }) };
  const instance = new HostedInstance(orderMachine(waitingState({ 1000: remind, 4000: "expired" }))).run("start");
  instance.deploy(orderMachine(waitingState({ 4000: remind, 8000: "expired" }))).advanceTime(1_000);
  expect(instance.state).toMatchObject({ value: "waiting", context: { isReminded: true } });
  instance.advanceTime(3_000);
  expect(instance.state.value).toBe("expired");
});

it("an unrecorded alarm fails if it could match either of two delays", () => {
  const instance = new HostedInstance(orderMachine(waitingState({ 4000: "reminded", 9000: "expired" })))
    .run("start")
    .stripNewerFields();
  instance.deploy(orderMachine(waitingState({ 3000: "reminded", 9000: "expired" })));
  expect(() => instance.advanceTime(4_000)).toThrow("matches no delay in the active states of order");
});

it("reordered invokes are matched by their inline source, or by their transitions if they use the same actor", async () => {
  const invoke = [
    { src: fromPromise(async () => "a"), onDone: assignOutputTo("a") },
    { src: fromPromise(async () => "b"), onDone: assignOutputTo("b") },
    ...["c", "d"].map((input) => ({ src: "charge", input, onDone: assignOutputTo(input) })),
  ];
  const instance = new HostedInstance(orderMachine({ busy: { invoke } })).run("start");
  instance
    .deploy(orderMachine({ busy: { invoke: invoke.toReversed() } }))
    .run("resolved", "c", { name: "x:3", id: "e" });
  instance.effects.delete("x:3");
  expect((await instance.runEffects()).state.context).toEqual({ a: "a", b: "b", c: "c", d: "charged" });
});

it("a delayed event fails if an edit removed all its transitions", () => {
  const entry = raise({ type: "LATE" }, { delay: 10 });
  const instance = new HostedInstance(orderMachine({ a: { entry, on: { LATE: "expired" } } })).run("start");
  instance.deploy(orderMachine({ a: { on: { OVERDUE: "expired" } } }));
  expect(() => instance.advanceTime(10)).toThrow('no state handles the delayed event "LATE"');
});

it("history states are preserved when the machine's id changes", () => {
  const states = {
    form: {
      initial: "a",
      states: { a: { on: { NEXT: "b" } }, b: {}, last: { type: "history" } },
      on: { HELP: "help" },
    },
    help: { on: { BACK: "form.last" } },
  };
  const instance = new HostedInstance(orderMachine(states)).run("send", { type: "NEXT" }).run("send", { type: "HELP" });
  expect(instance.deploy(orderMachine(states, { id: "b" })).run("send", { type: "BACK" }).state.value).toEqual({
    form: "b",
  });
});

it("a spawned actor is not matched to an invoke that a later edit added", async () => {
  const entry = spawnChild("charge", { id: "10.0.0.1" });
  const instance = new HostedInstance(orderMachine({ busy: { entry } })).run("start");
  await instance.deploy(orderMachine({ busy: { entry, invoke: { src: "charge", onDone: "paid" } } })).runEffects();
  expect(instance.state).toMatchObject({ value: "busy", children: { "10.0.0.1": { snapshot: { status: "done" } } } });
});

it("pending work is preserved if migrate builds a new state", async () => {
  const chart = (key: string) =>
    createMachine(
      { id: "m", initial: key, states: { [key]: { invoke: { src: "charge", onDone: "paid" } }, paid: {} } },
      { actors },
    );
  const migrate = () => ({ value: "b", context: {}, status: "active", isStarted: true }) as const;
  const instance = new HostedInstance(fromXState(chart("a")))
    .run("start")
    .deploy(fromXState(chart("b"), { version: 2, migrate }));
  expect((await instance.runEffects()).state.value).toBe("paid");
});
