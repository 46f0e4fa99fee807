import type { MachineInput, MachineOutput } from "./models/machine.ts";
import type { CounterInput } from "./models/counter.ts";
import type { Operation } from "./operation.ts";
import type { RandomSource } from "./history-generator.test-support.ts";
import type { SetOutput, SetInput } from "./reference-objects.test-support.ts";

type SetOperation = Operation<SetInput, SetOutput>;
type CountOperation = Operation<CounterInput, number | null>;
type ListOperation = Operation<MachineInput, MachineOutput>;

// Each function injects a violation that is evident without a checker, regardless of the rest of the history. No other
// operation writes values of 1000 or more.

const applied = { client: "planted", key: "k0", outcome: "applied" } as const;
const read = { kind: "read" } as const;

/** Adds a read that returns a value that was never written. */
export function injectUnwrittenRead(history: readonly SetOperation[], random: RandomSource): readonly SetOperation[] {
  const at = randomTime(history, random);
  return [...history, { ...applied, input: read, output: 1000, call: at, return: at + random.below(20) }];
}

/** Adds, strictly in sequence, two writes and a read that returns the first value. */
export function injectStaleRead(history: readonly SetOperation[], random: RandomSource): readonly SetOperation[] {
  const at = randomTime(history, random);
  return [
    ...history,
    { ...applied, input: { kind: "write", value: 1000 }, output: null, call: at, return: at + 5 },
    { ...applied, input: { kind: "write", value: 1001 }, output: null, call: at + 6, return: at + 12 },
    { ...applied, input: read, output: 1000, call: at + 13, return: at + 13 + random.below(20) },
  ];
}

/** Adds a read that returns a value whose only write starts after the read returned. */
export function injectFutureRead(history: readonly SetOperation[], random: RandomSource): readonly SetOperation[] {
  const at = randomTime(history, random);
  return [
    ...history,
    { ...applied, input: read, output: 1000, call: at, return: at + 5 },
    { ...applied, input: { kind: "write", value: 1000 }, output: null, call: at + 6, return: at + 12 },
  ];
}

/** Adds two successful compare-and-sets that replace the same value, which was written only once. */
export function injectDoubleCompareAndSet(
  history: readonly SetOperation[],
  random: RandomSource,
): readonly SetOperation[] {
  const at = randomTime(history, random);
  const set = (value: number): SetInput => ({ kind: "compare-and-set", expected: 1000, value });
  return [
    ...history,
    { ...applied, input: { kind: "write", value: 1000 }, output: null, call: at, return: at + 5 },
    { ...applied, input: set(1001), output: true, call: at + 3, return: at + 9 },
    { ...applied, input: set(1002), output: true, call: at + 3, return: at + 9 + random.below(20) },
  ];
}

/** Adds two increments that return the same total. */
export function injectDuplicateTotal(
  history: readonly CountOperation[],
  random: RandomSource,
): readonly CountOperation[] {
  const at = randomTime(history, random);
  const add = { ...applied, input: { kind: "add", amount: 1 }, output: 7 } as const;
  return [...history, { ...add, call: at, return: at + 9 }, { ...add, call: at + 3, return: at + 5 + random.below(9) }];
}

/** Adds a final read that returns less than the sum of all acknowledged adds. */
export function injectLostUpdate(history: readonly CountOperation[], random: RandomSource): readonly CountOperation[] {
  const end = 1 + Math.max(0, ...history.map((operation) => operation.return ?? 0));
  const silent: CountOperation = {
    ...applied,
    input: { kind: "add", amount: 3 },
    output: null,
    call: end,
    return: end + 1,
  };
  const sum = [...history, silent]
    .filter(({ key, outcome }) => key === "k0" && outcome === "applied")
    .reduce((total, { input }) => total + (input.kind === "add" ? input.amount : 0), 0);
  return [
    ...history,
    silent,
    { ...applied, input: read, output: sum - 1 - random.below(3), call: end + 2, return: end + 3 },
  ];
}

/** Adds a read in which an item that was appended once appears twice. */
export function injectDuplicateAppend(
  history: readonly ListOperation[],
  random: RandomSource,
): readonly ListOperation[] {
  const at = randomTime(history, random);
  const output = { kind: "applied", output: [1000, 1000] } as const;
  return [
    ...history,
    {
      ...applied,
      input: { transition: "append", input: 1000 },
      output: { kind: "applied", output: 1 },
      call: at,
      return: at + 5,
    },
    { ...applied, input: { transition: "read" }, output, call: at + 6, return: at + 6 + random.below(20) },
  ];
}

function randomTime(history: readonly Operation[], random: RandomSource): number {
  return random.below(1 + Math.max(0, ...history.map((operation) => operation.return ?? 0)));
}
