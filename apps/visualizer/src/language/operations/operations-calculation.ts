import { fail } from "../errors.ts";
import { accountForString, type Machine } from "../machine.ts";
import type { Operation } from "./operations-data.ts";
import { hasField } from "../library/properties.ts";
import { primitiveOf, previewValue } from "../library/text.ts";
import type { Value } from "../types.ts";
import { isContainer, isFunctionValue, isStrictlyEqual, type Primitive } from "../values.ts";
import { errorMessages } from "../error-messages.ts";

function binaryOperation(calculate: (machine: Machine, left: Value, right: Value) => Value): Operation {
  return (machine) => {
    const { stack } = machine.thread;
    const right = stack.pop();
    const left = stack.pop();
    stack.push(calculate(machine, left, right));
  };
}

function unaryOperation(calculate: (machine: Machine, value: Value) => Value): Operation {
  return (machine) => {
    const { stack } = machine.thread;
    stack.push(calculate(machine, stack.pop()));
  };
}

function numberOf(machine: Machine, value: Value): number {
  if (typeof value === "number") return value;
  if (isContainer(value)) return fail(errorMessages.notANumber(previewValue(value)));
  return Number(primitiveOf(machine, value));
}

function arithmeticOperation(calculate: (left: number, right: number) => number): Operation {
  return binaryOperation((machine, left, right) => calculate(numberOf(machine, left), numberOf(machine, right)));
}

function comparisonOperation(compare: (left: Primitive, right: Primitive) => boolean): Operation {
  return binaryOperation((_machine, left, right) => {
    if (isContainer(left)) return fail(errorMessages.notANumber(previewValue(left)));
    if (isContainer(right)) return fail(errorMessages.notANumber(previewValue(right)));
    return compare(left as Primitive, right as Primitive);
  });
}

function add(machine: Machine, left: Value, right: Value): Value {
  if (typeof left === "number" && typeof right === "number") return left + right;
  const first = primitiveOf(machine, left);
  const second = primitiveOf(machine, right);
  if (typeof first !== "string" && typeof second !== "string") return Number(first) + Number(second);
  const sum = String(first) + String(second);
  accountForString(machine, sum.length);
  return sum;
}

/** Operators. Binary operators take their right operand from the top of the stack. */
export const calculationOperations = {
  "+": binaryOperation(add),
  "-": arithmeticOperation((left, right) => left - right),
  "*": arithmeticOperation((left, right) => left * right),
  "/": arithmeticOperation((left, right) => left / right),
  "%": arithmeticOperation((left, right) => left % right),
  "**": arithmeticOperation((left, right) => left ** right),
  "&": arithmeticOperation((left, right) => left & right),
  "|": arithmeticOperation((left, right) => left | right),
  "^": arithmeticOperation((left, right) => left ^ right),
  "<<": arithmeticOperation((left, right) => left << right),
  ">>": arithmeticOperation((left, right) => left >> right),
  ">>>": arithmeticOperation((left, right) => left >>> right),
  // JavaScript compares two strings as strings and everything else as numbers, which matches the language.
  "<": comparisonOperation((left, right) => (left as number) < (right as number)),
  "<=": comparisonOperation((left, right) => (left as number) <= (right as number)),
  ">": comparisonOperation((left, right) => (left as number) > (right as number)),
  ">=": comparisonOperation((left, right) => (left as number) >= (right as number)),
  "===": binaryOperation((_machine, left, right) => isStrictlyEqual(left, right)),
  "!==": binaryOperation((_machine, left, right) => !isStrictlyEqual(left, right)),
  in: binaryOperation((_machine, key, owner) => hasField(owner, key)),
  isNothing: unaryOperation((_machine, value) => value === undefined || value === null),
  not: unaryOperation((_machine, value) => !value),
  negate: unaryOperation((machine, value) => -numberOf(machine, value)),
  toNumber: unaryOperation(numberOf),
  invert: unaryOperation((machine, value) => ~numberOf(machine, value)),
  typeof: unaryOperation((_machine, value) => (isFunctionValue(value) ? "function" : typeof value)),
} satisfies Record<string, Operation>;
