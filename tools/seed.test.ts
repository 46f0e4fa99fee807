import fc from "fast-check";
import { expect, it } from "vitest";
import { chooseSeed } from "./seed.ts";

it('uses a fixed seed unless SEED is a number or "random"', () => {
  expect([undefined, "", "0", "2108777209"].map(chooseSeed)).toEqual([1, 1, 0, 2108777209]);
  expect(new Set(Array.from({ length: 5 }, () => chooseSeed("random"))).size).toBeGreaterThan(1);
});

it.each(["-1", "1.5", "abc", "2147483648"])("rejects SEED=%s", (text) => {
  expect(() => chooseSeed(text)).toThrow(text);
});

it("applies SEED to property tests that pass no seed of their own", () => {
  expect(fc.check(fc.property(fc.integer(), () => true)).seed).toBe(Number(process.env["SEED"]));
});
