import { describe, expect, it } from "vitest";
import { createContext } from "./context.ts";
import { defineMachine } from "./machine.ts";
import { runTransition, transitionChange } from "./transition.ts";

const moment = { now: 1_000, seed: 7 };

/** Runs a transition that returns these alarms. */
function runWithAlarms(alarms: unknown) {
  const step = (state: number) => ({ state, output: null, alarms: alarms as never });
  const machine = defineMachine({
    name: "m",
    initial: 0,
    transitions: { set: { apply: step }, ring: { apply: step } },
  });
  return runTransition(machine, "set", undefined, undefined, moment);
}

describe("alarms of a transition", () => {
  it("take an absolute or a relative time, and cause the state to be written even if it is unchanged", () => {
    const alarms = {
      soon: { afterMs: 500.4, transition: "ring" },
      later: { at: 5_000, transition: "ring", input: { a: [1] } },
      gone: null,
    };
    expect(runWithAlarms(alarms)).toEqual({
      kind: "applied",
      state: "0",
      output: "null",
      alarms: {
        soon: { at: 1_500, transition: "ring" },
        later: { at: 5_000, transition: "ring", input: '{"a":[1]}' },
        gone: null,
      },
    });
    expect(runWithAlarms(undefined)).toEqual({ kind: "applied", state: undefined, output: "null" });
  });

  it("can have any name, including __proto__", () => {
    const alarms = { ["__proto__"]: { afterMs: 1, transition: "ring" } };
    expect(JSON.stringify(runWithAlarms(alarms))).toContain('"alarms":{"__proto__":{"at":1001,"transition":"ring"}}');
  });

  it.each([
    ["given as an array", []],
    ["without a time", { a: { transition: "ring" } }],
    ["with a time of NaN", { a: { transition: "ring", afterMs: Number.NaN } }],
    ["for an unknown transition", { a: { transition: "toString", afterMs: 1 } }],
    ["with an input that is not JSON", { a: { transition: "ring", afterMs: 1, input: 1n } }],
    ["with an empty name", { "": { transition: "ring", afterMs: 1 } }],
    ["given as a number", { a: 5 }],
  ])("%s fail the transition as a bug in the machine", (_, alarms) => {
    expect(runWithAlarms(alarms)).toMatchObject({ kind: "rejected", isMistake: true });
  });
});

describe("now and random in a transition's context", () => {
  const machine = defineMachine({
    name: "m",
    initial: 0,
    transitions: {
      draw: { apply: (state, _, { now, random }) => ({ state, output: [now, random(), random()] }) },
    },
  });

  it("are deterministic for one seed, and differ between seeds", () => {
    const drawRandomNumbers = (seed: number) => runTransition(machine, "draw", "0", undefined, { now: 5, seed });
    expect(drawRandomNumbers(1)).toEqual(drawRandomNumbers(1));
    expect(drawRandomNumbers(1)).not.toEqual(drawRandomNumbers(2));
    const change = transitionChange(machine, "draw", undefined, { now: 5, seed: 1 });
    expect(change(undefined)).toEqual(change(undefined));
  });

  it("yield random numbers that are spread evenly over [0, 1)", () => {
    const { random } = createContext("m", { now: 0, seed: 3 });
    const numbers = Array.from({ length: 10_000 }, random);
    expect(Math.min(...numbers)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...numbers)).toBeLessThan(1);
    expect(Math.abs(numbers.reduce((sum, one) => sum + one, 0) / 10_000 - 0.5)).toBeLessThan(0.02);
  });

  it("fail the transition if the caller provides no time and seed, as in a replay", () => {
    expect(runTransition(machine, "draw", "0", undefined)).toMatchObject({ kind: "rejected", isMistake: true });
  });
});
