import { checkTransition, runTransition } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { assign, createMachine, enqueueActions, fromPromise, sendTo, setup, spawnChild } from "xstate";
import { fromXState } from "./xstate.ts";

/** As the documentation of XState teaches it. */
const light = createMachine({
  id: "light",
  initial: "green",
  context: { cycles: 0 },
  states: {
    green: { after: { 1000: "yellow" }, on: { STOP: "red" } },
    yellow: { after: { 500: { target: "red", actions: { type: "beep", params: { times: 2 } } } } },
    red: { entry: assign({ cycles: ({ context }) => context.cycles + 1 }), on: { GO: "green", END: "off" } },
    off: { type: "final" },
  },
  output: ({ context }) => context.cycles,
});
const machine = fromXState(light);

/** Runs events one after the other, as a node does. */
function run(...events: readonly object[]) {
  let state: string | undefined;
  return events.map((event) => {
    const { transition = "send", ...input } = { ...event } as { transition?: string };
    const text = transition === "start" ? undefined : JSON.stringify(input);
    const result = runTransition(machine, transition, state, text, { now: 10_000, seed: 1 });
    if (result.kind === "rejected") throw new Error(result.message);
    state = result.state ?? state;
    return { state: JSON.parse(state ?? "null"), output: JSON.parse(result.output), alarms: result.alarms };
  });
}

describe("a machine of XState", () => {
  it("has its id for a name, and begins where it says", () => {
    expect(machine.name).toBe("light");
    expect(machine.initial).toMatchObject({
      value: "green",
      context: { cycles: 0 },
      status: "active",
      isStarted: false,
    });
    expect(fromXState(light, { name: "other" }).name).toBe("other");
  });

  it("takes events, and sets and takes back alarms for its delays", () => {
    const [stopped, gone, ended] = run({ type: "STOP" }, { type: "GO" }, { type: "STOP" });
    const wake = "xstate.after.1000.light.green";
    expect(stopped).toMatchObject({ state: { value: "red", context: { cycles: 1 } }, alarms: { [wake]: null } });
    expect(gone?.alarms).toEqual({ [wake]: { at: 11_000, transition: "delayed", input: `{"type":"${wake}"}` } });
    expect(ended?.output).toMatchObject({ value: "red", context: { cycles: 2 }, actions: [] });
  });

  it("starts with its delays, goes on by them, and hands its actions to the caller", () => {
    const after = (ms: number, where: string) => ({ transition: "delayed", type: `xstate.after.${ms}.light.${where}` });
    const [started, yellow, red] = run({ transition: "start" }, after(1_000, "green"), after(500, "yellow"));
    expect(started).toMatchObject({
      state: { value: "green" },
      alarms: { "xstate.after.1000.light.green": { at: 11_000 } },
    });
    expect(yellow?.alarms).toMatchObject({ "xstate.after.500.light.yellow": { at: 10_500 } });
    expect(red?.output).toMatchObject({ value: "red", actions: [{ type: "beep", params: { times: 2 } }] });
  });

  it("ends with an output, and takes no event after it", () => {
    const [, ended, after] = run({ type: "STOP" }, { type: "END" }, { type: "GO" });
    expect(ended?.output).toMatchObject({ status: "done", value: "off", output: 1 });
    expect(after?.state).toEqual(ended?.state);
  });

  it("refuses what is no event, and actors that it could not run", () => {
    expect(checkTransition(machine, "send", "STOP")).toMatchObject({ kind: "invalid-input" });
    const invoking = setup({ actors: { load: fromPromise(async () => 1) } }).createMachine({
      id: "loading",
      initial: "a",
      states: { a: { invoke: { src: "load" } } },
    });
    expect(() => fromXState(invoking)).toThrow("loading.a invokes an actor");
  });

  it("with an error in its code changes nothing", () => {
    const broken = createMachine({
      id: "broken",
      context: {},
      on: {
        GO: {
          actions: assign(() => {
            throw new Error("a mistake");
          }),
        },
      },
    });
    const result = runTransition(fromXState(broken), "send", undefined, '{"type":"GO"}', { now: 0, seed: 0 });
    expect(result).toMatchObject({ kind: "rejected", message: expect.stringContaining("a mistake") });
  });
});

describe("features that need a running actor", () => {
  const load = fromPromise(async () => 1);
  const send = (actions: unknown) => {
    const chart = setup({ actors: { load } }).createMachine({ context: {}, on: { GO: { actions: actions as never } } });
    return runTransition(fromXState(chart), "send", undefined, '{"type":"GO"}', { now: 0, seed: 0 });
  };

  it.each([
    ["spawn is not supported", assign(({ spawn }) => ({ child: spawn("load") }))],
    ["spawn is not supported", assign(({ spawn }) => (spawn(load), {}))],
    ["xstate.spawnChild is not supported", spawnChild("load")],
    ["xstate.sendTo is not supported", sendTo(({ self }) => self, { type: "GO" })],
    ["self.send is not supported", assign(({ self }) => (self.send({ type: "GO" }), {}))],
    ["inline action without a name", enqueueActions(({ enqueue }) => enqueue(() => undefined))],
  ])("fail the transition: %s", (message, action) => {
    expect(send(action)).toMatchObject({ isMistake: true, message: expect.stringContaining(message) });
  });

  it("fail the definition if the initial state spawns", () => {
    const chart = createMachine({ context: ({ spawn }) => ({ child: spawn(load) }) });
    expect(() => fromXState(chart)).toThrow("spawn is not supported");
  });

  it.each([
    { entry: () => undefined },
    { exit: [() => undefined] },
    { on: { GO: { actions: () => undefined } } },
    { after: { 10: { actions: () => undefined } } },
    { always: { guard: () => false, actions: () => undefined } },
  ])("fail the definition with a nameless inline action in %o", (a) => {
    const chart = createMachine({ id: "m", initial: "a", states: { a } });
    expect(() => fromXState(chart)).toThrow("m.a has an inline action without a name");
  });

  it("do not include actions with a name", () => {
    const ship = () => undefined;
    const result = send([ship, "entry"]);
    expect(result).toMatchObject({ output: expect.stringContaining('"actions":[{"type":"ship"},{"type":"entry"}]') });
  });
});

it("rejects a misspelt option", () => {
  expect(() => fromXState(light, { inputs: 1 } as never)).toThrow('did you mean "input"?');
});
