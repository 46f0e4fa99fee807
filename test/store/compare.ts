import { isDeepStrictEqual } from "node:util";
import type { IndexRecord, Register, StoreHead, StorePage } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import type { State } from "./model.ts";
import { Violation } from "./violation.ts";

/** Compares one result of the store with a state of the model, and returns the first difference. */
export type Comparison = (state: State) => Violation | undefined;

/** Returns the first state that explains a result. Throws the difference from the first state if none does. */
export function requireMatch(states: readonly State[], compare: Comparison): State {
  let first: Violation | undefined;
  for (const state of states) {
    const difference = compare(state);
    if (difference === undefined) return state;
    first ??= difference;
  }
  throw first ?? new RangeError("states must not be empty");
}

/** The arguments of `list`. */
export type PageRequest = readonly [after: string | undefined, entriesMax: number, bytesMax: number, end?: string];
/** The arguments of `lastKeys` and `listIndex`. */
export type RangeRequest = readonly [from: string, end: string | undefined, entriesMax: number];

type Value = Register | string | undefined;

const quote = (value: unknown): string => JSON.stringify(value);

/** Every value names the batch that wrote it. */
function batchOf(value: Register | string): number {
  return typeof value === "string" ? Number.parseInt(value, 10) : value.promised.counter;
}

function describeDifference(key: string, found: Value, expected: Value): string {
  const describe = (value: Value): string => (value === undefined ? "nothing" : `the value of batch ${batchOf(value)}`);
  return `${quote(key)} has ${describe(found)}, expected ${describe(expected)}`;
}

function keysBetween(records: ReadonlyMap<string, unknown>, from: string, end: string | undefined): string[] {
  const isInRange = (key: string) => compareKeys(key, from) >= 0 && (end === undefined || compareKeys(key, end) < 0);
  return [...records.keys()].filter(isInRange).toSorted(compareKeys);
}

export function compareGet(kind: "registers" | "index", keys: readonly string[], found: readonly Value[]): Comparison {
  return (state) => {
    if (found.length !== keys.length)
      return new Violation("wrong get", `${found.length} results for ${keys.length} keys`);
    for (const [at, key] of keys.entries()) {
      const [value, expected] = [found[at], state[kind].get(key)];
      if (isDeepStrictEqual(value, expected)) continue;
      // An earlier version of the key may be a deletion.
      const isStale = value === undefined || expected === undefined || batchOf(value) < batchOf(expected);
      return new Violation(isStale ? "stale get" : "wrong get", `${kind}: ${describeDifference(key, value, expected)}`);
    }
    return undefined;
  };
}

/** Checks that the entries of a listing have the first of the expected keys, and their values. */
function compareEntries(
  call: string,
  entries: readonly (readonly [string, Value])[],
  keys: readonly string[],
  records: ReadonlyMap<string, Value>,
): Violation | undefined {
  for (const [at, [key, value]] of entries.entries()) {
    if (!records.has(key))
      return new Violation("deleted key listed", `${call}: ${describeDifference(key, value, undefined)}`);
    if (key !== keys[at])
      return new Violation("wrong page", `${call}: entry ${at} is ${quote(key)}, expected ${quote(keys[at])}`);
    if (!isDeepStrictEqual(value, records.get(key))) {
      return new Violation("wrong page", `${call}: ${describeDifference(key, value, records.get(key))}`);
    }
  }
  return undefined;
}

function compareCount(call: string, found: number, min: number, max: number): Violation | undefined {
  if (found >= min && found <= max) return undefined;
  return new Violation("wrong page", `${call}: ${found} entries, expected ${min} to ${max}`);
}

export function comparePage(request: PageRequest, { entries, last }: StorePage): Comparison {
  const [after, entriesMax, bytesMax, end] = request;
  const call = `list ${quote(request)}`;
  return ({ registers }) => {
    const from = after === undefined ? "" : `${after}\0`;
    // `end` is a hint, so a page may continue beyond it.
    const keys = keysBetween(registers, from, undefined);
    const min = last ? keysBetween(registers, from, end).length : 1;
    const max = Math.min(entriesMax, last ? keys.length : keys.length - 1);
    // The limit is approximate, so the last entry may exceed it.
    const bytes = entries.slice(0, -1).reduce((sum, [, { value }]) => sum + (value?.length ?? 0), 0);
    if (bytes > bytesMax) return new Violation("wrong page", `${call}: it has more than ${bytes} bytes`);
    return compareEntries(call, entries, keys, registers) ?? compareCount(call, entries.length, min, max);
  };
}

export function compareIndexPage(request: RangeRequest, entries: readonly IndexRecord[]): Comparison {
  const [from, end, entriesMax] = request;
  const call = `listIndex ${quote(request)}`;
  return ({ index }) => {
    const keys = keysBetween(index, from, end).slice(0, entriesMax);
    return compareEntries(call, entries, keys, index) ?? compareCount(call, entries.length, keys.length, keys.length);
  };
}

export function compareLastKeys(request: RangeRequest, found: readonly string[]): Comparison {
  const [from, end, entriesMax] = request;
  return ({ registers }) => {
    const keys = keysBetween(registers, from, end).toReversed().slice(0, entriesMax);
    if (isDeepStrictEqual(found, keys)) return undefined;
    const kind = found.every((key) => registers.has(key)) ? "wrong page" : "deleted key listed";
    return new Violation(kind, `lastKeys ${quote(request)}: got ${quote(found)}, expected ${quote(keys)}`);
  };
}

export function compareHead({ sequence, counter, registers, meta }: StoreHead): Comparison {
  return (state) => {
    const found = { sequence, counter, registers };
    const expected = { sequence: state.sequence, counter: state.counter, registers: state.registers.size };
    if (!isDeepStrictEqual(found, expected))
      return new Violation("wrong head", `got ${quote(found)}, expected ${quote(expected)}`);
    const names = [...meta.keys(), ...state.meta.keys()];
    const wrong = names.find((name) => !isDeepStrictEqual(meta.get(name), state.meta.get(name)));
    return wrong === undefined ? undefined : new Violation("wrong head", `the meta record ${quote(wrong)} differs`);
  };
}
