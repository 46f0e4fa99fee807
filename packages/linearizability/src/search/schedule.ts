import type { Model } from "../model.ts";
import type { Operation } from "../operation.ts";
import { isDeepEqual } from "./same-data.ts";

/** An operation as the search sees it. */
export interface Entry<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly input: Input;
  /** The operation's output. Undefined matches any output. */
  readonly output: Output | undefined;
  readonly call: number;
  /** The return time, or Infinity if the operation may take effect at any time after its call, or never. */
  readonly return: number;
}

/**
 * The operations on one object, prepared for the search. Required operations (those that returned) are numbered in
 * return order, and optional ones in call order. The search makes one decision per required operation: decision `d`
 * linearizes operation `d` no later than its return.
 */
export interface Schedule<Input, Output> {
  readonly required: readonly Entry<Input, Output>[];
  readonly optional: readonly Entry<Input, Output>[];
  /** For each required operation, whether it is read-only. */
  readonly readOnly: readonly boolean[];
  /** The numbers of the required operations, sorted by call time. */
  readonly callOrder: readonly number[];
  /**
   * For each completed operation, the number of operations with an unknown outcome that were called before it returned.
   */
  readonly optionalCount: readonly number[];
  /**
   * For each operation with an unknown outcome, the index of the previous one with the same input and output, or -1.
   */
  readonly previousDuplicate: readonly number[];
}

/** Converts an applied or unknown operation to a search entry. */
export function toSearchEntry<Input, Output>(operation: Operation<Input, Output>): Entry<Input, Output> {
  const { input, output, call } = operation;
  const returned = operation.outcome === "applied" ? operation.return : undefined;
  return { operation, input, output, call, return: returned ?? Number.POSITIVE_INFINITY };
}

/** Orders the operations on one object. Optional read-only operations cannot affect others and are omitted. */
export function buildSchedule<State, Input, Output>(
  model: Model<State, Input, Output>,
  entries: readonly Entry<Input, Output>[],
): Schedule<Input, Output> {
  const isReadOnly = ({ input, output }: Entry<Input, Output>): boolean => model.isReadOnly?.(input, output) ?? false;
  const isRequired = (entry: Entry<Input, Output>): boolean => entry.return !== Number.POSITIVE_INFINITY;
  const required = entries.filter(isRequired).toSorted((a, b) => a.return - b.return);
  const optional = entries.filter((entry) => !isRequired(entry) && !isReadOnly(entry)).toSorted(compareCallTimes);
  const calls = required.map(({ call }) => call);
  return {
    required,
    optional,
    readOnly: required.map(isReadOnly),
    callOrder: [...calls.keys()].toSorted((a, b) => (calls[a] ?? 0) - (calls[b] ?? 0)),
    optionalCount: countOptionalCalls(required, optional),
    previousDuplicate: findPreviousDuplicates(optional),
  };
}

/** Compares two operations by call time. */
export function compareCallTimes(a: { readonly call: number }, b: { readonly call: number }): number {
  return a.call - b.call;
}

function countOptionalCalls<Input, Output>(
  required: readonly Entry<Input, Output>[],
  optional: readonly Entry<Input, Output>[],
): number[] {
  let called = 0;
  return required.map(({ return: returned }) => {
    for (let next = optional[called]; next !== undefined && next.call <= returned; next = optional[called]) called++;
    return called;
  });
}

function findPreviousDuplicates<Input, Output>(optional: readonly Entry<Input, Output>[]): number[] {
  const buckets = new Map<string, number[]>();
  return optional.map(({ input, output }, number) => {
    const bucket = bucketOf(input);
    if (bucket === undefined) return -1;
    const others = buckets.getOrInsert(bucket, []);
    const at = others.findIndex((other) => {
      const entry = optional[other];
      return entry !== undefined && isDeepEqual(entry.input, input) && isDeepEqual(entry.output, output);
    });
    const twin = others[at];
    if (twin === undefined) others.push(number);
    else others[at] = number;
    return twin ?? -1;
  });
}

/** Returns a coarse hash key for an input. Inputs with the same key are still compared in full. */
function bucketOf(input: unknown): string | undefined {
  try {
    return JSON.stringify(input);
  } catch {
    return undefined;
  }
}
