import { describe, expect, it } from "vitest";
import { isStructurallyEqual, valueKey } from "./keys.ts";
import { interpret } from "./language.test-support.ts";
import type { Value } from "./types.ts";
import { copyValue, describeValue, ValueError } from "./values.ts";

const loop: Value[] = [];
loop.push(loop);

describe("interpreter values", () => {
  it("are deep-copied without shared references", () => {
    const inner = { ballot: 1 };
    const copy = copyValue({ a: inner, b: [inner, undefined, null] }) as { a: Value; b: Value[] };
    expect(copy).toStrictEqual({ a: { ballot: 1 }, b: [{ ballot: 1 }, undefined, null] });
    expect(copy.a).not.toBe(inner);
    expect(copy.a).not.toBe(copy.b[0]);
  });

  it("cannot be copied if they contain a function, are cyclic or are too large", () => {
    const f = interpret("function run() { return run; }");
    expect(() => copyValue({ f })).toThrow("Cannot send or copy the function run");
    expect(() => copyValue(loop)).toThrow(ValueError);
    expect(() => copyValue(Array.from({ length: 60_000 }, () => []))).toThrow("more than 50000 values");
    const shared = Array.from({ length: 10_000 }, () => 1);
    expect(() => copyValue(shared.map(() => shared))).toThrow("more than 50000 values");
  });

  it("have equal fingerprints only if they are structurally equal", () => {
    const values: readonly Value[] = [
      undefined,
      null,
      true,
      false,
      0,
      -0,
      1,
      "",
      "1",
      "u",
      [],
      {},
      [1],
      [[1]],
      [1, 1],
      [11],
      { a: 1 },
      { a: "1" },
      { a: undefined },
      { b: 1 },
      { a: 1, b: 2 },
      { a: { b: 2 } },
      { ab: 1 },
      ["a", "b"],
      ["ab"],
      ["", "ab"],
      '"1:a',
      [[], []],
      [[[]]],
    ];
    expect(new Set(values.map(valueKey)).size).toBe(values.length);
    expect(values.map((value) => valueKey(copyValue(value)))).toStrictEqual(values.map(valueKey));
    expect(() => valueKey(loop)).toThrow(ValueError);
    let shared: Value = [];
    for (let depth = 0; depth < 60; depth += 1) shared = [shared, shared];
    expect(() => valueKey(shared)).toThrow("more than 50000 values");
  });

  it("can be compared structurally even if they are cyclic", () => {
    const cyclicList = (inside: Value): Value => {
      const made: Value[] = [inside];
      made.push(made);
      return made;
    };
    expect(isStructurallyEqual(cyclicList(1), cyclicList(1))).toBe(true);
    expect(isStructurallyEqual(cyclicList(1), cyclicList(2))).toBe(false);
    expect(isStructurallyEqual(cyclicList(1), 1)).toBe(false);
    expect(isStructurallyEqual({ a: [1] }, { a: [1] })).toBe(true);
  });

  it("are formatted as text that never exceeds the length limit", () => {
    const f = interpret("function promise() {} function run() { return [promise, () => 1]; }");
    expect(describeValue({ ballot: 101, value: undefined, "a b": [null, "x\n", -0], f, none: {} })).toBe(
      '{ ballot: 101, value: undefined, "a b": [null, "x\\n", -0], f: [promise(), function()], none: {} }',
    );
    for (const large of [
      loop,
      "x".repeat(10_000),
      Array.from({ length: 9000 }, (_, i) => i),
      { a: { b: { c: "long" } } },
    ]) {
      expect(describeValue(large, 20).length).toBeLessThanOrEqual(20);
    }
    expect(describeValue([1, 2, 3, 4, 5, 6], 10)).toBe("[1, 2, 3,…");
  });
});
