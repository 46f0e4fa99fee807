import { describe, expect, it } from "vitest";
import { assign, createMachine, enqueueActions, fromCallback, log, raise, spawnChild } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./xstate.ts";

/** `mail` and `inline` record their runs. The action `missing` has no implementation. */
function load(statesOf: (inline: () => void) => object) {
  const ran: string[] = [];
  const states = { b: {}, ...statesOf(() => void ran.push("inline")) };
  const chart = createMachine({ id: "m", context: {}, initial: "a", states } as never, {
    actions: { mail: () => void ran.push("mail") },
    actors: { ticker: fromCallback(() => undefined) },
  });
  const machine = fromXState(chart, { actions: "return" });
  return { machine, instance: new HostedInstance(machine), ran };
}
const go = { type: "GO" };

describe.each<[string, (action: string) => object]>([
  ["a delayed transition", (actions) => ({ a: { after: { 10: { actions } } } })],
  ["the exit of its state", (exit) => ({ a: { exit, after: { 10: "b" } } })],
  ["the entry of its target", (entry) => ({ a: { after: { 10: "b" } }, b: { entry } })],
  [
    "a state below its target",
    (entry) => ({ a: { after: { 10: "b" } }, b: { initial: "x", states: { x: { entry } } } }),
  ],
  ["an eventless transition after it", (entry) => ({ a: { after: { 10: "b" } }, b: { always: "c" }, c: { entry } })],
  ["a delayed raise", (entry) => ({ a: { entry: raise(go, { delay: 10 }), on: { GO: "b" } }, b: { entry } })],
])("an action without a caller, in %s,", (_, statesWith) => {
  it("runs in a worker", async () => {
    const { instance, ran } = load(() => statesWith("mail"));
    instance.run("start").advanceTime(10);
    await instance.runEffects();
    expect([ran, instance.actions]).toEqual([["mail"], []]);
  });

  it("fails the definition if it has no implementation", () => {
    expect(() => load(() => statesWith("missing"))).toThrow(/"missing" in m\..*setup\(\{ actions \}\)/);
  });
});

it("a caller receives the named actions of its event, and a worker runs the inline ones", async () => {
  const { instance, ran } = load((inline) => ({ a: { on: { GO: { actions: ["mail", inline, "missing"] } } } }));
  await instance.run("send", go).runEffects();
  expect([ran, instance.actions]).toEqual([["inline"], [{ type: "mail" }, { type: "missing" }]]);
});

it.each([
  [undefined, 0],
  ["worker", 3],
] as const)("with the actions option %s, a timer that logs three times starts %i effects", (actions, count) => {
  const states = { a: { after: { 10: { target: "a", reenter: true, actions: log("tick") } } } };
  const instance = new HostedInstance(fromXState(createMachine({ initial: "a", states } as never), { actions }));
  instance.run("start").advanceTime(30);
  expect([instance.effects.size, instance.alarms.size]).toEqual([count, 1]);
});

it("a timer fails if it enqueues an action without an implementation", () => {
  const actions = enqueueActions(({ enqueue }) => enqueue("missing"));
  const { instance } = load(() => ({ a: { after: { 10: { actions } } } }));
  expect(() => instance.run("start").advanceTime(10)).toThrow('"missing" follow a delay');
});

it("a callback actor fails the definition, or the event that spawns it", () => {
  expect(() => load(() => ({ a: { entry: spawnChild("ticker") } }))).toThrow("m.a starts a fromCallback actor");
  const actions = assign(({ spawn }) => ({ ref: spawn("ticker" as never) }));
  const { instance } = load(() => ({ a: { on: { GO: { actions } } } }));
  expect(instance.tryRun("send", go)).toMatchObject({
    isMistake: true,
    message: expect.stringContaining("fromCallback"),
  });
});

it.each(["xstate.after.10.m.a", "xstate.done.state.m.a", "xstate.stop", "xstate.init"])(
  "a client cannot send %s",
  (type) => {
    const { machine, instance } = load(() => ({ a: { after: { 10: "b" } } }));
    expect(instance.run("start").tryRun("send", { type })).toMatchObject({ kind: "rejected", code: "RESERVED_EVENT" });
    expect(machine.transitions).toMatchObject({ delayed: { internal: true } });
  },
);
