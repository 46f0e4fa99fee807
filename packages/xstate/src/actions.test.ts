// @isolated: replaces globals
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  emit,
  enqueueActions,
  fromPromise,
  log,
  raise,
  setup,
  spawnChild,
} from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { TestEnvironment, expectSameWithWorker } from "./world.test-support.ts";
import { fromXState } from "./xstate.ts";

const add = assign({ count: ({ context }) => context["count"] + 1 });
const doorMachine = (world: TestEnvironment) =>
  setup({ actions: { record: world.recordingAction("record") } }).createMachine({
    id: "door",
    context: { count: 0 },
    entry: world.recordingAction("installed"),
    initial: "shut",
    states: {
      shut: {
        exit: [world.recordingAction("before"), add, world.recordingAction("after")],
        on: {
          OPEN: {
            target: "open",
            actions: { type: "record", params: ({ event }: { event: AnyEventObject }) => event["by"] },
          },
        },
      },
      open: {
        entry: raise({ type: "DRAFT" }),
        on: { DRAFT: { actions: enqueueActions(({ enqueue }) => enqueue({ type: "record", params: "draft" })) } },
        after: { 100: { target: "locked", actions: [add, world.recordingAction("timeout")] } },
      },
      locked: { type: "final", entry: world.recordingAction("locked") },
    },
  } as never) as unknown as AnyStateMachine;
const go = { type: "GO" };

describe("XState actions run by a worker", () => {
  it("run in order, named, inline or delayed, with the same context and event as in XState", async () => {
    const steps = [{ type: "OPEN", by: "key" }, 100];
    const { instance, world } = await expectSameWithWorker(doorMachine, steps, { actions: "worker" });
    expect([world.notes.length, instance.actions, instance.effects.size]).toEqual([7, [], 0]);
  });

  it("are awaited if asynchronous, and continue after one throws", async () => {
    const done: string[] = [];
    const slowAction = async () => void done.push(await Promise.resolve("slow"));
    const failingAction = () => Promise.reject(new Error("broken"));
    const machine = createMachine({ entry: [slowAction, failingAction, () => done.push("last")] });
    const instance = await new HostedInstance(fromXState(machine, { actions: "worker" })).run("start").runEffects();
    expect([done, instance.failures]).toMatchObject([["slow", "last"], [{ message: "broken", code: "ACTION_FAILED" }]]);
  });

  it("can send events to their own actor and to other actors", async () => {
    const relayMachine = (world: TestEnvironment) =>
      createMachine({
        invoke: {
          systemId: "child",
          src: createMachine({ on: { PING: { actions: world.recordingAction("child") } } }),
        },
        on: {
          GO: { actions: ({ self }) => self.send({ type: "NEXT" }) },
          NEXT: { actions: ({ system }) => system.get("child").send({ type: "PING" }) },
        },
      });
    expect((await expectSameWithWorker(relayMachine, [go])).world.notes).toHaveLength(1);
  });

  it("write log actions to the worker's console and pass emitted events to onEmit", async () => {
    const seen: unknown[] = [];
    const logged = vi.spyOn(console, "log").mockImplementation((...args) => seen.push(args));
    onTestFinished(() => logged.mockRestore());
    const machine = createMachine({ on: { GO: { actions: [emit({ type: "went" }), log("a"), log("b", "label")] } } });
    const definition = fromXState(machine, { actions: "worker", onEmit: (event, { id }) => seen.push({ id, event }) });
    const instance = await new HostedInstance(definition).run("send", go).runEffects();
    expect(seen).toEqual([["a"], ["label", "b"], { id: "instance", event: { type: "went" } }]);
    expect(instance.actions).toEqual([]);
  });

  it("resolve an inline action after states and other actions were added to the machine", async () => {
    const world = new TestEnvironment();
    const before = createMachine({ id: "m", initial: "a", states: { a: { entry: world.recordingAction("old") } } });
    const after = createMachine({
      id: "m",
      initial: "a",
      entry: world.recordingAction("other"),
      states: {
        z: { entry: world.recordingAction("other") },
        a: { entry: [log("x"), "named", world.recordingAction("new")] },
      },
    });
    await new HostedInstance(fromXState(before, { actions: "worker" }))
      .run("start")
      .runEffects(fromXState(after, { actions: "worker" }));
    expect(world.notes).toMatchObject([{ label: "new" }]);
  });
});

describe("default handling of XState actions", () => {
  const notify = () => undefined;
  const actions = ["ship", "unimplemented", notify, log("sent"), emit({ type: "went" })] as never;
  const shipping = setup({ actions: { ship: () => undefined }, actors: { load: fromPromise(async () => 1) } });

  it("leaves the implemented actions of a machine without invoke to a worker", () => {
    const machine = shipping.createMachine({ on: { GO: { actions } } });
    const instance = new HostedInstance(fromXState(machine)).run("send", go);
    expect(instance.actions.map(({ type }) => type)).toEqual(["unimplemented", "xstate.emit"]);
    expect([...instance.effects.values()].map(({ type }) => type)).toEqual([
      "action:ship",
      "xstate.inline",
      "xstate.log",
    ]);
  });

  it("leaves the named action of a spawned child to a worker", () => {
    const child = setup({ actions: { ship: () => undefined } }).createMachine({ entry: "ship" });
    const machine = setup({ actors: { child } }).createMachine({ on: { GO: { actions: spawnChild("child") } } });
    const instance = new HostedInstance(fromXState(machine)).run("send", go);
    expect([...instance.effects.values()].map(({ type }) => type)).toEqual(["child>action:ship"]);
  });

  it("needs no worker for a machine that implements no action", () => {
    const machine = createMachine({ on: { GO: { actions: ["unimplemented", log("sent")] } } });
    const instance = new HostedInstance(fromXState(machine)).run("send", go);
    expect([instance.actions.length, instance.effects.size]).toEqual([2, 0]);
  });

  it("returns only the actions that no worker runs for a machine with invoke", () => {
    const machine = shipping.createMachine({ id: "m", invoke: { src: "load" }, on: { GO: { actions } } });
    const instance = new HostedInstance(fromXState(machine)).run("send", go);
    expect(instance.actions.map(({ type }) => type)).toEqual(["unimplemented", "xstate.emit"]);
    const types = [...instance.effects.values()].map(({ type }) => type);
    expect(types).toEqual(["action:ship", "xstate.inline", "xstate.log", "load"]);
    const returning = new HostedInstance(fromXState(machine, { actions: "return" })).run("send", go);
    expect([returning.actions.length, returning.effects.size]).toEqual([4, 2]);
  });
});
