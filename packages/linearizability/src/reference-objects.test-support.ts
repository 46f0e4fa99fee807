import type { CompareAndSetInput } from "./models/compare-and-set-register.ts";
import type { CounterInput } from "./models/counter.ts";
import type { MachineInput, MachineLike, MachineOutput } from "./models/machine.ts";
import type { ReferenceObject } from "./history-generator.test-support.ts";

/** The input of a generated register operation. Each written value is unique. */
export type SetInput = CompareAndSetInput<number>;
export type SetOutput = number | boolean | null;

/** A compare-and-set register whose initial value is 0. */
export function createRegister(): ReferenceObject<SetInput, SetOutput> {
  let value = 0;
  return {
    chooseInput: (random, unique) => {
      const kind = random.below(4);
      if (kind < 2) return { kind: "read" };
      if (kind === 2) return { kind: "write", value: unique };
      // Expect a recently written value, which is the most likely to be current when this operation is applied.
      return { kind: "compare-and-set", expected: Math.max(0, unique - 1 - random.below(4)), value: unique };
    },
    apply: (input) => {
      if (input.kind === "read") return value;
      if (input.kind === "write") {
        value = input.value;
        return null;
      }
      const isSet = value === input.expected;
      if (isSet) value = input.value;
      return isSet;
    },
  };
}

/** A counter that only increases. Some adds do not return the total. */
export function createCounter(): ReferenceObject<CounterInput, number | null> {
  let total = 0;
  return {
    chooseInput: (random) =>
      random.below(3) === 0
        ? { kind: "read" }
        : { kind: "add", amount: random.below(2) === 0 ? 1 : 1 + random.below(5) },
    apply: (input) => {
      if (input.kind === "add") total += input.amount;
      return input.kind === "add" && total % 3 === 0 ? null : total;
    },
  };
}

/** A state machine for an append-only list. An append returns the new length, and throws if the list is full. */
export const list: MachineLike = {
  name: "list",
  initial: { items: [] as number[] },
  transitions: {
    read: { apply: (state: { items: number[] }) => ({ state, output: state.items }) },
    append: {
      apply: (state: { items: number[] }, item: number) => {
        if (state.items.length === 12) throw new Error("full");
        // A transition may mutate the state, because it receives a copy.
        state.items.push(item);
        return { state, output: state.items.length };
      },
    },
  },
};

/** The reference implementation of `list`. */
export function createList(): ReferenceObject<MachineInput, MachineOutput> {
  const items: number[] = [];
  return {
    chooseInput: (random, unique) =>
      random.below(3) === 0 ? { transition: "read" } : { transition: "append", input: unique },
    apply: ({ transition, input }) => {
      if (transition === "read") return { kind: "applied", output: [...items] };
      if (items.length === 12) return { kind: "rejected", message: "full" };
      items.push(Number(input));
      return { kind: "applied", output: items.length };
    },
  };
}
