import { expect, it } from "vitest";
import { mutants } from "../../mutants/registry/index.ts";
import { runChecks } from "../checks.ts";
import { gateSeedsOf } from "../seed-profiles.ts";

it("the client simulation finds no violation in the first seeds of each profile", async () => {
  expect(await runChecks(gateSeedsOf("client-simulation"))).toEqual([]);
});

it("a voter takes over the effect of a lost worker although backups keep rewriting its lease's tombstone", async () => {
  expect(await runChecks([{ by: "client-simulation", seed: 128000495 }])).toEqual([]);
});

// With the explorer, this file takes about as long as the other one, which has the second core.
it("the explorer finds no violation in the states that kill a mutant", async () => {
  const checks = mutants.map(({ killer }) => killer).filter((killer) => killer.by === "explorer");
  expect(await runChecks(checks)).toEqual([]);
});
