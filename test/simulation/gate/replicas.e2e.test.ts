import { expect, it } from "vitest";
import { runChecks, seedRange } from "../checks.ts";
import { pinnedChecks } from "./pinned.ts";

it("the replica simulator finds no violation in its first 200 seeds, or in a seed that kills a mutant", async () => {
  const checks = [...seedRange("simulator", 1, 200), ...pinnedChecks("simulator"), ...pinnedChecks("lock-simulation")];
  expect(await runChecks(checks)).toEqual([]);
});

it("the replica simulator finds no violation in 20 seeds whose nodes use conditional accepts", async () => {
  const checks = seedRange("simulator", 84_000_000, 40).filter(({ seed }) => seed % 2 === 1);
  expect(await runChecks(checks)).toEqual([]);
});

it("the replica simulator decides a history in which an outage left 25 outcomes unknown", async () => {
  expect(await runChecks([{ by: "simulator", seed: 56009311 }])).toEqual([]);
});
