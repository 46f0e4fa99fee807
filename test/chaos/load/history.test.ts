import { describe, expect, it } from "vitest";
import { CounterClient, Revisions } from "./operations.ts";
import { createCounterHistories, type KeyHistories, createKeyHistories } from "./history.ts";
import type { KeyInput, KeyOutput } from "./models.ts";

/** Records a complete operation that overlaps no other. */
function recordApplied(histories: KeyHistories, input: KeyInput, output: KeyOutput): void {
  histories.recordCall("c", "k", input)({ outcome: "applied", output });
}

const put = (value: string): KeyInput => ({ kind: "put", value });
const foundOutput = (value: string | null): KeyOutput => ({ kind: "found", value });
const get: KeyInput = { kind: "get" };
const remove: KeyInput = { kind: "delete", expected: undefined };

describe("linearizability check of a key's history", () => {
  it("accepts a valid sequence of puts, compare-and-sets, deletes and re-creations", () => {
    const histories = createKeyHistories();
    recordApplied(histories, get, foundOutput(null));
    recordApplied(histories, put("a"), { kind: "put", created: true });
    recordApplied(histories, { kind: "compare-and-set", expected: "a", value: "b" }, { kind: "set" });
    recordApplied(histories, { kind: "compare-and-set", expected: "a", value: "c" }, { kind: "mismatch" });
    recordApplied(histories, { kind: "compare-and-set", expected: null, value: "c" }, { kind: "mismatch" });
    recordApplied(histories, get, foundOutput("b"));
    recordApplied(histories, { kind: "delete", expected: "a" }, { kind: "mismatch" });
    recordApplied(histories, { kind: "delete", expected: "b" }, { kind: "deleted", count: 1 });
    recordApplied(histories, remove, { kind: "deleted", count: 0 });
    recordApplied(histories, { kind: "compare-and-set", expected: null, value: "d" }, { kind: "set" });
    recordApplied(histories, put("e"), { kind: "put", created: false });
    expect(histories.check("k")).toBeUndefined();
  });

  const broken: readonly (readonly [what: string, play: (histories: KeyHistories) => void])[] = [
    ["a stale read", (histories) => recordApplied(histories, get, foundOutput("a"))],
    ["a lost write", (histories) => recordApplied(histories, get, foundOutput(null))],
    [
      "a put that reports an existing key as created",
      (histories) => recordApplied(histories, put("c"), { kind: "put", created: true }),
    ],
    [
      "a delete that reports an existing key as absent",
      (histories) => recordApplied(histories, remove, { kind: "deleted", count: 0 }),
    ],
    [
      "a compare-and-set that fails although the value matches",
      (histories) =>
        recordApplied(histories, { kind: "compare-and-set", expected: "b", value: "c" }, { kind: "mismatch" }),
    ],
    [
      "a compare-and-set that succeeds although the value differs",
      (histories) => recordApplied(histories, { kind: "compare-and-set", expected: "a", value: "c" }, { kind: "set" }),
    ],
    [
      "a conditional delete that succeeds although the value differs",
      (histories) => recordApplied(histories, { kind: "delete", expected: "a" }, { kind: "deleted", count: 1 }),
    ],
  ];
  it.each(broken)("reports a violation for %s", (_, play) => {
    const histories = createKeyHistories();
    recordApplied(histories, put("a"), { kind: "put", created: true });
    recordApplied(histories, put("b"), { kind: "put", created: false });
    play(histories);
    expect(histories.check("k")?.verdict.kind).toBe("violation");
  });

  it("allows a write with an unknown outcome to be applied or not, but not to reappear after a later write", () => {
    for (const [reads, expected] of [
      [["a"], undefined],
      [["b"], undefined],
      [["b", "c", "b"], "violation"],
    ] as const) {
      const histories = createKeyHistories();
      recordApplied(histories, put("a"), { kind: "put", created: true });
      histories.recordCall("d", "k", put("b"))({ outcome: "unknown", reason: "DEADLINE" });
      for (const value of reads) {
        if (value === "c") recordApplied(histories, put("c"), { kind: "put", created: false });
        else recordApplied(histories, get, foundOutput(value));
      }
      expect(histories.check("k")?.verdict.kind).toBe(expected);
    }
  });

  it("counts a not-applied operation but leaves it out of the history", () => {
    const histories = createKeyHistories();
    histories.recordCall("c", "k", put("a"))({ outcome: "not-applied", reason: "NO_QUORUM" });
    recordApplied(histories, get, foundOutput(null));
    expect(histories.check("k")).toBeUndefined();
    expect([...histories.outcomes]).toEqual([
      ["put not-applied NO_QUORUM", 1],
      ["get applied", 1],
    ]);
  });

  it("throws while an operation is pending", () => {
    const histories = createKeyHistories();
    histories.recordCall("c", "k", put("a"));
    expect(() => histories.check("k")).toThrow("1 operations on k are pending");
  });
});

describe("the revision and counter consistency checks", () => {
  it("detect a revision shared by two values, and a value with two revisions", () => {
    const revisions = new Revisions();
    revisions.record("k", "a", "r1");
    revisions.record("k", "a", "r1");
    revisions.record("other", "b", "r1");
    expect(revisions.problems).toEqual([]);
    revisions.record("k", "b", "r1");
    revisions.record("k", "a", "r2");
    expect(revisions.problems).toHaveLength(2);
  });

  it("detect a lost increment and an increment that was never sent", async () => {
    const client = new CounterClient("c", createCounterHistories());
    const machine = { execute: () => Promise.resolve({ output: { value: 1 } }) };
    await client.increment({ machine: () => machine } as never, "k");
    const state = { value: 1, doubled: 0, doubledFirst: [] };
    expect(client.findDiscrepancies("k", { ...state, applied: { c: [[1, 1]] } })).toEqual([]);
    expect(client.findDiscrepancies("k", { ...state, applied: {} })).toEqual(["k lost the increments 1 of c"]);
    expect(client.findDiscrepancies("k", { ...state, applied: { c: [[1, 3]] } })).toEqual([
      "k holds 2,3 of c, which were not applied",
    ]);
  });
});
