import { expect, it } from "vitest";
import { runChecks, seedRange } from "../checks.ts";
import { pinnedChecks } from "./pinned.ts";

it("the client simulation finds no violation in its first 30 seeds, or in a seed that kills a mutant", async () => {
  expect(await runChecks([...seedRange("client-simulation", 1, 30), ...pinnedChecks("client-simulation")])).toEqual([]);
});

// With the explorer, this file takes about as long as the other two, which share the second core.
it("the explorer finds no violation in the states that kill a mutant", async () => {
  expect(await runChecks(pinnedChecks("explorer"))).toEqual([]);
});
