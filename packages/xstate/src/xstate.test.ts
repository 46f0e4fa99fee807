import { type AnyMachine, type InputOf, checkTransition, runTransition } from "@quorate/machine";
import { describe, expect, expectTypeOf, it } from "vitest";
import { type MachineContext, assign, createMachine, fromCallback, setup } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./xstate.ts";

/** A traffic light, as in the XState documentation. */
const light = createMachine(
  {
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
  },
  { actions: { beep: () => undefined } },
);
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
    return {
      state: JSON.parse(state ?? "null"),
      output: JSON.parse(result.output),
      alarms: result.alarms,
      effects: result.effects,
    };
  });
}

describe("fromXState", () => {
  it("uses the machine's id as the default name, and exposes its initial state", () => {
    expect(machine.name).toBe("light");
    expect(machine.initial).toMatchObject({
      value: "green",
      context: { cycles: 0 },
      status: "active",
      isStarted: false,
    });
    expect(fromXState(light, { name: "other" }).name).toBe("other");
  });

  it("processes events, and sets and cancels alarms for delayed transitions", () => {
    const [stopped, gone, ended] = run({ type: "STOP" }, { type: "GO" }, { type: "STOP" });
    const wake = "xstate.after.1000.light.green";
    expect(stopped).toMatchObject({ state: { value: "red", context: { cycles: 1 } }, alarms: { [wake]: null } });
    expect(gone?.alarms).toEqual({ [wake]: { at: 11_000, transition: "delayed", input: `{"type":"${wake}"}` } });
    expect(ended?.output).toMatchObject({ value: "red", context: { cycles: 2 }, actions: [] });
  });

  it("sets alarms on start, takes delayed transitions when they fire, and queues their actions", () => {
    const afterEvent = (ms: number, where: string) => ({
      transition: "delayed",
      type: `xstate.after.${ms}.light.${where}`,
    });
    const [started, yellow, red] = run({ transition: "start" }, afterEvent(1_000, "green"), afterEvent(500, "yellow"));
    expect(started).toMatchObject({
      state: { value: "green" },
      alarms: { "xstate.after.1000.light.green": { at: 11_000 } },
    });
    expect(yellow?.alarms).toMatchObject({ "xstate.after.500.light.yellow": { at: 10_500 } });
    expect(red?.output).toMatchObject({ value: "red", actions: [] });
    expect(red?.effects).toMatchObject({ "action:1": { type: "action:beep" } });
  });

  it("returns the output in a final state and ignores later events", () => {
    const [, ended, after] = run({ type: "STOP" }, { type: "END" }, { type: "GO" });
    expect(ended?.output).toMatchObject({ status: "done", value: "off", output: 1 });
    expect(after?.state).toEqual(ended?.state);
  });

  it("rejects an input that is not an event", () => {
    expect(checkTransition(machine, "send", "STOP")).toMatchObject({ kind: "invalid-input" });
  });

  it("rejects the transition if the machine's code throws", () => {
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

describe("XState machine input", () => {
  const greeter = createMachine({
    id: "greeter",
    types: { input: {} as { readonly name: string } },
    context: ({ input }) => ({ greeting: `Hello, ${input.name}` }),
    initial: "waiting",
    states: { waiting: { on: { GO: "gone" } }, gone: {} },
  });

  it("is passed per instance to start, and is not needed to load the machine", () => {
    const definition = fromXState(greeter);
    expect(definition.initial).toEqual({ status: "active", value: "waiting", context: {}, isStarted: false });
    for (const name of ["Ada", "Bo"]) {
      const { state } = new HostedInstance(definition).run("start", { name }).run("send", { type: "GO" });
      expect(state).toMatchObject({ value: "gone", context: { greeting: `Hello, ${name}` } });
    }
    expectTypeOf<InputOf<typeof definition, "start">>().toEqualTypeOf<{ readonly name: string } | undefined>();
  });

  it("defaults to the input option of fromXState", () => {
    const definition = fromXState(greeter, { input: { name: "all" } });
    expect(new HostedInstance(definition).run("start", null).state.context).toEqual({ greeting: "Hello, all" });
    expect(new HostedInstance(definition).run("start", { name: "Ada" }).state.context).toEqual({
      greeting: "Hello, Ada",
    });
  });

  it("is required before the first event, and rejected after the start", () => {
    const instance = new HostedInstance(fromXState(greeter));
    expect(instance.tryRun("send", { type: "GO" })).toMatchObject({ code: "INPUT_REQUIRED" });
    expect(instance.tryRun("start")).toMatchObject({
      code: "INPUT_REQUIRED",
      message: expect.stringContaining("'name'"),
    });
    instance.run("start", { name: "Ada" }).run("start");
    expect(instance.tryRun("start", { name: "Bo" })).toMatchObject({ code: "ALREADY_STARTED" });
  });

  it("is not needed at load even if the initial context would be NaN without it", () => {
    const doubling = createMachine({ context: ({ input }) => ({ twice: Number(input) * 2 }) });
    expect(new HostedInstance(fromXState(doubling)).run("start", 0).state.context).toEqual({ twice: 0 });
  });
});

describe("an XState instance whose snapshot has no session IDs", () => {
  const stored = { status: "active", historyValue: {}, children: {}, isStarted: true };

  it("still processes its pending alarms", () => {
    const state = JSON.stringify({ ...stored, value: "green", context: { cycles: 3 } });
    const instance = new HostedInstance(machine, state).run("delayed", { type: "xstate.after.1000.light.green" });
    expect(instance.state).toMatchObject({ ...stored, value: "yellow", context: { cycles: 3 } });
  });

  it("is restored even if it contains spawned actors that never ran", () => {
    const ticker = fromCallback(() => undefined);
    const chart = setup({ actors: { ticker } }).createMachine({ on: { GO: { actions: assign({ went: true }) } } });
    const children = { "x:7": { src: "ticker", snapshot: { status: "active" } } };
    const state = JSON.stringify({ ...stored, value: {}, context: { ref: { xstate$$type: 1, id: "x:7" } }, children });
    expect(new HostedInstance(fromXState(chart), state).run("send", { type: "GO" }).state.context).toEqual({
      went: true,
    });
  });
});

it("fromXState exposes only the send and start transitions to clients", () => {
  const publicTransitions = ({ transitions }: AnyMachine) =>
    Object.keys(transitions).filter((name) => !transitions[name]?.internal);
  expect(publicTransitions(machine)).toEqual(["send", "start"]);
  expect(publicTransitions(fromXState(createMachine({ invoke: { src: light } })))).toEqual(["send", "start"]);
});

it("fromXState rejects invalid options", () => {
  expect(() => fromXState(light, { inputs: 1 } as never)).toThrow("did you mean input?");
  expect(() => fromXState(light, { actions: "run" } as never)).toThrow('actions must be "worker" or "return"');
  expect(() => fromXState(light, { onEmit: true } as never)).toThrow("onEmit must be a function");
  expect(() => fromXState(light, { effects: 5 } as never)).toThrow("effects must be an object or a function");
  expect(() => fromXState(light, { actions: "worker", effects: { retryError: true } } as never)).toThrow(
    "did you mean effects.retryErrors?",
  );
});

const sharedContexts: [string, (shared: object) => [config: object, options: object]][] = [
  ["a constant context", (shared) => [{ context: shared }, {}]],
  ["a constant that the context function returns", (shared) => [{ context: () => shared }, {}]],
  ["the input option", (shared) => [{ context: ({ input }: { input: object }) => input }, { input: shared }]],
];

const addGift = assign(({ context }) => {
  context["cart"].items.push("gift");
  return context;
});

it.each(sharedContexts)("instances do not share %s when an entry action mutates it", (_, definitionOf) => {
  const shared = { cart: { items: [] } };
  const [config, options] = definitionOf(shared);
  const shop = fromXState(createMachine({ ...config, entry: addGift }), options);
  const carts = [1, 2].map(() => new HostedInstance(shop).run("start").state.context.cart);
  expect(carts).toEqual([{ items: ["gift"] }, { items: ["gift"] }]);
  expect(shared.cart.items).toEqual([]);
});

it("instances do not share the constant context of a child whose entry action mutates it", () => {
  const context: MachineContext = { cart: { items: [] } };
  const child = createMachine({ context, entry: addGift });
  const shop = fromXState(createMachine({ invoke: { id: "child", src: child } }));
  expect(new HostedInstance(shop).run("start").state).toMatchObject({
    children: { child: { snapshot: { context: { cart: { items: ["gift"] } } } } },
  });
});

it.each(sharedContexts)("instances do not share %s when the first event mutates it", (_, definitionOf) => {
  const [config, options] = definitionOf({ cart: { items: [] } });
  const add = assign(({ context, event }) => {
    context["cart"].items.push(event["item"]);
    return context;
  });
  const shop = fromXState(createMachine({ ...config, on: { ADD: { actions: add } } }), options);
  const carts = ["tea", "jam"].map(
    (item) => new HostedInstance(shop).run("send", { type: "ADD", item }).state.context.cart,
  );
  expect(carts).toEqual([{ items: ["tea"] }, { items: ["jam"] }]);
});

it.each([undefined, { id: "light" }, fromCallback(() => {}), machine])(
  "fromXState rejects a value that is not an XState machine (case %#)",
  (given) => {
    expect(() => fromXState(given as never)).toThrow("machine must be the result of XState's createMachine");
  },
);

it.each([
  [{ retryErrors: "no" }, 'effects.retryErrors must be a boolean, got "no"'],
  [() => 5_000, "effects must be an object or a function that returns one, got 5000"],
  [[], "effects must be an object or a function that returns one, got []"],
  [{ timeoutms: 1 }, "did you mean effects.timeoutMs?"],
  [{ timeoutMs: 0 }, "effects.timeoutMs must be between 1 and 86400000 (24h), got 0"],
  [() => ({ timeoutMs: "5s" }), 'effects.timeoutMs must be between 1 and 86400000 (24h), got "5s"'],
  [{ retry: 3 }, "effects.retry must be an object { attempts, delayMs, maxDelayMs }, got 3"],
  [{ retry: { attempts: 0 } }, "effects.retry.attempts must be an integer between 1 and 1000000, got 0"],
])("fromXState rejects the effects option %j", (effects, message) => {
  expect(() => fromXState(light, { actions: "worker", effects: effects as never })).toThrow(message);
});
