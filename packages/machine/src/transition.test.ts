import * as v from "valibot";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import icbm from "../examples/icbm.ts";
import type { Current } from "./change.ts";
import { defineMachine } from "./machine.ts";
import type { AnyMachine, AnyTransitions } from "./machine.ts";
import { reject } from "./rejection.ts";
import type { StandardSchema } from "./schema.ts";
import { checkTransition, decodeState, runTransition, transitionChange } from "./transition.ts";

const seed = Number(process.env["SEED"]);
const text = new TextDecoder();

function registerWith(payload: Uint8Array): Current {
  return { payload, revision: "r", version: 1 };
}

function registerWithState(state: unknown): Current {
  return registerWith(new TextEncoder().encode(JSON.stringify(state)));
}

function createSchema(validate: StandardSchema["~standard"]["validate"]): StandardSchema {
  return { "~standard": { version: 1, vendor: "test", validate } };
}

/** Creates a machine with the state `initial` and one transition, `t`. `input` is its optional schema. */
function createMachine(initial: unknown, apply: (state: never, input: never) => unknown, input?: unknown): AnyMachine {
  const transition = input === undefined ? { apply } : { apply, input };
  const options: unknown = { name: "m", initial, transitions: { t: transition } };
  return defineMachine<unknown, unknown, AnyTransitions>(options as never);
}

function run(machine: AnyMachine, current?: Current, input?: unknown) {
  return transitionChange(machine, "t", input)(current);
}

describe("checkTransition", () => {
  it("returns the schema's output as the input, for zod and for valibot", () => {
    const zod = createMachine(0, () => ({ state: 0 }), z.object({ by: z.string(), amount: z.number().default(1) }));
    const valibot = createMachine(
      0,
      () => ({ state: 0 }),
      v.object({ by: v.string(), amount: v.optional(v.number(), 1) }),
    );
    for (const machine of [zod, valibot]) {
      expect(checkTransition(machine, "t", { by: "Lee" })).toEqual({ kind: "ok", input: { by: "Lee", amount: 1 } });
    }
  });

  it("reports the path and cause of an invalid input", () => {
    const zod = createMachine(0, () => ({ state: 0 }), z.object({ generals: z.array(z.string()) }));
    const checked = checkTransition(zod, "t", { generals: ["Lee", 3] });
    expect(checked).toEqual({ kind: "invalid-input", message: expect.stringMatching(/^input\.generals\.1: .*string/) });
    const valibot = createMachine(0, () => ({ state: 0 }), v.object({ general: v.string() }));
    expect(checkTransition(valibot, "t", {})).toEqual({
      kind: "invalid-input",
      message: expect.stringMatching(/^input\.general: /),
    });
  });

  it("truncates the message if there are many issues", () => {
    const machine = createMachine(0, () => ({ state: 0 }), z.array(z.string()));
    const checked = checkTransition(
      machine,
      "t",
      Array.from({ length: 10_000 }, () => 1),
    );
    expect(checked).toEqual({ kind: "invalid-input", message: expect.stringMatching(/and 9995 more$/) });
    expect(checked.kind === "invalid-input" && checked.message.length).toBeLessThan(1100);
  });

  it("lists the known transitions for an unknown name, including inherited names such as constructor", () => {
    for (const name of ["launch", "constructor", "__proto__"]) {
      expect(checkTransition(icbm, name, {})).toEqual({ kind: "unknown-transition", known: ["sign", "unsign"] });
    }
  });

  it("rejects an input if the transition takes none", () => {
    const machine = createMachine(0, () => ({ state: 0 }));
    expect(checkTransition(machine, "t", { a: 1 })).toEqual({
      kind: "invalid-input",
      message: "the transition takes no input",
    });
    expect(checkTransition(machine, "t", undefined)).toEqual({ kind: "ok", input: undefined });
    expect(checkTransition(machine, "t", null)).toEqual({ kind: "ok", input: undefined });
  });

  it("reports a schema that is async, throws, or returns a non-JSON value or no result", () => {
    const schemas = [
      z.string().refine(async () => Promise.resolve(true)),
      createSchema(async () => Promise.reject(new Error("late"))),
      createSchema(() => {
        throw new Error("broken schema");
      }),
      z.string().transform(() => new Date(0)),
      createSchema((() => undefined) as never),
    ];
    const messages = schemas.map((schema) =>
      checkTransition(
        createMachine(0, () => ({ state: 0 }), schema),
        "t",
        "x",
      ),
    );
    expect(messages).toEqual([
      {
        kind: "invalid-input",
        message: "the input schema must be synchronous, but it returned a promise",
      },
      {
        kind: "invalid-input",
        message: "the input schema must be synchronous, but it returned a promise",
      },
      { kind: "invalid-input", message: "the input schema threw: broken schema" },
      { kind: "invalid-input", message: "an instance of Date at input is not JSON-serializable" },
      { kind: "invalid-input", message: expect.stringContaining("must return a Standard Schema result") },
    ]);
  });
});

describe("transitionChange", () => {
  it("writes the new state and returns the output", () => {
    const machine = createMachine({ n: 1 }, ({ n }: { n: number }) => ({ state: { n: n + 1 }, output: n }));
    const first = run(machine);
    expect(first).toMatchObject({ kind: "write", output: { kind: "applied", output: 1 } });
    const payload = first.kind === "write" ? first.payload : new Uint8Array();
    expect(text.decode(payload)).toBe('{"n":2}');
    expect(run(machine, registerWith(payload))).toMatchObject({
      kind: "write",
      output: { kind: "applied", output: 2 },
    });
  });

  it("returns null for a transition without an output", () => {
    expect(run(createMachine(1, () => ({ state: 2 })))).toMatchObject({ kind: "write", output: { output: null } });
  });

  it("does not write if the state is unchanged, even if the register is absent", () => {
    const machine = createMachine({ n: 1 }, (state) => ({ state, output: "same" }));
    const kept = { kind: "keep", output: { kind: "applied", output: "same" } };
    expect(run(machine)).toEqual(kept);
    expect(run(machine, registerWithState({ n: 5 }))).toEqual(kept);
  });

  it.each<[string, (state: never) => unknown, string]>([
    [
      "throws",
      () => {
        throw new Error("not today");
      },
      "not today",
    ],
    [
      "throws a value that cannot be converted to a string",
      () => {
        throw Object.create(null);
      },
      "a thrown value that cannot be converted to a string",
    ],
    [
      "throws a very long message",
      () => {
        throw new Error("x".repeat(5000));
      },
      `${"x".repeat(1000)}…`,
    ],
    [
      "recurses infinitely",
      function forever(): unknown {
        return [forever()];
      },
      "Maximum call stack size exceeded",
    ],
    ["returns nothing", () => undefined, "apply must return an object { state, output }"],
    ["returns no state", () => ({ output: 1 }), "apply must return an object { state, output }"],
    [
      "returns a promise",
      async () => Promise.reject(new Error("late")),
      "apply must return { state, output } synchronously, but it returned a promise",
    ],
    ["returns undefined as state", () => ({ state: undefined }), "undefined at state is not JSON-serializable"],
    [
      "returns a state that is not JSON",
      () => ({ state: { n: Number.NaN } }),
      "NaN at state.n is not JSON-serializable",
    ],
    [
      "returns an output that is not JSON",
      () => ({ state: 0, output: [new Map()] }),
      "an instance of Map at output[0] is not JSON-serializable",
    ],
    [
      "returns undefined as output",
      () => ({ state: 0, output: undefined }),
      "undefined at output is not JSON-serializable",
    ],
    [
      "returns a proxy that throws",
      () =>
        new Proxy(
          {},
          {
            has: () => {
              throw new Error("trapped");
            },
          },
        ),
      "trapped",
    ],
  ])("rejects and changes nothing when apply %s", (_name, apply, message) => {
    expect(run(createMachine({ n: 1 }, apply))).toMatchObject({ kind: "keep", output: { kind: "rejected", message } });
  });

  it("distinguishes a deliberate rejection from a bug in the machine's code", () => {
    const outcomeOf = (apply: () => unknown) => run(createMachine(0, apply)).output;
    expect(outcomeOf(() => reject("EXPIRED", { at: 7, by: undefined }))).toEqual({
      kind: "rejected",
      message: "EXPIRED",
      code: "EXPIRED",
      details: { at: 7 },
    });
    expect(outcomeOf(() => reject("FULL", undefined, "no seat is left"))).toEqual({
      kind: "rejected",
      message: "no seat is left",
      code: "FULL",
    });
    class TooLate extends RangeError {}
    for (const thrown of [new Error("no"), new TooLate("no")]) {
      const throwError = () => {
        throw thrown;
      };
      const outcome = outcomeOf(throwError);
      expect(outcome).toEqual({ kind: "rejected", message: "no", stack: expect.stringContaining("no") });
    }
    const mistakes = [
      () => (undefined as unknown as { length: number }).length,
      () => "x".repeat(-1),
      () => undefined,
      () => ({ state: 0, output: Number.NaN }),
      () => reject("", {}),
      () => reject("SPACED OUT"),
      () => reject("LARGE", "é".repeat(200)),
      () => reject("BROKEN", 1n),
    ];
    for (const apply of mistakes) {
      expect(outcomeOf(apply)).toMatchObject({ kind: "rejected", isMistake: true });
    }
  });

  it("has a counterpart, runTransition, that works on JSON strings", () => {
    const machine = createMachine(
      { n: 1 },
      ({ n }: { n: number }, by: number) => ({ state: { n: n + by } }),
      z.number(),
    );
    expect(runTransition(machine, "t", undefined, "2")).toEqual({ kind: "applied", state: '{"n":3}', output: "null" });
    expect(runTransition(machine, "t", '{"n":5}', "0")).toEqual({ kind: "applied", state: undefined, output: "null" });
    expect(runTransition(machine, "t", "{", "0")).toMatchObject({
      message: expect.stringContaining("is not a valid state"),
    });
    expect(() => runTransition(machine, "u", undefined, undefined)).toThrow("has no transition");
  });

  it("rejects the transition if the stored value is not a valid state", () => {
    const machine = createMachine({ n: 1 }, (state) => ({ state }));
    for (const payload of [Uint8Array.of(0xff), new TextEncoder().encode("{")]) {
      expect(run(machine, registerWith(payload))).toMatchObject({ kind: "keep", output: { kind: "rejected" } });
      expect(() => decodeState(machine, payload)).toThrow(/machine "m" is not a valid state/);
    }
  });

  it("passes fresh copies to each run, so that an apply that mutates its arguments is harmless", () => {
    const machine = createMachine(
      { list: [0] },
      (state: { list: number[] }, input: { items: number[] }) => {
        state.list.push(...input.items.splice(0));
        return { state, output: state };
      },
      z.object({ items: z.array(z.number()) }),
    );
    const input = { items: [1, 2] };
    const change = transitionChange(machine, "t", input);
    const runs = [change(undefined), change(undefined), change(registerWithState({ list: [9] }))];
    const states = runs.map((decision) => (decision.kind === "write" ? text.decode(decision.payload) : decision.kind));
    expect(states).toEqual(['{"list":[0,1,2]}', '{"list":[0,1,2]}', '{"list":[9,1,2]}']);
    expect(input).toEqual({ items: [1, 2] });
    expect(decodeState(machine, undefined)).toEqual({ list: [0] });
  });

  it("captures its input when it is created", () => {
    const machine = createMachine([], (_state, input) => ({ state: input }), z.array(z.number()));
    const input = [1];
    const change = transitionChange(machine, "t", input);
    input.push(2);
    expect(change(undefined)).toMatchObject({ kind: "write", payload: new TextEncoder().encode("[1]") });
  });

  it("throws a TypeError for an unknown transition or an input that is not JSON", () => {
    expect(() => transitionChange(icbm, "constructor", {})).toThrow(
      new TypeError('state machine "icbm" has no transition "constructor"'),
    );
    expect(() => transitionChange(icbm, "sign", { general: 1n })).toThrow(
      new TypeError("a bigint at input.general is not JSON-serializable"),
    );
  });

  it(`round-trips every JSON state and output (seed ${seed})`, async () => {
    const machine = createMachine(null, (_state, input: { state: unknown; output: unknown }) => input, z.any());
    await fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (state, output) => {
        const asText: unknown = JSON.parse(JSON.stringify({ state, output }));
        const decision = run(machine, registerWithState("before"), asText);
        if (decision.kind !== "write") throw new Error(JSON.stringify(decision));
        expect(decision.output).toEqual({ kind: "applied", output: (asText as { output: unknown }).output });
        expect(decodeState(machine, decision.payload)).toEqual((asText as { state: unknown }).state);
        expect(run(machine, registerWith(decision.payload), asText).kind).toBe("keep");
      }),
      { seed, numRuns: 500 },
    );
  });
});
