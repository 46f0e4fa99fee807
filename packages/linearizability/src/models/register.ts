import type { Model } from "../model.ts";
import { formatValue } from "../text.ts";
import { fieldsOf } from "./fields.ts";

/**
 * The value of a register: a primitive, compared by value and type. Use null for an empty register. For objects, use
 * JSON strings or `machineModel`.
 */
export type RegisterValue = string | number | boolean | null;

/** An operation on a register. A read returns the value, and a write returns null. */
export type RegisterInput<Value extends RegisterValue> =
  { readonly kind: "read" } | { readonly kind: "write"; readonly value: Value };

/** Returns the model of a read/write register. */
export function registerModel<Value extends RegisterValue>(
  initial: Value,
): Model<Value, RegisterInput<Value>, Value | null> {
  const problem = validateRegisterValue("initial value", initial);
  if (problem !== undefined) throw new TypeError(problem);
  return {
    name: "register",
    initial,
    step: (state, input, output) => {
      if (input.kind === "write") return [input.value];
      return output === undefined || output === state ? [state] : [];
    },
    stateKey: (value) => (typeof value === "string" ? `"${value}` : String(value)),
    problem: validateRegisterOperation,
    isReadOnly: ({ kind }) => kind === "read",
    describeOperation: (input, output) => {
      if (input.kind === "write") return `write ${formatValue(input.value)}${output === undefined ? " → ?" : ""}`;
      return `read → ${output === undefined ? "?" : formatValue(output)}`;
    },
  };
}

/** Returns an error message if `value` is not a register value. `what` names it in the message. */
export function validateRegisterValue(what: string, value: unknown): string | undefined {
  if (value === null || ["string", "number", "boolean"].includes(typeof value)) return undefined;
  return `${what} must be a string, number, boolean or null, got ${formatValue(value)}; encode other data as a JSON string`;
}

/** Returns an error message if a register operation is malformed. */
export function validateRegisterOperation(input: unknown, output: unknown): string | undefined {
  const { kind, value } = fieldsOf(input);
  if (kind === "write") return validateRegisterValue("value", value);
  if (kind === "read") return output === undefined ? undefined : validateRegisterValue("output", output);
  return `input.kind must be "read" or "write", got the input ${formatValue(input)}`;
}
