import { describe, expect, it } from "vitest";
import type { Phase } from "./statistics.ts";
import {
  type Check,
  checkAgreement,
  checkIncrements,
  checkLaunches,
  checkLoad,
  checkMembers,
  checkReplacement,
} from "./checks.ts";
import type { SentIncrements } from "./load.ts";
import type { CounterState } from "./machines/counter.ts";

const ALL_APPLIED = "every acknowledged increment was applied";
const ONCE = "no increment was applied twice";
const NONE_UNEXPECTED = "no rejected or unsent increment was applied";
const SUMS = "every counter equals the number of its increments";

const sentIncrements = (book: Partial<SentIncrements> = {}): SentIncrements[] => [
  { client: "a", counter: "c", acknowledged: [1, 2, 4], unknown: [3, 5], refused: [6], ...book },
];
const counterStates = (changes: Partial<CounterState> = {}): Record<string, CounterState> => ({
  c: { value: 4, applied: { a: [[1, 4]] }, doubled: 0, doubledFirst: [], ...changes },
});
const failedClaims = (checks: readonly Check[]): string[] =>
  checks.filter(({ passed }) => !passed).map(({ claim }) => claim);

describe("checkIncrements", () => {
  it("passes whether or not increments with an unknown outcome were applied", () => {
    expect(failedClaims(checkIncrements(sentIncrements(), counterStates()))).toEqual([]);
    expect(
      failedClaims(checkIncrements(sentIncrements(), counterStates({ value: 5, applied: { a: [[1, 5]] } }))),
    ).toEqual([]);
  });

  it("fails and names the increment if an acknowledged increment is lost", () => {
    const checks = checkIncrements(sentIncrements(), counterStates({ value: 3, applied: { a: [[1, 3]] } }));
    expect(failedClaims(checks)).toEqual([ALL_APPLIED]);
    expect(checks.find(({ claim }) => claim === ALL_APPLIED)?.detail).toBe("1: c a/4");
  });

  it("fails if an entire counter is lost", () => {
    expect(failedClaims(checkIncrements(sentIncrements(), {}))).toEqual([ALL_APPLIED]);
  });

  it("fails if any increment was applied twice", () => {
    for (const doubledFirst of [["a/2"], ["a/3"]]) {
      const checks = checkIncrements(sentIncrements(), counterStates({ value: 5, doubled: 1, doubledFirst }));
      expect(failedClaims(checks)).toEqual([ONCE]);
      expect(checks.find(({ claim }) => claim === ONCE)?.detail).toBe(`1: c ${doubledFirst[0]}`);
    }
  });

  it("fails if a rejected or unsent increment was applied", () => {
    const refused = counterStates({
      value: 5,
      applied: {
        a: [
          [1, 4],
          [6, 6],
        ],
      },
    });
    expect(failedClaims(checkIncrements(sentIncrements(), refused))).toEqual([NONE_UNEXPECTED]);
    const stranger = counterStates({ value: 5, applied: { a: [[1, 4]], b: [[1, 1]] } });
    expect(failedClaims(checkIncrements(sentIncrements(), stranger))).toEqual([NONE_UNEXPECTED]);
  });

  it("fails if a counter's value differs from the number of its increments", () => {
    expect(failedClaims(checkIncrements(sentIncrements(), counterStates({ value: 3 })))).toEqual([SUMS]);
  });
});

describe("checkLaunches", () => {
  const reported = { Lee: ["l1"], Ross: ["l1"] };
  const createLaunches = (launchedBy: readonly string[] | null) => [{ id: "l1", state: { signed: [], launchedBy } }];

  it("passes if two different clients signed off a missile launch", () => {
    expect(failedClaims(checkLaunches(createLaunches(["Ross", "Lee"]), reported))).toEqual([]);
  });

  it.each([[["Lee"]], [["Lee", "Lee"]], [["Lee", "Ross", "Lee"]], [["Lee", "Kong"]], [[]]])(
    "fails if a launch was signed by %j",
    (by) => {
      expect(failedClaims(checkLaunches(createLaunches(by), reported))).toEqual([
        "every launch had sign-offs from two different clients",
      ]);
    },
  );

  it("fails if a missile launch that was reported to a client is undone or missing", () => {
    const claim = "every launch reported to a client happened";
    expect(failedClaims(checkLaunches(createLaunches(null), reported))).toContain(claim);
    expect(
      failedClaims(checkLaunches([{ id: "l2", state: { signed: [], launchedBy: ["Lee", "Ross"] } }], reported)),
    ).toEqual([claim]);
  });

  it("fails if no launch happened", () => {
    expect(failedClaims(checkLaunches([], { Lee: [], Ross: [] }))).toHaveLength(1);
  });
});

describe("final cluster checks", () => {
  it("fail if the nodes return different counters, or only one node was read", () => {
    expect(checkAgreement({ n1: counterStates(), n2: counterStates() }).passed).toBe(true);
    expect(checkAgreement({ n1: counterStates(), n2: counterStates({ value: 3 }) })).toMatchObject({
      passed: false,
      detail: "1: n2",
    });
    expect(checkAgreement({ n1: counterStates() }).passed).toBe(false);
  });

  it("fail if the membership is not as expected, or a change is in progress", () => {
    expect(checkMembers(["n1", "n2"], ["n2", "n1"], false).passed).toBe(true);
    expect(checkMembers(["n1", "n2"], ["n1", "n3"], false).passed).toBe(false);
    expect(checkMembers(["n1", "n2"], ["n1"], false).passed).toBe(false);
    expect(checkMembers(["n1"], ["n1"], true).passed).toBe(false);
  });
});

describe("checkLoad", () => {
  const createPhase = (changes: Partial<Phase>): Phase => ({
    name: "p",
    startedAtMs: 0,
    endedAtMs: 1,
    operations: 1,
    operationsByClient: { Lee: 1 },
    notApplied: 0,
    unknown: 0,
    longestPauseMs: 10,
    longestPauseClient: "Lee",
    ...changes,
  });

  it("fails if a client made no progress in a phase or paused too long, and names the client and the phase", () => {
    expect(failedClaims(checkLoad([createPhase({})], ["Lee"], 1_000))).toEqual([]);
    expect(checkLoad([createPhase({})], ["Lee", "Ross"], 1_000)[0]).toMatchObject({
      passed: false,
      detail: '1: Ross in "p"',
    });
    expect(checkLoad([createPhase({ longestPauseMs: 1_001 })], ["Lee"], 1_000)[1]).toMatchObject({ passed: false });
  });
});

it("checkReplacement passes only if autopilot completed the expected member replacement and no other", () => {
  const action = { cause: "dead", remove: "n3", add: "n7" } as const;
  const done = { action, outcome: "done", coordinator: "n4", startedMs: 0 } as const;
  const failed = { ...done, outcome: "failed" } as const;
  const other = { ...done, action: { ...action, remove: "n4" } };
  const histories = [[done], [failed, done], [], [failed], [other], [done, other]];
  const verdicts = histories.map((history) => checkReplacement(history, "n3", "n7").passed);
  expect(verdicts).toEqual([true, true, false, false, false, false]);
});
