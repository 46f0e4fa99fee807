// @isolated: replaces globals
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  type AnyMachine,
  type InstanceContext,
  checkTransition,
  defineMachine,
  effectError,
  message,
  replayTransition,
  runTransition,
  transitionChange,
} from "./index.ts";

const moment = { now: 1_000, seed: 7, id: "o-1" };
const transitions = { t: { apply: (state: number) => ({ state }) } };
const article = defineMachine({ name: "article", initial: 0, transitions });
const send = [message(article, "a", "t")];
const effects = { mail: { type: "email" } };
const defaults = { timeoutMs: 604_800_000, attempts: 5, delayMs: 1_000, maxDelayMs: 60_000 };
const warnings: unknown[] = [];
let machines = 0;

beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(console, "warn").mockImplementation((warning) => warnings.push(warning));
});
afterEach(() => void vi.restoreAllMocks());

/** Each machine has its own name, because a warning is logged only once. */
function createMachine(make: (context: InstanceContext) => object): AnyMachine {
  const apply = (_state: number, _input: undefined, context: InstanceContext) => ({ state: 0, ...make(context) });
  return defineMachine({ name: `result${++machines}`, initial: 0, transitions: { t: { apply } } });
}

const machineReturning = (fields: object) => createMachine(() => fields);
const run = (fields: object) => runTransition(machineReturning(fields), "t", "0", undefined, moment);
const expectedApplied = (work: object) => ({ kind: "applied", state: "0", output: "null", ...work });
const expectedBugRejection = (text: string) => ({
  kind: "rejected",
  isMistake: true,
  message: expect.stringContaining(text),
});

describe("the send field of a transition's result", () => {
  it("is returned in order, with the state even if that is unchanged", () => {
    expect(run({ send: [...send, message("mailbox", "b", "put", { n: [1] })] })).toStrictEqual(
      expectedApplied({
        send: [
          { machine: "article", id: "a", transition: "t" },
          { machine: "mailbox", id: "b", transition: "put", input: '{"n":[1]}' },
        ],
      }),
    );
  });

  it.each([
    [send[0], "send must be an array of messages"],
    [[...send, false], "send[1] must be a message, got false"],
    [[send], "send[0] must be a message, got an array"],
    [[message("a/b", "a", "t")], 'send[0].machine must not contain "/"'],
    [[message("a", "", "t")], 'send[0].id must be a non-empty string, got ""'],
    [[{ ...send[0], id: 7 }], "send[0].id must be a non-empty string, got 7"],
    [[{ machine: "a", id: "a" }], "send[0].transition must be a non-empty string"],
    [[{ ...send[0], inputs: 1 }], 'unknown field "inputs" in send[0]; did you mean "input"?'],
    [[message("a", "a", "t", { n: Number.NaN })], "NaN at send[0].input.n is not JSON-serializable"],
  ])("fails the transition if it is %j", (given, text) => {
    expect(run({ send: given })).toEqual(expectedBugRejection(text));
  });

  it("fails the transition if a message to its own machine names an unknown transition", () => {
    const machine = createMachine((context) => ({ send: [message(context.machine, "b", "toString")] }));
    expect(runTransition(machine, "t", "0", undefined)).toEqual(
      expectedBugRejection("send[0] must name a transition of"),
    );
  });

  it("throws a descriptive error if the receiver is undefined, as after a circular import", () => {
    expect(() => message(undefined as unknown as string, "a", "t")).toThrow("definition or its name, got undefined");
  });
});

describe("the effects in a transition's result", () => {
  it("are returned with their defaults", () => {
    const full = { type: "a", onDone: "t", onError: "t", timeoutMs: 5, queue: "q" };
    const retry = { attempts: 1, delayMs: 0, maxDelayMs: 2 };
    const given = { ...effects, ["__proto__"]: { ...full, input: [1], meta: "m", retry }, gone: null, not: undefined };
    const started = {
      mail: { type: "email", ...defaults },
      ["__proto__"]: { ...full, ...retry, input: "[1]", meta: '"m"' },
      gone: null,
    };
    expect(run({ effects: given })).toStrictEqual(expectedApplied({ effects: started }));
  });

  it.each([
    [{ delayMs: 90_000 }, { delayMs: 90_000, maxDelayMs: 90_000 }],
    [{ maxDelayMs: 10 }, { delayMs: 10, maxDelayMs: 10 }],
  ])("derive the missing one of delayMs and maxDelayMs from the retry policy %j", (retry, delays) => {
    expect(run({ effects: { e: { type: "a", retry } } })).toMatchObject({ effects: { e: delays } });
  });

  it.each([
    [{ type: "" }, 'effects["e"].type must be a non-empty string'],
    [{ type: undefined, onDone: "t" }, 'effects["e"].type must be a non-empty string'],
    [{ onDone: "mailed" }, "onDone must name a transition of result"],
    [{ onError: 1 }, "onError must name a transition"],
    [{ ondone: "t" }, 'did you mean "onDone"?'],
    [{ input: 1, timeout: 5 }, 'unknown field "timeout" in effects["e"]'],
    [{ timeout: 5 }, 'unknown field "timeout" in effects["e"]'],
    [{ attempts: 5 }, 'unknown field "attempts" in effects["e"]'],
    [{ timeoutMs: 0 }, "timeoutMs must be between 1 and 86400000 (24h), got 0"],
    [{ timeoutMs: "5" }, 'got "5"'],
    [{ retry: 3 }, "retry must be an object { attempts, delayMs, maxDelayMs }, got 3"],
    [{ retry: { attempt: 3 } }, 'did you mean "attempts"?'],
    [{ retry: { attempts: Number.POSITIVE_INFINITY } }, "must be an integer between 1 and 1000000, got Infinity"],
    [{ retry: { delayMs: 5, maxDelayMs: 4 } }, "maxDelayMs must be at least delayMs (5), got 4"],
    [{ queue: "" }, "queue must be a string of 1 to 512 characters"],
    [{ input: new Date(0) }, 'an instance of Date at effects["e"].input'],
  ])("fail the transition if an effect has %j", (fields, text) => {
    expect(run({ effects: { e: { type: "a", ...fields } } })).toEqual(expectedBugRejection(text));
  });

  it.each([[{ type: "a", onDone: "t" }], [[{ type: "a", onDone: "t" }]]])(
    "fail the transition if they are not keyed by name: %j",
    (given) => {
      expect(run({ effects: given })).toEqual(
        expectedBugRejection("effects must be an object that maps names to effects"),
      );
    },
  );
});

describe("delete: true in a transition's result", () => {
  it("needs no state, and keeps the output, the sent messages and the effect cancellations", () => {
    const result = { state: undefined, delete: true, output: 1, send, effects: { e: null } };
    expect(run(result)).toStrictEqual(expectedApplied({ output: "1", isDeleted: true, send, effects: { e: null } }));
  });

  it.each([
    [{ effects }, 'cannot start the effect "mail"'],
    [{ alarms: { a: { at: 1, transition: "t" } } }, 'cannot set the alarm "a"'],
  ])("fails the transition if combined with %j", (fields, text) => {
    expect(run({ delete: true, ...fields })).toEqual(expectedBugRejection(text));
  });
});

it("a result with empty send, effects and delete fields causes no write and no warning", () => {
  expect(run({ send: [], effects: {}, delete: false })).toStrictEqual(expectedApplied({ state: undefined }));
  expect(run({ send: null, effects: null })).toStrictEqual(expectedApplied({ state: undefined }));
  expect(warnings).toEqual([]);
});

describe("a field whose name resembles that of an added field", () => {
  it.each([
    [{ sent: send }, "send"],
    [{ sends: send }, "send"],
    [{ messages: send }, "send"],
    [{ effect: effects }, "effects"],
    [{ effect: { type: "email", onDone: "t" } }, "effects"],
    [{ delte: true }, "delete"],
  ])("is rejected as a misspelling in %j", (fields, meant) => {
    expect(run(fields)).toEqual(expectedBugRejection(`did you mean "${meant}"?`));
  });

  it.each([
    { sent: true },
    { sent: [] },
    { seed: 7 },
    { deleted: true },
    { effect: "fade" },
    { effect: { type: "fade" } },
    { send: "mail" },
    { effects: { sound: "beep", light: null } },
    { delete: ["a"] },
  ])("is ignored with a warning in %j", (fields) => {
    expect(run(fields)).toStrictEqual(expectedApplied({ state: undefined }));
    expect(warnings).toEqual([expect.stringContaining(`"${Object.keys(fields).join()}" in the result of`)]);
  });

  it.each([
    { send: [{ to: "a@example.com", id: 1 }] },
    { effects: [{ type: "log" }] },
    { effects: { mail: { type: "mail", to: "a@example.com" } } },
  ])("commits in %j and is reported as invalid work", (fields) => {
    const invalid = [expect.objectContaining({ id: "o-1", transition: `invalid/${Object.keys(fields).join()}` })];
    expect(run(fields)).toStrictEqual(expectedApplied({ state: "0", invalid }));
    expect(warnings).toHaveLength(1);
  });
});

it.each([
  [{ send }, "sends a message"],
  [{ effects }, 'starts the effect "mail"'],
  [{ delete: true }, "deletes its instance"],
])("transitionChange rejects a result with %j, but replayTransition ignores those fields", (fields, text) => {
  const machine = machineReturning({ state: 1, ...fields });
  expect(transitionChange(machine, "t", undefined)(undefined)).toEqual({
    kind: "keep",
    output: expectedBugRejection(text),
  });
  expect(replayTransition(machine, "t", "0", undefined)).toStrictEqual(expectedApplied({ state: "1" }));
});

describe("a transition's context", () => {
  it("identifies the instance and the finished effect", () => {
    const machine = createMachine((context) => ({ output: [context.machine, context.id, context.effect] }));
    const effect = { name: "mail", id: "e-1", meta: "[1]" };
    const output = JSON.stringify([machine.name, "o-1", { ...effect, meta: [1] }]);
    expect(runTransition(machine, "t", "0", undefined, { ...moment, effect })).toMatchObject({ output });
  });

  it("throws if a transition reads an instance ID that was not provided, but not if it only copies the context", () => {
    const runWithoutId = (make: (context: InstanceContext) => object) =>
      runTransition(createMachine(make), "t", "0", undefined, { now: 1, seed: 1 });
    expect(runWithoutId(({ id }) => ({ output: id }))).toMatchObject(expectedBugRejection("cannot use `id`"));
    expect(runWithoutId((context) => ({ output: Object.keys({ ...context }) }))).toMatchObject({ kind: "applied" });
  });
});

it("effectError accepts only the error of an effect", () => {
  const machine = defineMachine({
    name: "e",
    initial: 0,
    transitions: { t: { input: effectError, ...transitions.t } },
  });
  const error = { message: "down", attempts: 2, code: "DOWN", data: { status: 503 } };
  expect(checkTransition(machine, "t", error)).toEqual({ kind: "ok", input: error });
  expect(checkTransition(machine, "t", { message: "down" }).kind).toBe("invalid-input");
});
