import { describe, expect, it } from "vitest";
import { isLinearizable } from "./brute-force.test-support.ts";
import { checkHistory } from "./check.ts";
import type { Model } from "./model.ts";
import { compareAndSetRegisterModel } from "./models/compare-and-set-register.ts";
import { type CounterInput, counterModel } from "./models/counter.ts";
import { type RegisterInput, registerModel } from "./models/register.ts";
import type { Operation } from "./operation.ts";
import { enumerateArrangements, enumerateHistories, type Label } from "./small-histories.test-support.ts";

const read = { kind: "read" } as const;
const write = (value: number): RegisterInput<number> => ({ kind: "write", value });
const statesMax = 1_000_000;

const registerLabels: readonly Label<RegisterInput<number>, number | null>[] = [
  { input: write(1), output: null },
  { input: write(2), output: null },
  { input: read, output: 1 },
  { input: read, output: 2 },
  { input: write(1) },
  { input: write(2) },
];

interface Tally {
  readonly histories: number;
  readonly violations: number;
}

/** Compares the checker with brute force on every history of `count` operations. `skip` omits symmetric histories. */
function compareWithBruteForce<State, Input, Output>(
  model: Model<State, Input, Output>,
  labels: readonly Label<Input, Output>[],
  count: number,
  unknown: number,
  skip: (history: readonly Operation<Input, Output>[]) => boolean = () => false,
): Tally {
  let compared = 0;
  let violations = 0;
  for (const spans of enumerateArrangements(count, unknown)) {
    for (const history of enumerateHistories(spans, labels)) {
      if (skip(history)) continue;
      compared++;
      const expected = isLinearizable(model, history) ? "linearizable" : "violation";
      const { kind } = checkHistory(model, history, { statesMax });
      if (kind !== expected) throw new Error(`${kind}, but it is a ${expected}: ${JSON.stringify(history)}`);
      if (kind === "violation") violations++;
    }
  }
  return { histories: compared, violations };
}

/**
 * Used to skip symmetric histories: if no read returns the initial 0, swapping the values 1 and 2 gives an equivalent
 * history.
 */
function isSymmetricDuplicate(history: readonly Operation<RegisterInput<number>, number | null>[]): boolean {
  const [first] = history;
  return first?.input.kind === "write" ? first.input.value === 2 : first?.output === 2;
}

describe("checkHistory on all small histories", () => {
  it("enumerates exactly one arrangement of operations per interval order", () => {
    const counts = [1, 2, 3, 4, 5, 6].map((count) => [...enumerateArrangements(count, 0)].length);
    expect(counts).toEqual([1, 2, 5, 15, 53, 217]);
  });

  it("agrees with brute force for a register, up to 6 operations", () => {
    const tallies = [1, 2, 3, 4, 5, 6].flatMap((count) =>
      [0, 1, 2]
        .filter((unknown) => unknown <= count)
        .map((unknown) =>
          compareWithBruteForce(registerModel<number>(0), registerLabels, count, unknown, isSymmetricDuplicate),
        ),
    );
    const total = tallies.reduce((sum, tally) => sum + tally.histories, 0);
    const violations = tallies.reduce((sum, tally) => sum + tally.violations, 0);
    console.log(`${total} histories of a register compared, ${violations} of them violations`);
    expect(total).toBeGreaterThan(500_000);
  });

  it("agrees with brute force for a compare-and-set register, up to 4 operations", () => {
    const set = (expected: number, value: number) => ({ kind: "compare-and-set", expected, value }) as const;
    const labels = [
      { input: write(1), output: null },
      { input: read, output: 0 },
      { input: read, output: 1 },
      { input: read, output: 2 },
      { input: set(0, 1), output: true },
      { input: set(0, 1), output: false },
      { input: set(1, 2), output: true },
      { input: set(1, 2), output: false },
      { input: set(0, 1) },
      { input: set(1, 2) },
      { input: read },
    ];
    const model = compareAndSetRegisterModel<number>(0);
    for (let count = 1; count <= 4; count++) {
      for (let unknown = 0; unknown <= Math.min(count, 2); unknown++)
        compareWithBruteForce(model, labels, count, unknown);
    }
  });

  it("agrees with brute force for a counter, up to 5 operations including 3 identical unknown adds", () => {
    const add: CounterInput = { kind: "add", amount: 1 };
    const labels: Label<CounterInput, number | null>[] = [
      { input: add, output: 1 },
      { input: add, output: 2 },
      { input: add, output: null },
      { input: read, output: 1 },
      { input: read, output: 2 },
      { input: add },
    ];
    for (let count = 1; count <= 5; count++) {
      for (let unknown = 0; unknown <= Math.min(count, 3); unknown++)
        compareWithBruteForce(counterModel(), labels, count, unknown);
    }
  });

  it("agrees with brute force for a nondeterministic model, up to 4 operations", () => {
    // Models a coin: "throw" leads to either side, and "look" returns the side that is up.
    const coin: Model<number, "throw" | "look", number> = {
      name: "coin",
      initial: 0,
      step: (state, input, output) =>
        (input === "throw" ? [1, 2] : [state]).filter(
          (side) => output === undefined || output === side || output === 9,
        ),
      stateKey: (state) => state,
    };
    const labels: Label<"throw" | "look", number>[] = [
      { input: "throw", output: 1 },
      { input: "throw", output: 9 },
      { input: "look", output: 1 },
      { input: "look", output: 2 },
      { input: "throw" },
    ];
    for (let count = 1; count <= 4; count++) {
      for (let unknown = 0; unknown <= Math.min(count, 2); unknown++)
        compareWithBruteForce(coin, labels, count, unknown);
    }
  });
});

describe("counterexample shrinking", () => {
  const withUnknownOutcome = (operation: Operation<RegisterInput<number>, number | null>): typeof operation => {
    const { client, input, call } = operation;
    return { client, input, call, outcome: "unknown" };
  };

  it("returns a minimal counterexample that fails regardless of the other operations, for all histories of 5 operations", () => {
    const model = registerModel<number>(0);
    let violations = 0;
    for (const unknown of [0, 1]) {
      for (const spans of enumerateArrangements(5, unknown)) {
        for (const history of enumerateHistories(spans, registerLabels)) {
          if (isSymmetricDuplicate(history)) continue;
          const verdict = checkHistory(model, history, { statesMax });
          if (verdict.kind !== "violation") continue;
          violations++;
          const { part, stuck, history: prefix, isMinimal } = verdict;
          const relaxAllExcept = (kept: typeof part) =>
            prefix.map((operation) => (kept.includes(operation) ? operation : withUnknownOutcome(operation)));
          expect(isMinimal && part.includes(stuck)).toBe(true);
          expect(isLinearizable(model, part)).toBe(false);
          expect(isLinearizable(model, relaxAllExcept(part))).toBe(false);
          for (const operation of part) {
            // Operations that were still in progress when the non-linearizable operation returned need not be
            // linearized yet.
            const freed = relaxAllExcept(part.filter((other) => other !== operation));
            const until = freed.filter(
              ({ outcome, return: end }) => outcome === "unknown" || (end ?? 0) <= endOf(stuck),
            );
            const open = freed.filter((other) => !until.includes(other));
            expect(isLinearizable(model, [...until, ...open.map(withUnknownOutcome)])).toBe(true);
          }
        }
      }
    }
    console.log(`the parts of ${violations} violations examined`);
    expect(violations).toBeGreaterThan(20_000);
  });

  it("reports the shortest failing prefix, which is linearizable without its last operation", () => {
    const model = registerModel<number>(0);
    for (const spans of enumerateArrangements(4, 0)) {
      for (const history of enumerateHistories(spans, registerLabels)) {
        const verdict = checkHistory(model, history, { statesMax });
        if (verdict.kind !== "violation") continue;
        const before = history
          .filter(({ call }) => call <= endOf(verdict.stuck))
          .filter((operation) => operation !== verdict.stuck)
          .map((operation) => (endOf(operation) >= endOf(verdict.stuck) ? withUnknownOutcome(operation) : operation));
        expect(isLinearizable(model, before)).toBe(true);
        const placed = verdict.order.map(({ operation }) => operation);
        const returned = before.filter(
          ({ outcome, return: end }) => outcome === "applied" && (end ?? 0) < endOf(verdict.stuck),
        );
        expect(returned.every((operation) => placed.includes(operation))).toBe(true);
      }
    }
  });
});

function endOf(operation: Operation): number {
  return operation.return ?? Number.POSITIVE_INFINITY;
}
