import { describe, expect, it } from "vitest";
import { checkHistory } from "./check.ts";
import { describeViolation } from "./describe.ts";
import type { Model } from "./model.ts";
import { compareAndSetRegisterModel } from "./models/compare-and-set-register.ts";
import { type CounterInput, counterModel } from "./models/counter.ts";
import { machineModel } from "./models/machine.ts";
import { type RegisterInput, registerModel } from "./models/register.ts";
import type { Operation } from "./operation.ts";
import { list } from "./reference-objects.test-support.ts";

type Register = Operation<RegisterInput<number>, number | null>;

const model = registerModel<number>(0);
const read = (output: number, call: number, end: number, key?: string): Register => {
  return { client: "r", key, input: { kind: "read" }, output, call, return: end, outcome: "applied" };
};
const write = (value: number, call: number, end: number, key?: string): Register => {
  return { client: "w", key, input: { kind: "write", value }, output: null, call, return: end, outcome: "applied" };
};
const unknownWrite = (value: number, call: number): Register => {
  return { client: "u", input: { kind: "write", value }, call, return: call + 1, outcome: "unknown" };
};
const check = (operations: readonly Register[], statesMax = 100_000) => checkHistory(model, operations, { statesMax });

describe("checkHistory", () => {
  it("accepts an empty history", () => {
    expect(check([])).toEqual({ kind: "linearizable", operations: 0, objects: 0, steps: 0 });
  });

  it("rejects a read of the old value that starts after a write returned", () => {
    expect(check([write(1, 0, 10), read(0, 11, 12)]).kind).toBe("violation");
    expect(check([write(1, 0, 10), read(0, 5, 12)]).kind).toBe("linearizable");
  });

  it("counts an operation called at the time another returns as concurrent", () => {
    expect(check([write(1, 0, 10), read(0, 10, 12)]).kind).toBe("linearizable");
  });

  it("lets an operation with an unknown outcome take effect after its timeout, at most once", () => {
    expect(check([unknownWrite(1, 0), read(0, 50, 51), read(1, 60, 61)]).kind).toBe("linearizable");
    expect(check([unknownWrite(1, 0), read(0, 50, 51)]).kind).toBe("linearizable");
    expect(check([unknownWrite(1, 0), read(1, 50, 51), write(2, 52, 53), read(1, 60, 61)]).kind).toBe("violation");
  });

  it("does not let an operation with an unknown outcome take effect before its call", () => {
    expect(check([read(1, 0, 5), unknownWrite(1, 6)]).kind).toBe("violation");
  });

  it("ignores operations that were not applied", () => {
    const notApplied: Register = { ...write(1, 0, 5), output: undefined, outcome: "not-applied" };
    expect(check([notApplied, read(0, 6, 7)])).toMatchObject({ kind: "linearizable", operations: 1 });
    expect(check([notApplied, read(1, 6, 7)]).kind).toBe("violation");
  });

  it("checks each key independently and reports the key with the violation", () => {
    const history = [write(1, 0, 1, "a"), read(1, 2, 3, "a"), read(0, 2, 3, "b"), read(1, 4, 5, "b"), read(0, 6, 7)];
    expect(check(history)).toMatchObject({ kind: "violation", key: "b", stuck: history[3] });
    expect(check(history.filter(({ key }) => key !== "b"))).toMatchObject({ kind: "linearizable", objects: 2 });
  });

  it("reports a violation in preference to an undecided key, and an undecided key in preference to success", () => {
    const hard = Array.from({ length: 12 }, (_, value) => write(value + 1, 0, 100, "hard"));
    const history = [...hard, read(0, 0, 100, "hard"), read(3, 101, 102, "hard"), read(4, 103, 104, "hard")];
    const verdict = check([...history, write(1, 0, 1, "easy")], 50);
    expect(verdict).toMatchObject({ kind: "undecided", key: "hard" });
    expect(verdict.kind === "undecided" && verdict.reason).toContain("more than 50 states; raise statesMax");
    expect(check([...history, read(7, 0, 1, "wrong")], 50)).toMatchObject({ kind: "violation", key: "wrong" });
  });

  it("checks a counter history with 40 identical adds of unknown outcome in a few thousand steps", () => {
    const history: Operation<CounterInput, number | null>[] = Array.from({ length: 40 }, (_, call) => {
      return { client: `c${call}`, input: { kind: "add", amount: 1 }, call, outcome: "unknown" };
    });
    const readTotal = (output: number, call: number): (typeof history)[number] => {
      return { client: "r", input: { kind: "read" }, output, call, return: call + 1, outcome: "applied" };
    };
    const options = { statesMax: 5000 };
    expect(checkHistory(counterModel(), [...history, readTotal(17, 50), readTotal(40, 60)], options).kind).toBe(
      "linearizable",
    );
    expect(checkHistory(counterModel(), [...history, readTotal(17, 50), readTotal(16, 60)], options).kind).toBe(
      "violation",
    );
  });

  it("reaches a verdict for a register with 40 writes of unknown outcome, any of which may have been the last", () => {
    const writes = Array.from({ length: 40 }, (_, value) => unknownWrite(value + 1, value));
    expect(check([...writes, read(33, 50, 51), read(7, 60, 61)], 20_000).kind).toBe("linearizable");
    expect(check([...writes, read(33, 50, 51), read(7, 60, 61), read(33, 70, 71)], 20_000).kind).toBe("violation");
  });

  it("shrinks a stale read to the read and the two writes that contradict it", () => {
    const noise = [write(8, 0, 1), read(8, 2, 3), write(9, 4, 5), read(9, 6, 7)];
    const stale = [write(1, 10, 20), write(2, 21, 30), read(1, 31, 40)];
    const verdict = check([...noise, ...stale, write(3, 50, 60)]);
    expect(verdict).toMatchObject({ kind: "violation", part: stale, stuck: stale[2], states: [2], isMinimal: true });
    expect(verdict.kind === "violation" && verdict.history).toEqual([...noise, ...stale]);
    expect(verdict.kind === "violation" && verdict.order.map(({ state }) => state)).toEqual([8, 8, 9, 9, 1, 2]);
    expect(verdict.kind === "violation" && describeViolation(model, verdict)).toBe(
      [
        "the object is not a linearizable register: no order explains these 3 operations of the first 7",
        "  w  [10, 20] write 1",
        "  w  [21, 30] write 2",
        "> r  [31, 40] read → 1",
        "when read → 1 was tried, the state was 2",
      ].join("\n"),
    );
  });

  it('distinguishes the string "null" from null', () => {
    const mixed = registerModel<string | number | null>(null);
    const of = { client: "c", input: { kind: "read" }, call: 0, return: 1, outcome: "applied" } as const;
    expect(checkHistory(mixed, [{ ...of, output: "null" }], { statesMax: 10 }).kind).toBe("violation");
    expect(checkHistory(mixed, [{ ...of, output: null }], { statesMax: 10 }).kind).toBe("linearizable");
  });

  it("allows only one of two compare-and-sets of the same expected value to succeed", () => {
    const set = (value: number, output: boolean) => {
      const input = { kind: "compare-and-set", expected: 0, value } as const;
      return { client: `${value}`, input, output, call: 0, return: 9, outcome: "applied" } as const;
    };
    const cas = compareAndSetRegisterModel<number>(0);
    expect(checkHistory(cas, [set(1, true), set(2, false)], { statesMax: 100 }).kind).toBe("linearizable");
    expect(checkHistory(cas, [set(1, true), set(2, true)], { statesMax: 100 }).kind).toBe("violation");
  });

  it("runs state machine transitions on copies, and treats an exception as a rejection that changes nothing", () => {
    const machine = machineModel(list, { readOnly: ["read"] });
    const call = (transition: string, input: unknown, at: number) => {
      return { client: "c", input: { transition, input }, call: at, return: at + 1, outcome: "applied" } as const;
    };
    const full = Array.from({ length: 12 }, (_, index) => {
      return { ...call("append", index, 2 * index), output: { kind: "applied", output: index + 1 } } as const;
    });
    const notApplied = { ...call("append", 99, 100), output: { kind: "rejected", message: "full" } } as const;
    const items = { kind: "applied", output: full.map((_, index) => index) } as const;
    const history = [...full, notApplied, { ...call("read", undefined, 200), output: items }];
    expect(checkHistory(machine, history, { statesMax: 1000 }).kind).toBe("linearizable");
    expect(checkHistory(machine, history.slice(1), { statesMax: 1000 }).kind).toBe("violation");
    const strange = [{ ...call("toString", undefined, 0), output: items }];
    expect(() => checkHistory(machine, strange, { statesMax: 9 })).toThrow(
      'state machine "list" has no transition "toString"; it has read, append',
    );
  });

  it("throws for a malformed history, naming the operation and the problem", () => {
    const good = read(0, 0, 1);
    const cases: [Partial<Record<keyof Register, unknown>>, string][] = [
      [{ return: -1 }, "return (-1) must not be earlier than call (0)"],
      [{ return: undefined }, "an applied operation must have a return time"],
      [{ output: undefined }, "an applied operation must have an output; use null if it returns nothing"],
      [{ outcome: "unknown" }, "an operation with an unknown outcome must have no output, got 0"],
      [{ outcome: "failed" }, '"not-applied" or "unknown", got "failed"'],
      [{ call: Number.NaN }, "call must be a finite number, got null"],
      [{ return: Number.POSITIVE_INFINITY }, "return must be a finite number"],
      [{ key: 7 }, "key must be a string or undefined, got 7"],
      [{ client: undefined }, "client must be a string, got undefined"],
    ];
    for (const [wrong, message] of cases) {
      const bad = { ...good, ...wrong } as Register;
      expect(() => check([good, bad]), message).toThrow(`operation 1 of the history, {"kind":"read"} by `);
      expect(() => check([good, bad]), message).toThrow(message);
    }
    for (const statesMax of [0, 1.5, Number.NaN]) expect(() => check([good], statesMax)).toThrow("positive integer");
  });

  it("throws a TypeError for an entry that is not an operation or that the model does not support", () => {
    const at = { client: "c", call: 0, return: 1, outcome: "applied", output: null } as const;
    const cas = compareAndSetRegisterModel<number>(0);
    const machine = machineModel(list, { readOnly: ["read"] });
    const cases: [Model<never, never, never>, unknown, string][] = [
      [model, null, "operation 0 of the history must be an object, got null"],
      [model, 7, "operation 0 of the history must be an object, got 7"],
      [model, { ...at, input: null }, 'null by "c": input.kind must be "read" or "write", got the input null'],
      [model, { ...at, input: { kind: "raed" } }, '"read" or "write", got the input {"kind":"raed"}'],
      [
        model,
        { ...at, input: { kind: "write", value: [1] } },
        "value must be a string, number, boolean or null, got [1]",
      ],
      [
        model,
        { ...at, input: { kind: "read" }, output: {} },
        "output must be a string, number, boolean or null, got {}",
      ],
      [cas, { ...at, input: { kind: "swap" } }, 'input.kind must be "read", "write" or "compare-and-set"'],
      [cas, { ...at, input: { kind: "compare-and-set", value: 1 } }, "expected value must be a string"],
      [counterModel(), { ...at, input: { kind: "increment" } }, 'input.kind must be "read" or "add"'],
      [counterModel(), { ...at, input: { kind: "add", amount: "1" } }, 'amount must be an integer, got "1"'],
      [machine, { ...at, input: null }, 'state machine "list" has no transition undefined; it has read, append'],
      [machine, { ...at, input: { transition: "read" }, output: 1 }, '"rejected", got the output 1'],
    ] as never;
    for (const [of, operation, message] of cases) {
      const check = () => checkHistory(of, [operation] as never, { statesMax: 9 });
      expect(check, message).toThrow(TypeError);
      expect(check, message).toThrow(message);
    }
    expect(() => registerModel(new Map() as never)).toThrow("initial value must be a string");
  });
});
