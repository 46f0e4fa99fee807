import { describe, expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import {
  type AnyHandlers,
  type AnyMachine,
  type AnyTransition,
  type EffectHandlers,
  type InputOf,
  type Json,
  type MachineDefinition,
  type Message,
  type OutputOf,
  type StandardSchema,
  type TransitionContext,
  type TransitionName,
  type TransitionStep,
  defineMachine,
  effectError,
  message,
  runTransition,
} from "./index.ts";

// Most of this file is verified by the type checker, not at run time.

const count = z.object({ count: z.number() });
const base = { name: "m", initial: 0 };
const keepState = (state: number) => ({ state });
const targets = {
  plain: { apply: keepState },
  add: { input: count, apply: keepState },
  paint: {
    input: z.object({ color: z.enum(["red", "blue"]), tags: z.array(z.string()).optional() }),
    apply: keepState,
  },
};

const article = defineMachine({
  name: "article",
  initial: 0,
  transitions: {
    restock: { internal: true, input: count, apply: (state, input) => ({ state: state + input.count }) },
    clear: { apply: () => ({ delete: true, output: "gone" }) },
  },
});

const opened: { status: "open" | "expired"; sku: string; count: number } = { status: "open", sku: "a", count: 1 };
const order = defineMachine({
  name: "order",
  initial: opened,
  transitions: {
    place: {
      apply(state) {
        if (state.count === 0) return { state, effects: { pay: null } };
        if (state.count === 1) return { state, effects: { log: { type: "log" } } };
        return {
          state,
          alarms: { expire: { afterMs: 5, transition: "expire" } },
          effects: { pay: { type: "charge", input: { cents: state.count, currency: "EUR" }, onDone: "paid" } },
        };
      },
    },
    expire: {
      internal: true,
      apply: (state, _, { id }) => ({
        state: { ...state, status: "expired" },
        send: [message(article, state.sku, "restock", { count: state.count })],
        effects: { mail: { type: "email", input: { order: id }, onDone: "mailed", onError: "mailFailed" } },
      }),
    },
    paid: { internal: true, input: z.object({ receipt: z.string() }), apply: (state) => ({ state }) },
    mailed: { internal: true, apply: () => ({ delete: true }) },
    mailFailed: { internal: true, input: effectError, apply: (state, error) => ({ state, output: error.attempts }) },
  },
});

it("TransitionName excludes internal transitions", () => {
  expectTypeOf<TransitionName<typeof order>>().toEqualTypeOf<"place">();
  expectTypeOf<TransitionName<AnyMachine>>().toEqualTypeOf<string>();
  expectTypeOf<InputOf<typeof article, "restock">>().toEqualTypeOf<{ count: number }>();
  expectTypeOf<OutputOf<typeof article, "clear">>().toEqualTypeOf<string>();
});

describe("EffectHandlers", () => {
  type Handlers = EffectHandlers<typeof order>;

  it("infers the types, inputs and outputs of effects", () => {
    expectTypeOf<keyof Handlers>().toEqualTypeOf<"log" | "charge" | "email">();
    expectTypeOf<Parameters<Handlers["email"]>[0]>().toEqualTypeOf<{ order: string }>();
    expectTypeOf<Parameters<Handlers["charge"]>[0]>().toEqualTypeOf<{ cents: number; currency: "EUR" }>();
    expectTypeOf<Parameters<Handlers["log"]>[0]>().toEqualTypeOf<undefined>();
    expectTypeOf<Awaited<ReturnType<Handlers["charge"]>>>().toEqualTypeOf<{ receipt: string }>();
    expectTypeOf<ReturnType<Handlers["email"]>>().toBeUnknown();
    expectTypeOf<ReturnType<Handlers["log"]>>().toBeUnknown();
    expectTypeOf<Parameters<Handlers["log"]>[1]["signal"]["throwIfAborted"]>().toBeFunction();
  });

  it("accepts any handlers if the effects are not known", () => {
    const apply = (state: number): TransitionStep<number> => ({ state });
    const declared = defineMachine({ ...base, transitions: { t: { apply } } });
    expectTypeOf<EffectHandlers<typeof declared>>().toEqualTypeOf<AnyHandlers>();
    expectTypeOf<EffectHandlers<AnyMachine>>().toEqualTypeOf<AnyHandlers>();
  });
});

describe("type checking of a machine definition", () => {
  it("rejects a message with a wrong transition or input", () => {
    // @ts-expect-error no such transition
    expect(() => message(article, "a", "restok", { count: 1 })).toThrow('got "restok"');
    // @ts-expect-error wrong input
    message(article, "a", "restock", { count: "1" });
    // @ts-expect-error missing input
    message(article, "a", "restock");
    // @ts-expect-error takes no input
    message(article, "a", "clear", 1);
    expectTypeOf(message(article as AnyMachine, "a", "restock", 1)).toEqualTypeOf<Message>();
  });

  it("reports an invalid alarm, effect or send list at the transition that returns it", () => {
    const machine = defineMachine({
      ...base,
      transitions: {
        ...targets,
        good: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "paint", input: { color: "red" } } } }) },
        // @ts-expect-error no such transition
        a: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "ad" } } }) },
        // @ts-expect-error missing input
        b: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add" } } }) },
        // @ts-expect-error wrong input
        c: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add", input: { count: "1" } } } }) },
        // @ts-expect-error misspelt field of the input
        d: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add", input: { cont: 1 } } } }) },
        // @ts-expect-error not in the enum
        e: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "paint", input: { color: "tan" } } } }) },
        // @ts-expect-error takes no input
        f: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "plain", input: 1 } } }) },
        // @ts-expect-error no such transition
        g: { apply: (state) => (state > 0 ? { state } : { state, effects: { e: { type: "t", onDone: "ad" } } }) },
        // @ts-expect-error no such transition
        h: { apply: (state) => ({ state, effects: { e: { type: "t", onError: "ad" } } }) },
        // @ts-expect-error the transition does not accept an EffectError
        i: { apply: (state) => ({ state, effects: { e: { type: "t", onError: "add" } } }) },
        // @ts-expect-error misspelt field
        j: { apply: (state) => ({ state, effects: { e: { type: "t", input: 1, onDon: "add" } } }) },
        // @ts-expect-error not a number
        k: { apply: (state) => ({ state, effects: { e: { type: "t", timeoutMs: "1s" } } }) },
        // @ts-expect-error not an array
        l: { apply: (state) => ({ state, send: message(article, "a", "clear") }) },
        // @ts-expect-error not a message
        m: { apply: (state) => ({ state, send: [state > 0 && message(article, "a", "clear")] }) },
        // @ts-expect-error effects need names
        n: { apply: (state) => ({ state, effects: [{ type: "t", onDone: "plain" }] }) },
        // @ts-expect-error effects need names
        o: { apply: (state) => ({ state, effects: { type: "t", onDone: "plain" } }) },
        // @ts-expect-error the field is effects
        p: { apply: (state) => ({ state, effect: { e: { type: "t", onDone: "plain" } } }) },
        // @ts-expect-error the field is send
        q: { apply: (state) => ({ state, messages: [message(article, "a", "clear")] }) },
      },
    });
    for (const name of ["g", "n", "o", "p", "q"]) {
      expect(runTransition(machine, name, undefined, undefined)).toMatchObject({ isMistake: true });
    }
  });
});

it("infers the types of machines that send messages to each other and to their own instances", () => {
  const messageToPong = (id: string, left: number): Message => message(pong, id, "hit", { count: left });
  const messageToPing = (id: string): Message => message(ping, id, "hit", { count: 0 });
  // @ts-expect-error the message is still checked
  const invalidMessage = (id: string): Message => message(ping, id, "hit", { count: "0" });
  const ping = defineMachine({
    name: "ping",
    initial: 0,
    transitions: {
      hit: {
        input: count,
        apply: (state, input, { id }) => ({ state, send: [messageToPong(id, input.count), messageToPing("b")] }),
      },
      other: {
        apply: (state, _, { machine }) => ({ state, send: [invalidMessage("b"), message(machine, "c", "other")] }),
      },
    },
  });
  const pong = defineMachine({
    name: "pong",
    initial: 0,
    transitions: {
      hit: { input: count, apply: (state, input) => ({ state, send: [message(ping, "a", "hit", input)] }) },
    },
  });
  expectTypeOf<TransitionName<typeof ping>>().toEqualTypeOf<"hit" | "other">();
  expectTypeOf<InputOf<typeof pong, "hit">>().toEqualTypeOf<{ count: number }>();
});

describe("programs that use the names of added fields for their own data", () => {
  it("may use wider types for the transition names and inputs of alarms", () => {
    const define = (name: string, input: unknown, json: Json, maybe: number | undefined, tags: readonly string[]) =>
      defineMachine({
        ...base,
        transitions: {
          ...targets,
          a: { apply: (state) => ({ state, alarms: { [name]: { at: 1, transition: name, input: 1 } } }) },
          b: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add", input } } }) },
          c: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add", input: json } } }) },
          d: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "add", input: { count: maybe } } } }) },
          e: {
            apply: (state) => ({ state, alarms: { a: { at: 1, transition: "paint", input: { color: name, tags } } } }),
          },
          f: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: `on${name}` }, b: null } }) },
          g: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: "plain", input: null } } }) },
          h: { apply: () => JSON.parse(name) },
        },
      });
    expectTypeOf<TransitionName<ReturnType<typeof define>>>().toExtend<string>();
    expectTypeOf(define).returns.not.toBeNever();
  });

  it("may use the result of any transition as a TransitionStep, and any key as a TransitionName", () => {
    const call = (transition: AnyTransition): TransitionStep => transition.apply(1 as never, undefined as never);
    const nameOf = <Machine extends AnyMachine>(key: keyof Machine["transitions"] & string): TransitionName<Machine> =>
      key;
    const keyOf = <Machine extends AnyMachine>(name: TransitionName<Machine>): keyof Machine["transitions"] & string =>
      name;
    const deleting: AnyTransition = { apply: () => ({ delete: true }) };
    const inferred: AnyTransition = { apply: (state) => ({ state }) };
    // @ts-expect-error a result still needs a state
    const stateless: AnyTransition = { apply: () => ({ output: 1 }) };
    expect([deleting, inferred, stateless].map(call)).toEqual([{ delete: true }, { state: 1 }, { output: 1 }]);
    expect(keyOf<typeof article>(nameOf<typeof article>("clear"))).toBe("clear");
  });

  it("may read the fields of any transition's result without annotations", () => {
    const transition: AnyTransition = { apply: () => ({ state: { n: 1 }, alarms: { a: { at: 1, transition: "t" } } }) };
    const { state, alarms, effects, send } = transition.apply(1 as never, undefined as never);
    const names = Object.values(alarms ?? {}).map((alarm) => alarm?.transition);
    expectTypeOf(names).toEqualTypeOf<(string | undefined)[]>();
    expectTypeOf(effects).toEqualTypeOf<TransitionStep["effects"]>();
    expectTypeOf(send).toEqualTypeOf<TransitionStep["send"]>();
    expectTypeOf(state).toBeAny();
    const typed: { state: { n: number } } = transition.apply(1 as never, undefined as never);
    expect([names, typed.state.n]).toEqual([["t"], 1]);
  });

  it("may return custom fields whose names match fields added in later releases", () => {
    const machine = defineMachine({
      ...base,
      transitions: {
        a: { apply: (state) => ({ state, send: true, effects: ["mail"], delete: "later" }) },
        b: { apply: (state) => ({ state, send: [{ to: "a" }], effects: { mail: { type: "mail", to: "a" } } }) },
        c: { apply: (state) => ({ state, messages: [], effect: { type: "fade" }, effects: [{ type: "log" }] }) },
        d: { apply: (state) => ({ state, messages: ["hi"], effect: JSON.parse("0"), effects: [JSON.parse("0")] }) },
      },
    });
    expectTypeOf<TransitionName<typeof machine>>().toEqualTypeOf<"a" | "b" | "c" | "d">();
  });

  it("may call apply with only now and random, and declare its type", () => {
    type Transitions = {
      t: { apply: (state: number, input: undefined, context: TransitionContext) => { state: number } };
    };
    const machine = defineMachine({ ...base, transitions: { t: { apply: (_state, _, { now }) => ({ state: now }) } } });
    const declared: MachineDefinition<number, Transitions> = machine;
    expect(declared.transitions.t.apply(0, undefined, { now: 7, random: () => 0 })).toEqual({ state: 7 });
  });

  it("may define machines in generic functions", () => {
    const defineCell = <Value>(initial: Value, input: StandardSchema<Value>) =>
      defineMachine({
        name: "cell",
        initial: { value: initial },
        transitions: {
          set: { input, apply: (_state, value, { now }) => ({ state: { value }, output: now }) },
          get: { apply: (state) => ({ state, output: state.value }) },
          later: {
            input,
            apply: (state, value) => ({ state, alarms: { a: { at: 1, transition: "set", input: value } } }),
          },
        },
      });
    const defineWithAlarm = <Name extends string>(name: Name) =>
      defineMachine({
        ...base,
        transitions: { t: { apply: (state) => ({ state, alarms: { a: { at: 1, transition: name } } }) } },
      });
    const defineWith = <Given extends Record<string, { apply: typeof keepState }>>(transitions: Given) =>
      defineMachine({ ...base, transitions });
    expectTypeOf<
      TransitionName<ReturnType<typeof defineWith<{ t: { apply: typeof keepState } }>>>
    >().toEqualTypeOf<"t">();
    const defineUntyped = <Value>(initial: Value, input: StandardSchema<Value>): AnyMachine =>
      defineCell(initial, input);
    const numbers = defineCell(0, z.number());
    expectTypeOf<OutputOf<typeof numbers, "get">>().toEqualTypeOf<number>();
    expect([defineWithAlarm("t").name, defineUntyped(0, z.number()).name]).toEqual(["m", "cell"]);
  });
});
