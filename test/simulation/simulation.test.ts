// @isolated: replaces globals
import { expect, it } from "vitest";
import { runTwice } from "./run.ts";
import { runSeeds, formatViolation } from "./summary.ts";

const firstSeed = Number(process.env["SEED"]);

it("the client simulation finds no violation in a few seeds", async () => {
  const { violations, counts } = await runSeeds(firstSeed + 1, firstSeed + 3);
  expect(violations.map(formatViolation)).toEqual([]);
  expect(counts["outcome applied"]).toBeGreaterThan(0);
});

it("the client simulation reproduces a seed exactly, and restores the real timers, clocks and randomness", async () => {
  const captureGlobals = () => [
    setTimeout,
    setImmediate,
    Date.now,
    Math.random,
    Reflect.get(performance, "now") as unknown,
  ];
  const before = captureGlobals();
  expect((await runTwice(firstSeed)).violation).toBeUndefined();
  expect(captureGlobals()).toEqual(before);
});
