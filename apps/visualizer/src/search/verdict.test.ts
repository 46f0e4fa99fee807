import { describe, expect, it } from "vitest";
import { type Value, getFunction } from "../language/index.ts";
import { RunBuilder, compilePreset } from "../run/runs.test-support.ts";
import type { Operation, CompiledScenario } from "../world/index.ts";
import { type Verdict, checkLinearizability } from "./verdict.ts";

const compiled = compilePreset("launch");
const generals = [{ name: "Lee" }, { name: "Ross" }, { name: "Grant" }];

interface Call {
  readonly by: number;
  readonly at: readonly [called: number, returned?: number];
  readonly told?: Value;
  readonly message?: string;
  readonly key?: string;
  readonly action?: string;
}

function checkCalls(calls: readonly Call[], on: CompiledScenario = compiled): Verdict {
  const operations = calls.map(({ by, at, told, message, key = "launch", action = "sign" }): Operation => {
    const [called, returned] = at;
    const actionValue = getFunction(on.program, action);
    return {
      general: by,
      key,
      action,
      actionValue,
      message: message ?? generals[by]?.name ?? "",
      called,
      returned,
      result: told,
    };
  });
  return checkLinearizability(on, { generals, operations });
}

function stateSignedBy(...names: string[]): Value {
  return { signed: names, launched: names.length >= 2 };
}

describe("linearizability verdict", () => {
  it("is too-few until an operation returns a definite result", () => {
    expect(checkCalls([])).toEqual({ kind: "too-few" });
    expect(checkCalls([{ by: 0, at: [1] }])).toEqual({ kind: "too-few" });
    expect(checkCalls([{ by: 0, at: [1, 2], told: "unknown" }])).toEqual({ kind: "too-few" });
  });

  it("finds the order that explains the returned results", () => {
    const lee: Call = { by: 0, at: [1, 9], told: stateSignedBy("Ross", "Lee") };
    expect(checkCalls([lee, { by: 1, at: [2, 5], told: stateSignedBy("Ross") }])).toEqual({
      kind: "linearizable",
      order: [1, 0],
    });
  });

  it("merges operations on several keys into one order", () => {
    const verdict = checkCalls([
      { by: 0, at: [1, 2], told: stateSignedBy("Lee"), key: "b" },
      { by: 1, at: [3, 10], told: stateSignedBy("Grant", "Ross"), key: "a" },
      { by: 2, at: [4, 6], told: stateSignedBy("Grant"), key: "a" },
      { by: 2, at: [7, 8], told: stateSignedBy("Lee", "Grant"), key: "b" },
    ]);
    expect(verdict).toEqual({ kind: "linearizable", order: [0, 2, 1, 3] });
  });

  it("names the two conflicting operations and the acknowledged write that was lost", () => {
    const verdict = checkCalls([
      { by: 0, at: [1, 4], told: stateSignedBy("Lee") },
      { by: 1, at: [2, 6], told: stateSignedBy("Ross") },
    ]);
    expect(verdict).toEqual({
      kind: "violation",
      pair: [1, 0],
      part: [0, 1],
      words:
        'Ross received { signed: ["Ross"], launched: false } after Lee had received ' +
        '{ signed: ["Lee"], launched: false }: Lee\'s acknowledged sign is lost.',
    });
  });

  it("describes a conflict in the order in which the two operations returned", () => {
    const orders = [[0, 1] as const, [1, 0] as const];
    for (const [first, last] of orders) {
      const names = [generals[first]?.name ?? "", generals[last]?.name ?? ""] as const;
      const verdict = checkCalls([
        { by: first, at: [1, 3], told: stateSignedBy(names[1], names[0]) },
        { by: last, at: [2, 4], told: stateSignedBy(names[0], names[1]) },
      ]);
      expect(verdict).toMatchObject({ kind: "violation", pair: [1, 0] });
      expect("words" in verdict && verdict.words).toMatch(new RegExp(`^${names[1]} received .* after ${names[0]} had`));
    }
  });

  it("reports only the conflicting pair, not the operations that are consistent with both of them", () => {
    const verdict = checkCalls([
      { by: 2, at: [1, 2], told: stateSignedBy("Grant") },
      { by: 0, at: [3, 4], told: stateSignedBy("Grant", "Lee") },
      { by: 1, at: [5, 6], told: stateSignedBy("Grant", "Ross") },
      { by: 0, at: [7] },
    ]);
    expect(verdict).toMatchObject({ kind: "violation", pair: [2, 1] });
  });

  it("lets an operation with an unknown outcome take effect any time after its call, or never", () => {
    const ross: Call = { by: 1, at: [5, 6], told: stateSignedBy("Lee", "Ross") };
    const alone: Call = { by: 1, at: [5, 6], told: stateSignedBy("Ross") };
    for (const lee of [
      { by: 0, at: [1] },
      { by: 0, at: [1, 2], told: "unknown" },
    ] as const) {
      expect(checkCalls([lee, ross])).toEqual({ kind: "linearizable", order: [0, 1] });
      expect(checkCalls([lee, alone])).toEqual({ kind: "linearizable", order: [1] });
      const late = { by: 0, at: [8, 9], told: stateSignedBy("Ross", "Lee") } as const;
      expect(checkCalls([lee, alone, late])).toEqual({ kind: "linearizable", order: [1, 2] });
    }
    expect(
      checkCalls([
        { ...ross, at: [1, 2] },
        { by: 0, at: [3] },
      ]),
    ).toMatchObject({ kind: "violation", pair: [0, 0] });
  });

  it("reports a single result that no order can explain", () => {
    expect(checkCalls([{ by: 0, at: [1, 2], told: stateSignedBy("Ross") }])).toMatchObject({
      kind: "violation",
      pair: [0, 0],
      part: [0],
      words: 'Lee received { signed: ["Ross"], launched: false }, which no order of the operations explains.',
    });
  });

  it("is undecided if a transition function throws or never ends, unless the history is linearizable without that call", () => {
    const { texts } = compiled.scenario;
    const machine = `${texts.machine}
      function bad(state, name) { return state.signed.foo.bar; }
      function endless(state, name) { while (true) { state = state; } }`;
    const on = compilePreset("launch", { texts: { ...texts, machine } });
    const lee: Call = { by: 0, at: [1, 2], told: stateSignedBy("Lee") };
    expect(checkCalls([{ ...lee, action: "bad" }], on)).toMatchObject({
      kind: "undecided",
      words: expect.stringContaining("No verdict: bad failed when the checker replayed it: "),
    });
    expect(checkCalls([{ ...lee, action: "endless" }], on)).toMatchObject({ kind: "undecided" });
    expect(checkCalls([lee, { by: 1, at: [3], action: "bad" }], on)).toEqual({ kind: "linearizable", order: [0] });
  });

  it("is linearizable for a simulated run of the correct engine", () => {
    const player = new RunBuilder(compiled)
      .start(0)
      .deliverRoundTrip("Lee", ["A0", "A1"])
      .deliverRoundTrip("Lee", ["A0", "A1"]);
    expect(checkLinearizability(compiled, player.world)).toEqual({ kind: "linearizable", order: [0] });
    player.start(1).deliverRoundTrip("Ross", ["A1", "A2"]);
    expect(checkLinearizability(compiled, player.world)).toEqual({ kind: "linearizable", order: [0] });
  });

  it("is undecided if a transition function returns something other than plain data", () => {
    const { texts } = compiled.scenario;
    const machine = `${texts.machine}
      function bad() { return () => 1; }
      function ring() { const made = []; made.push(made); return made; }`;
    const on = compilePreset("launch", { texts: { ...texts, machine } });
    for (const action of ["bad", "ring"]) {
      const calls: readonly Call[] = [
        { by: 0, at: [1], action },
        { by: 1, at: [2, 3], told: stateSignedBy("Grant") },
      ];
      expect(checkCalls(calls, on)).toEqual({ kind: "undecided", words: expect.stringContaining(`${action} failed`) });
    }
  });
});
