import { expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import { type InputOf, type MachineOptions, type OutputOf, type StateOf, defineMachine } from "./machine.ts";
import { reject } from "./rejection.ts";
import { runTransition } from "./transition.ts";

// This file is verified by the type checker, not at run time.

interface Order {
  readonly status: "open" | "paid";
  readonly history: readonly ("open" | "paid")[];
  readonly range: readonly [number, number];
}

type Door = { readonly kind: "open"; readonly since: number } | { readonly kind: "shut" };

const initial: Order = { status: "open", history: [], range: [0, 0] };
const shutDoor = (): Door => ({ kind: "shut" });
const switchedOff = (): "on" | "off" => "off";

it("defineMachine infers states with literal unions and tuples", () => {
  const order = defineMachine({
    name: "order",
    initial,
    transitions: {
      pay: { apply: (state) => ({ state: { ...state, status: "paid", history: [...state.history, "paid"] } }) },
      reset: { apply: () => ({ state: { status: "open", history: [], range: [1, 2] }, output: "done" }) },
      settle: {
        input: z.object({ cents: z.number() }),
        apply(state, { cents }, { now }) {
          if (cents < 0) reject("NEGATIVE");
          if (cents === 0) return { state, output: now };
          return { state: { ...state, status: "paid" }, output: cents, alarms: { a: { at: 1, transition: "pay" } } };
        },
      },
    },
  });
  expectTypeOf<StateOf<typeof order>>().toEqualTypeOf<Order>();
  expectTypeOf<InputOf<typeof order, "settle">>().toEqualTypeOf<{ cents: number }>();
  expectTypeOf<OutputOf<typeof order, "settle">>().toEqualTypeOf<number>();
  expectTypeOf<OutputOf<typeof order, "reset">>().toEqualTypeOf<string>();
  expectTypeOf<OutputOf<typeof order, "pay">>().toEqualTypeOf<null>();
  expect(runTransition(order, "pay", undefined, undefined)).toMatchObject({ state: expect.stringContaining("paid") });
});

it("defineMachine infers discriminated unions and bare literals", () => {
  const door = defineMachine({
    name: "door",
    initial: shutDoor(),
    version: 2,
    migrate: () => ({ kind: "shut" }),
    transitions: {
      open: { apply: (_state, _input, { now }) => ({ state: { kind: "open", since: now } }) },
      shut: { apply: () => ({ state: { kind: "shut" } }) },
      toggle: { apply: (state) => ({ state: state.kind === "open" ? { kind: "shut" } : { kind: "open", since: 0 } }) },
    },
  });
  const light = defineMachine({
    name: "light",
    initial: switchedOff(),
    transitions: {
      on: { apply: () => ({ state: "on" }) },
      flip: { apply: (state) => ({ state: state === "on" ? "off" : "on" }) },
    },
  });
  expectTypeOf<StateOf<typeof door>>().toEqualTypeOf<Door>();
  expectTypeOf<StateOf<typeof light>>().toEqualTypeOf<"on" | "off">();
});

it("defineMachine gives a type error for a state literal outside the union", () => {
  const define = () =>
    // @ts-expect-error "lost" is not a status
    defineMachine({ name: "a", initial, transitions: { t: { apply: (s) => ({ state: { ...s, status: "lost" } }) } } });
  expectTypeOf(define).toBeFunction();
});

it("defineMachine accepts generic wrappers, and transitions typed by an interface", () => {
  const wrap = <State, Schemas, Transitions>(options: MachineOptions<State, Schemas, Transitions>) =>
    defineMachine(options);
  interface Steps {
    readonly add: { readonly apply: (state: number) => { readonly state: number } };
  }
  const transitions: Steps = { add: { apply: (state) => ({ state: state + 1 }) } };
  expect(() => defineMachine({ name: "a", initial: 0, transitions })).not.toThrow();
  const wrapped = wrap({ name: "a", initial: 0, transitions: { add: { apply: (state) => ({ state: state + 1 }) } } });
  expectTypeOf<StateOf<typeof wrapped>>().toEqualTypeOf<number>();
});
