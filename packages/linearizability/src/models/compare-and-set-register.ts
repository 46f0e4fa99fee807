import type { Model } from "../model.ts";
import { formatValue } from "../text.ts";
import { fieldsOf } from "./fields.ts";
import {
  type RegisterInput,
  registerModel,
  validateRegisterOperation,
  type RegisterValue,
  validateRegisterValue,
} from "./register.ts";

/**
 * An operation on a compare-and-set register. A compare-and-set returns whether the register held the expected value.
 */
export type CompareAndSetInput<Value extends RegisterValue> =
  RegisterInput<Value> | { readonly kind: "compare-and-set"; readonly expected: Value; readonly value: Value };

/** Returns the model of a register that supports read, write and compare-and-set. */
export function compareAndSetRegisterModel<Value extends RegisterValue>(
  initial: Value,
): Model<Value, CompareAndSetInput<Value>, Value | boolean | null> {
  const register = registerModel(initial);
  return {
    ...register,
    name: "compare-and-set register",
    step: (state, input, output) => {
      if (input.kind !== "compare-and-set") return register.step(state, input, output as Value);
      const isSet = state === input.expected;
      if (output !== undefined && output !== isSet) return [];
      return [isSet ? input.value : state];
    },
    problem: (input, output) => {
      const { kind, value, expected } = fieldsOf(input);
      if (kind === "read" || kind === "write") return validateRegisterOperation(input, output);
      if (kind === "compare-and-set")
        return validateRegisterValue("expected value", expected) ?? validateRegisterValue("value", value);
      return `input.kind must be "read", "write" or "compare-and-set", got the input ${formatValue(input)}`;
    },
    isReadOnly: ({ kind }, output) => kind === "read" || (kind === "compare-and-set" && output === false),
    describeOperation: (input, output) => {
      if (input.kind !== "compare-and-set") return register.describeOperation?.(input, output as Value) ?? "";
      const change = `${formatValue(input.expected)} to ${formatValue(input.value)}`;
      return `set ${change} → ${output === undefined ? "?" : formatValue(output)}`;
    },
  };
}
