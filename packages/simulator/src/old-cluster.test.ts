import { expect, it } from "vitest";
import { planOfSeed, planWith, runSeed } from "./index.ts";

const plain = { upgrades: 1, witness: false, birth: "form", nodes: 3, isolation: false, transfer: "none" };

it.each([1, 3, 6])("R26: a cluster with data of format level %i raises its level under faults", async (firstLevel) => {
  const plan = planWith(planOfSeed(firstLevel), { ...plain, firstLevel, operations: 30 });
  const { violation, situations } = await runSeed(firstLevel, { plan });
  expect(violation).toBeUndefined();
  expect(situations).toContain("a cluster raised its level by itself");
});
