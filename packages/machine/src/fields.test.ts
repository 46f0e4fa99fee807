// @isolated: replaces globals
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { effectError } from "./effects.ts";
import { defineMachine } from "./machine.ts";
import { fromReducer } from "./reducer.ts";
import { replayTransition, runTransition, transitionChange } from "./transition.ts";

const moment = { now: 1_000, seed: 7 };
const alarms = { expire: { afterMs: 5, transition: "t" } };
const transitions = { t: { apply: (state: number) => ({ state }) } };
const warnings: unknown[] = [];
let machines = 0;

beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(console, "warn").mockImplementation((message) => warnings.push(message));
});
afterEach(() => void vi.restoreAllMocks());

/** Each machine has its own name, because a warning is logged only once. */
function machineReturning(fields: object) {
  const apply = () => ({ state: 1, ...fields });
  return defineMachine({ name: `m${++machines}`, initial: 0, transitions: { t: { apply } } });
}

const run = (fields: object) => runTransition(machineReturning(fields), "t", undefined, undefined, moment);
const expectedBugRejection = (message: string) => ({
  kind: "rejected",
  isMistake: true,
  message: expect.stringContaining(message),
});

describe("the result of a transition", () => {
  it.each([
    ["alarm", "alarms"],
    ["Alarms", "alarms"],
    ["alamrs", "alarms"],
  ])("is rejected if it has the misspelled field %s instead of %s", (field, meant) => {
    expect(run({ [field]: alarms })).toEqual(expectedBugRejection(`did you mean "${meant}"?`));
    const decision = transitionChange(machineReturning({ [field]: alarms }), "t", undefined, moment)(undefined);
    expect(decision).toEqual({ kind: "keep", output: expectedBugRejection(`unknown field "${field}"`) });
  });

  it.each([
    { timers: alarms },
    { status: "paid" },
    { stats: 1 },
    { output: 1, outputs: 2 },
    { alarm: true },
    { alarm: { level: "high" } },
    { messages: [{ machine: "lathe", id: 7 }] },
  ])("is applied with one warning for %j", (fields) => {
    const machine = machineReturning(fields);
    for (const state of ["0", "2"]) {
      expect(runTransition(machine, "t", state, undefined, moment)).toMatchObject({ kind: "applied", state: "1" });
    }
    const field = Object.keys(fields).at(-1);
    expect(warnings).toEqual([expect.stringContaining(`"${field}" in the result of ${machine.name}.t is ignored`)]);
  });

  it.each([
    [{ outptu: 1 }, "output"],
    [{ delete: true, keepResultMS: 5 }, "keepResultMs"],
  ])("is rejected if %j would lose its %s", (fields, meant) => {
    expect(run(fields)).toEqual(expectedBugRejection(`did you mean "${meant}"?`));
  });

  it("causes no warning with known or undefined fields", () => {
    expect(run({ output: 1, alarms, alarm: undefined })).toMatchObject({ kind: "applied" });
    expect(warnings).toEqual([]);
  });

  it("is replayed despite a misspelled field, because it was accepted before", () => {
    expect(replayTransition(machineReturning({ alarm: alarms }), "t", "0", undefined)).toMatchObject({ state: "1" });
    expect(warnings).toEqual([expect.stringContaining('did you mean "alarms"?')]);
  });

  it.each([{ everyMs: 5_000 }, { afterMs: 5 }, { interval: 5 }, { inptu: 1 }])(
    "is replayed with an alarm that has %j, which deployed code may contain",
    (fields) => {
      const machine = machineReturning({ alarms: { due: { at: 1, transition: "t", ...fields } } });
      expect(replayTransition(machine, "t", "0", undefined)).toMatchObject({ kind: "applied", state: "1" });
    },
  );

  it("is rejected if it sets alarms in transitionChange, which cannot store them", () => {
    expect(transitionChange(machineReturning({ alarms }), "t", undefined, moment)(undefined)).toMatchObject({
      kind: "keep",
      output: { message: expect.stringContaining("sets an alarm") },
    });
  });
});

describe("an alarm", () => {
  const runWithAlarm = (alarm: object) => run({ alarms: { expire: { transition: "t", ...alarm } } });

  it.each([
    [{ after_ms: 5 }, 'did you mean "afterMs"?'],
    [{ afterMs: 5, note: "x" }, 'unknown field "note" in an alarm'],
    [{ at: 9_000, after_ms: 5 }, 'did you mean "afterMs"?'],
    [{ afterMs: null }, "must have a valid time"],
    [{ afterMs: "" }, "must have a valid time"],
    [{ afterMs: true }, "must have a valid time"],
    [{ afterMs: 5, repeat: true }, "use everyMs or cron"],
    [{ afterMs: 5, everyMS: 500 }, 'did you mean "everyMs"?'],
    [{ afterMs: 5, inputs: 1 }, 'did you mean "input"?'],
    [{ afterMs: 5, at: 9_000 }, "has both at and afterMs"],
    [{ afterMs: 5, everyMs: 500, startAt: 0 }, "has both afterMs and startAt"],
  ])("fails the transition if it is given as %j", (alarm, message) => {
    expect(runWithAlarm(alarm)).toEqual(expectedBugRejection(message));
  });
});

describe("machine definition options", () => {
  const define = (options: object) => defineMachine({ name: `m${++machines}`, initial: 0, transitions, ...options });
  const adaptReducer = (options: object) => fromReducer((state: number = 0) => state, 0, options);

  it.each([
    [{ verison: 2 }, "did you mean version?"],
    [{ description: "x" }, "unknown option description"],
    [{ transitions: { t: { ...transitions.t, inputs: effectError } } }, "did you mean input?"],
    [{ transitions: { t: { ...transitions.t, guard: () => false } } }, "unknown option guard"],
    [{ transitions: { t: { ...transitions.t, migrateInput: {} } } }, "must be a function"],
    [{ history: { redacted: true } }, "did you mean history.redact?"],
    [{ history: { entries: 0 } }, "history.entries must be an integer between 1 and 1000, got 0"],
    [{ handlers: ["a"] }, "must be an object of functions"],
    [{ handlers: { sms: "off" } }, 'the handler "sms"'],
  ])("are rejected in %j", (options, message) => {
    expect(() => define(options)).toThrow(message);
  });

  it("of a reducer are rejected if they are unknown", () => {
    expect(() => adaptReducer({ Name: "todos" })).toThrow("did you mean name?");
  });

  it("may be copied from another machine", () => {
    define({ ...define({}), name: "copy" });
    expect(warnings).toEqual([]);
  });
});
