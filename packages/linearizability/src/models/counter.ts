import type { Model } from "../model.ts";
import { formatValue } from "../text.ts";
import { fieldsOf } from "./fields.ts";

/**
 * An operation on a counter. A read returns the total. An add returns the new total, or null if it does not report one.
 */
export type CounterInput = { readonly kind: "read" } | { readonly kind: "add"; readonly amount: number };

/** Returns the model of an integer counter. */
export function counterModel(initial = 0): Model<number, CounterInput, number | null> {
  return {
    name: "counter",
    initial,
    step: (state, input, output) => {
      const total = input.kind === "add" ? state + input.amount : state;
      const hasNoTotal = output === undefined || (output === null && input.kind === "add");
      return hasNoTotal || output === total ? [total] : [];
    },
    stateKey: (state) => state,
    problem: (input) => {
      const { kind, amount } = fieldsOf(input);
      if (kind === "read") return undefined;
      if (kind !== "add") return `input.kind must be "read" or "add", got the input ${formatValue(input)}`;
      return Number.isSafeInteger(amount) ? undefined : `amount must be an integer, got ${formatValue(amount)}`;
    },
    isReadOnly: ({ kind }) => kind === "read",
    describeOperation: (input, output) => {
      const request = input.kind === "read" ? "read" : `add ${input.amount}`;
      return `${request} → ${output === undefined ? "?" : formatValue(output)}`;
    },
  };
}
