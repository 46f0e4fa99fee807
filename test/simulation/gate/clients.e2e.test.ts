import { expect, it } from "vitest";
import { runChecks, seedRange } from "../checks.ts";
import { pinnedChecks } from "./pinned.ts";

it("the client simulation finds no violation in its first 30 seeds, or in a seed that kills a mutant", async () => {
  expect(await runChecks([...seedRange("client-simulation", 1, 30), ...pinnedChecks("client-simulation")])).toEqual([]);
});
