import { reject } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import {
  type AnyActorRef,
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  cancel,
  createMachine,
  forwardTo,
  fromTransition,
  raise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
  stopChild,
} from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { TestEnvironment, expectSameWithWorker } from "./world.test-support.ts";
import { fromXState } from "./xstate.ts";

const ovenMachine = (world: TestEnvironment) =>
  createMachine({
    id: "oven",
    context: ({ input }) => ({ dish: String(input) }),
    initial: "heating",
    states: {
      heating: { invoke: { src: world.promise(), input: ({ context }) => `heat ${context["dish"]}`, onDone: "ready" } },
      ready: { entry: [sendParent({ type: "HOT" }), world.recordingAction("beep")], on: { LOAD: "baking" } },
      baking: { entry: raise({ type: "PEEK" }, { delay: 900 }), after: { 600: "baked" }, on: { OPEN: "ready" } },
      baked: { type: "final" },
    },
    output: ({ context }) => `baked ${context["dish"]}`,
  });

const kitchenMachine = (world: TestEnvironment) =>
  setup({ actors: { oven: ovenMachine(world) } }).createMachine({
    id: "kitchen",
    context: { seen: [] as unknown[] },
    initial: "cooking",
    states: {
      cooking: {
        invoke: {
          id: "oven",
          src: "oven",
          input: "bread",
          onSnapshot: {
            actions: [
              assign({ seen: ({ context, event }) => [...context["seen"], event.snapshot.value] }),
              world.recordingAction("saw"),
            ],
          },
          onDone: { target: "serving", actions: world.recordingAction("serve") },
          onError: { target: "closed", actions: world.recordingAction("apologize") },
        },
        on: {
          HOT: { actions: sendTo("oven", { type: "LOAD" }) },
          OPEN: { actions: forwardTo("oven") },
          CLOSE: "closed",
        },
      },
      serving: {},
      closed: { on: { REOPEN: "cooking" } },
    },
  });

describe("a durable child machine behaves as under XState's createActor", () => {
  it("runs its own promises and delays, exchanges events with its parent and returns its output", async () => {
    const { instance } = await expectSameWithWorker(kitchenMachine, [
      { settle: "heat bread" },
      500,
      { type: "OPEN" },
      500,
      100,
    ]);
    expect(instance.state).toMatchObject({ value: "serving", children: {} });
    expect(instance.alarms.size).toBe(0);
  });

  it("cancels its alarms and effects when it is stopped", async () => {
    const [close, reopen] = [{ type: "CLOSE" }, { type: "REOPEN" }];
    const { instance } = await expectSameWithWorker(kitchenMachine, [
      { settle: "heat bread" },
      100,
      close,
      reopen,
      close,
    ]);
    expect(instance.alarms.size + instance.effects.size).toBe(0);
  });

  it("passes an unhandled promise error to its parent", async () => {
    const { instance } = await expectSameWithWorker(kitchenMachine, [
      { settle: "heat bread", error: new Error("no power") },
    ]);
    expect(instance.state.value).toBe("closed");
  });

  it("passes an exception in its own code to its parent's onError", async () => {
    const fail = assign(() => {
      throw new Error("broken");
    });
    const guardedMachine = (world: TestEnvironment) =>
      createMachine({
        invoke: [
          {
            id: "late",
            src: createMachine({ on: { GO: { actions: fail } } }),
            onError: { actions: world.recordingAction("late") },
          },
          { id: "early", src: createMachine({ entry: fail }), onError: { actions: world.recordingAction("early") } },
        ],
        on: { GO: { actions: forwardTo("late") } },
      });
    const { world } = await expectSameWithWorker(guardedMachine, [{ type: "GO" }, { type: "OTHER" }]);
    expect(world.notes).toMatchObject([{ label: "early" }, { label: "late" }]);
  });

  it("can use references to its parent and siblings in its context and in delayed events", async () => {
    const libraryMachine = (world: TestEnvironment) => {
      const desk = createMachine({
        on: {
          ASK: {
            actions: sendTo(
              ({ event }) => (event as AnyEventObject)["reader"],
              { type: "BOOK" },
              { delay: 50, id: "fetch" },
            ),
          },
          NEVER_MIND: { actions: cancel("fetch") },
        },
      });
      const reader = createMachine({
        context: ({ input }) => input as { home: AnyActorRef },
        on: {
          WANT: {
            actions: sendTo(
              ({ system }) => system.get("desk"),
              ({ self }) => ({ type: "ASK", reader: self }),
              { delay: 10 },
            ),
          },
          BOOK: { actions: sendTo(({ context }) => context["home"], { type: "READ" }) },
        },
      });
      return createMachine({
        invoke: [
          { id: "desk", src: desk, systemId: "desk" },
          { id: "reader", src: reader, input: ({ self }: { self: unknown }) => ({ home: self }) },
        ],
        on: {
          WANT: { actions: forwardTo("reader") },
          NEVER_MIND: { actions: forwardTo("desk") },
          READ: { actions: world.recordingAction("read") },
        },
      });
    };
    const want = { type: "WANT" };
    const { world } = await expectSameWithWorker(libraryMachine, [want, 30, 30, want, 30, { type: "NEVER_MIND" }, 100]);
    expect(world.notes).toHaveLength(1);
  });

  it("can be spawned, kept in the parent's context and stopped", async () => {
    const bakeryMachine = (world: TestEnvironment) =>
      setup({ types: { context: {} as { ovens: AnyActorRef[] } }, actors: { oven: ovenMachine(world) } }).createMachine(
        {
          context: { ovens: [] },
          on: {
            ADD: {
              actions: assign({
                ovens: ({ context, event, spawn }) => [
                  ...context.ovens,
                  spawn("oven", { id: event["dish"], input: event["dish"] }),
                ],
              }),
            },
            LOAD: {
              actions: sendTo(({ context, event }) => context.ovens[event["index"]] ?? "none", { type: "LOAD" }),
            },
            STOP: { actions: stopChild(({ context }) => context.ovens[0] ?? "none") },
            "xstate.done.actor.*": { actions: world.recordingAction("done") },
          },
        },
      );
    const adding = ["pie", "tart"].flatMap((dish) => [{ type: "ADD", dish }, { settle: `heat ${dish}` }]);
    const [stop, load] = [{ type: "STOP" }, (index: number) => ({ type: "LOAD", index })];
    const steps = [...adding, load(0), load(1), stop, stop, 600];
    const { world } = await expectSameWithWorker(bakeryMachine, steps, { actions: "worker" });
    expect(world.notes.at(-1)).toMatchObject({ event: { output: "baked tart" } });
  });

  it("can be a reducer created by fromTransition", async () => {
    const tally = fromTransition((sum: number, event: { type: string; by: number }) => sum + (event.by ?? 0), 0);
    const tillMachine = () =>
      createMachine({
        context: { sum: 0 },
        invoke: {
          id: "tally",
          src: tally,
          onSnapshot: { actions: assign({ sum: ({ event }) => event.snapshot.context }) },
        },
        on: { ADD: { actions: forwardTo("tally") } },
      });
    const { instance } = await expectSameWithWorker(
      tillMachine,
      [2, 3].map((by) => ({ type: "ADD", by })),
    );
    expect(instance.state.context).toEqual({ sum: 5 });
  });

  it("can invoke itself recursively", async () => {
    const countdownMachine = (world: TestEnvironment) => {
      const actors: Record<string, AnyStateMachine> = {};
      const machine = createMachine(
        {
          context: ({ input }: { input: number }) => ({ left: input }),
          initial: "waiting",
          states: {
            waiting: {
              always: { guard: ({ context }: { context: { left: number } }) => context.left === 0, target: "over" },
              after: { 10: "nested" },
            },
            nested: {
              invoke: {
                src: "next",
                input: ({ context }: { context: { left: number } }) => context.left - 1,
                onDone: "over",
              },
            },
            over: { type: "final", entry: world.recordingAction("over") },
          },
        } as never,
        { actors },
      );
      return (actors["next"] = machine);
    };
    const { instance, world } = await expectSameWithWorker(countdownMachine, [10, 10, 10], { input: 3 });
    expect([instance.state.status, world.notes.length]).toEqual(["done", 4]);
  });
});

it("a machine keeps every child that spawnChild starts without an id, and generates the same ids on every node", () => {
  const reminder = createMachine({
    after: { 10: { actions: sendParent(({ self }) => ({ type: "DUE", id: self.id })) } },
  });
  const machine = setup({ actors: { reminder } }).createMachine({
    context: { due: [] as string[] },
    on: {
      ADD: { actions: spawnChild("reminder") },
      DUE: { actions: assign({ due: ({ context, event }) => [...context["due"], event["id"]] }) },
    },
  });
  const instance = new HostedInstance(fromXState(machine));
  for (let count = 0; count < 3; count++) instance.run("send", { type: "ADD" });
  instance.advanceTime(10);
  expect(instance.state.context).toEqual({ due: ["x:1", "x:2", "x:3"] });
});

it("an event is rejected if a child machine calls reject", () => {
  const child = createMachine({ on: { GO: { actions: assign(() => reject("SOLD_OUT")) } } });
  const machine = createMachine({
    invoke: { id: "c", src: child, onError: {} },
    on: { GO: { actions: forwardTo("c") } },
  });
  expect(new HostedInstance(fromXState(machine)).tryRun("send", { type: "GO" })).toMatchObject({ code: "SOLD_OUT" });
});

it("an inline child with an id is restored after its state's invoke list was reordered", () => {
  const createCounter = (by: number) => fromTransition((count: number) => count + by, 0);
  const invoke = [1, 100].map((by) => ({ id: `by${by}`, src: createCounter(by) }));
  const on = { GO: { actions: forwardTo("by1") } };
  const before = new HostedInstance(fromXState(createMachine({ invoke, on }))).run("send", { type: "GO" });
  const after = new HostedInstance(
    fromXState(createMachine({ invoke: invoke.toReversed(), on })),
    JSON.stringify(before.state),
  );
  expect(after.run("send", { type: "GO" }).state.children).toMatchObject({ by1: { snapshot: { context: 2 } } });
  const removed = new HostedInstance(fromXState(createMachine({})), JSON.stringify(before.state));
  expect(() => removed.run("send", { type: "GO" })).toThrow(/the child "by1" .* no longer defines/);
});

describe("cleanup of child actors", () => {
  it("removes a stopped reducer from the stored state", () => {
    const machine = createMachine({
      initial: "counting",
      states: { counting: { invoke: { src: fromTransition(() => 0, 0) }, on: { GO: "over" } }, over: {} },
    });
    expect(new HostedInstance(fromXState(machine)).run("start").run("send", { type: "GO" }).state.children).toEqual({});
  });

  it("cancels the effects of the children of a machine whose code threw", () => {
    const fail = assign(() => {
      throw new Error("broken");
    });
    const child = createMachine({ invoke: { src: ovenMachine(new TestEnvironment()) }, on: { GO: { actions: fail } } });
    const machine = createMachine({
      invoke: { id: "c", src: child, onError: {} },
      on: { GO: { actions: forwardTo("c") } },
    });
    const instance = new HostedInstance(fromXState(machine)).run("start");
    expect([instance.effects.size, instance.run("send", { type: "GO" }).effects.size]).toEqual([1, 0]);
  });

  it("removes a child's alarm from the stored state once it has fired", () => {
    const child = createMachine({ entry: raise({ type: "LATER" }, { delay: 10 }) });
    const instance = new HostedInstance(fromXState(createMachine({ invoke: { id: "c", src: child } }))).run("start");
    expect(instance.state.children["c"]).toHaveProperty("alarms");
    instance.advanceTime(10);
    expect(instance.state.children["c"]).not.toHaveProperty("alarms");
  });
});
