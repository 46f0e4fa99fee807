import { describe, expect, it } from "vitest";
import {
  assign,
  createActor,
  createMachine,
  enqueueActions,
  forwardTo,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
  sendTo,
  setup,
  spawnChild,
} from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./xstate.ts";

const failIfStarted = (): never => {
  throw new Error("the adapter must not start this actor");
};
const load = fromPromise(failIfStarted);
const ticker = fromCallback(failIfStarted);

describe("fromXState with unsupported features", () => {
  it.each([
    ["m.a starts a fromCallback actor", { invoke: { src: ticker } }],
    ["m.a starts a fromCallback actor", { invoke: { src: "ticker" } }],
    ["m.a starts a fromCallback actor", { exit: spawnChild("ticker") }],
    ["inner starts a fromCallback actor", { invoke: { src: createMachine({ id: "inner", invoke: { src: ticker } }) } }],
    ["m.a starts a fromObservable actor", { invoke: { src: fromObservable(failIfStarted) } }],
    ["m.a starts a fromEventObservable actor", { invoke: { src: fromEventObservable(failIfStarted) } }],
    [
      "m.a starts custom logic with a start function",
      { invoke: { src: { transition: failIfStarted, start: failIfStarted } } },
    ],
    ['m.a starts the actor "missing", which has no implementation', { invoke: { src: "missing" } }],
    ["m.a spawns inline logic", { exit: spawnChild(load) }],
  ])("rejects a definition where %s", (message, a) => {
    const config = { id: "m", initial: "idle", states: { idle: {}, a } };
    expect(() => fromXState(createMachine(config as never, { actors: { ticker } }), { actions: "return" })).toThrow(
      message,
    );
  });

  it.each([
    ["an instance of Date at initial.context.at", { at: new Date(0) }],
    ["an instance of Map at initial.context.byId", () => ({ byId: new Map() })],
    ["spawns inline logic", ({ spawn }: { spawn: (logic: unknown) => unknown }) => ({ child: spawn(load) })],
  ])("rejects an initial context with the error: %s", (message, context) => {
    expect(() => fromXState(createMachine({ context } as never))).toThrow(message);
  });
});

describe.each(["the root", "a child with onError"])("an unsupported operation in %s", (where) => {
  const outsider = createActor(createMachine({}), { id: "outsider" });
  const cycle: Record<string, unknown> = {};
  cycle["again"] = [cycle, cycle];

  it.each([
    ["starts a fromCallback actor", assign(({ spawn }) => ({ child: spawn("ticker" as never) }))],
    ["spawns inline logic", assign(({ spawn }) => ({ child: spawn(createMachine({})) }))],
    ["enqueues a function that is created at run time", enqueueActions(({ enqueue }) => enqueue(() => undefined))],
    ['"outsider" was created outside this instance', assign({ outsider })],
    ['"outsider" was created outside this instance', sendTo(outsider, { type: "GO" })],
    ["contains an actor reference", spawnChild("load", { input: ({ self }: { self: unknown }) => self })],
    ["an instance of Date at input.at", spawnChild("load", { input: { at: new Date(0) } })],
    ["a function at args.params", { type: "note", params: () => failIfStarted }],
    ["an instance of Set at state", assign({ tags: new Set() })],
    ["a cycle at state", assign({ cycle })],
  ])("fails the event with the error: %s", (message, actions) => {
    const inner = setup({ actors: { load, ticker }, actions: { note: failIfStarted } }).createMachine({
      on: { GO: { actions: actions as never } },
    });
    const outer = createMachine({
      invoke: { id: "c", src: inner, onError: {} },
      on: { GO: { actions: forwardTo("c") } },
    });
    const instance = new HostedInstance(
      fromXState(where === "the root" ? inner : (outer as never), { actions: "worker" }),
    );
    expect(instance.tryRun("send", { type: "GO" })).toMatchObject({
      isMistake: true,
      message: expect.stringContaining(message),
    });
  });
});

it("an event fails if actors would forward it to each other forever", () => {
  const echo = createMachine({ on: { GO: { actions: sendTo(({ self }) => self, { type: "GO" }) } } });
  expect(() => new HostedInstance(fromXState(echo)).run("send", { type: "GO" })).toThrow("more than 10000 events");
});
