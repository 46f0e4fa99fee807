import { describe, expect, it } from "vitest";
import { type Value, getFunction } from "../../language/index.ts";
import { RunBuilder, compilePreset } from "../../run/runs.test-support.ts";
import { initialWorld } from "../../world/index.ts";
import type { Move } from "./generals.ts";
import { Histories } from "./histories.ts";

const compiled = compilePreset("launch");
const names = ["Lee", "Ross"];

/** Returns the id of the history in which these clients, in turn, call an operation or receive its result. */
function historyIdOf(
  histories: Histories,
  events: readonly (readonly [general: number, told?: Value, message?: string])[],
): number {
  let history = histories.emptyHistoryId();
  for (const [general, told, message = names[general]] of events) {
    const common = {
      general,
      key: "launch",
      action: "sign",
      actionValue: getFunction(compiled.program, "sign"),
      message,
    };
    const operation = { ...common, called: 0, returned: undefined, result: undefined };
    const event =
      told === undefined ? ({ kind: "called", operation } as const) : ({ kind: "returned", result: told } as const);
    history = histories.extend(history, general, createMove(event));
  }
  return history;
}

let moves = 0;

function createMove(event: Move["events"][number]): Move {
  return { number: moves++, to: 0, isDecided: false, sent: [], events: [event], failure: undefined };
}

function stateSignedBy(...by: string[]): Value {
  return { signed: by, launched: by.length >= 2 };
}

describe("interned operation histories", () => {
  const histories = new Histories(compiled, initialWorld(compiled));
  const lee = stateSignedBy("Ross", "Lee");
  const ross = stateSignedBy("Ross");

  it("are equal regardless of the call and return order of two concurrent operations", () => {
    const number = historyIdOf(histories, [[0], [1], [0, lee], [1, ross]]);
    expect(historyIdOf(histories, [[1], [0], [1, ross], [0, lee]])).toBe(number);
    expect(histories.findViolation(number)).toBeUndefined();
  });

  it("differ if one operation returned before the other was called, and get their own verdicts", () => {
    const after = historyIdOf(histories, [[1], [1, ross], [0], [0, lee]]);
    const before = historyIdOf(histories, [[0], [0, lee], [1], [1, ross]]);
    const together = historyIdOf(histories, [[0], [1], [0, lee], [1, ross]]);
    expect(new Set([after, before, together]).size).toBe(3);
    expect(histories.findViolation(after)).toBeUndefined();
    expect(histories.findViolation(before)).toContain("Lee received");
  });

  it("attribute a result to the client's latest operation after an earlier unknown outcome", () => {
    const both = ["Lee", "Ross"] as const;
    const told = both.map((last) => {
      const first = last === "Lee" ? "Ross" : "Lee";
      return historyIdOf(histories, [
        [0, undefined, first],
        [0, "unknown"],
        [0, undefined, last],
        [0, stateSignedBy(last)],
      ]);
    });
    expect(told.map((number) => histories.findViolation(number))).toEqual([undefined, undefined]);
  });

  it("distinguish transition functions that differ only in their captured variables", () => {
    const engine =
      'const proposer = { counter: 0 };\nasync function execute(key, action, message) { return "unknown"; }';
    const machine = "async function general() { for (const n of [1, 2]) await execute('k', () => n, ''); }";
    const player = new RunBuilder(compilePreset("launch", { texts: { engine, machine } })).start(0);
    const numbers = player.world.operations.map((operation) =>
      histories.extend(histories.emptyHistoryId(), 0, createMove({ kind: "called", operation })),
    );
    expect(new Set(numbers).size).toBe(2);
  });

  it("report why a history could not be checked", () => {
    const machine = `${compiled.scenario.texts.machine}\nfunction count(state, name) { self.counter += 1; return name; }`;
    const on = compilePreset("launch", { texts: { ...compiled.scenario.texts, machine } });
    const uncheckable = new Histories(on, initialWorld(on));
    const actionValue = getFunction(on.program, "count");
    const common = { general: 0, key: "k", action: "count", actionValue, message: "Lee" };
    const operation = { ...common, called: 0, returned: undefined, result: undefined };
    const called = uncheckable.extend(uncheckable.emptyHistoryId(), 0, createMove({ kind: "called", operation }));
    const history = uncheckable.extend(called, 0, createMove({ kind: "returned", result: "Lee" }));
    expect(uncheckable.findViolation(history)).toBeUndefined();
    expect(uncheckable.undecided).toMatch(/^No verdict: count failed when the checker replayed it: /);
  });

  it("treat an unknown outcome like an operation that has not returned", () => {
    const open = historyIdOf(histories, [[0], [1], [1, ross]]);
    expect(historyIdOf(histories, [[0], [0, "unknown"], [1], [1, ross]])).toBe(open);
  });
});
