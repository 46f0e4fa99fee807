import * as fc from "fast-check";
import { expect, it } from "vitest";
import { chooseSeed } from "./seed.ts";

it('chooseSeed returns a fixed seed unless SEED is a number or "random"', () => {
  expect([undefined, "", "0", "2108777209"].map(chooseSeed)).toEqual([1, 1, 0, 2108777209]);
  expect(new Set(Array.from({ length: 5 }, () => chooseSeed("random"))).size).toBeGreaterThan(1);
});

it.each(["-1", "1.5", "abc", "2147483648"])("chooseSeed rejects SEED=%s", (text) => {
  expect(() => chooseSeed(text)).toThrow(text);
});

it("property tests without a seed of their own use SEED", async () => {
  const failing = fc.assert(fc.property(fc.integer(), () => false));
  await expect(failing).rejects.toThrow(`seed: ${process.env["SEED"]},`);
});
