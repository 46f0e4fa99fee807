import { expect, it } from "vitest";
import { Operator } from "./operator.ts";
import { createScenario, defineScenarios, degraded, expectHealthy, keysEach, prepareSite } from "./scenarios.ts";

defineScenarios(degraded);

it("the commands that a failed backup prints recover the data of the only remaining voter", async () => {
  const site = await prepareSite(createScenario(degraded, {}));
  await site.injectFaults({ n2: "dead", w1: "dead" });
  const { code, stderr } = await site.cli(["backup", "save", site.file("never.backup"), "--timeout", "2s"]);
  expect([code, stderr]).toEqual([7, expect.stringMatching(/`quorate export FILE`.*`quorate rescue DIR /)]);
  expect((await site.cli(["export", "--prefix", `late/${site.round}/`])).stdout.trim().split("\n")).toHaveLength(
    keysEach,
  );
  const operator = new Operator(site, "");
  await operator.repair();
  expect(operator.followed).toEqual([expect.stringContaining("quorate rescue")]);
  await expectHealthy(site, ["early", "late"]);
});
