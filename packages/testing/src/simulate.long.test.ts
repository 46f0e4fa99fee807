import { expect, it } from "vitest";
import { type SimulatedCluster, simulate } from "./index.ts";
import { job } from "./job.test-support.ts";

const ids = ["a", "b", "c", "d"];

function scenarioWith(isIdempotent: boolean) {
  return async ({ client, random, sleep }: SimulatedCluster): Promise<void> => {
    client.work(job);
    for (const id of ids) {
      await client.machine(job, id).execute("start", undefined, isIdempotent ? { idempotencyKey: id } : {});
      await sleep(random() * 100);
    }
  };
}

async function invariant({ client }: SimulatedCluster): Promise<void> {
  for (const id of ids) expect((await client.machine(job, id).get()).state).toMatch(/^done/);
}

it.each([1, 2, 3, 5])("the default faults fail no call and exhaust no effect, on %i nodes", async (nodes) => {
  const { seeds, faults } = await simulate({
    machines: [job],
    nodes,
    seeds: 60,
    scenario: scenarioWith(false),
    invariant,
  });
  expect(seeds).toBe(60);
  expect(Object.keys(faults)).toHaveLength(nodes === 2 ? 3 : 5);
});

it("lost responses fail a scenario unless its calls have idempotency keys", async () => {
  const options = {
    machines: [job],
    seeds: 60,
    faults: ["lost-response", "node-crash", "partition"],
    invariant,
  } as const;
  await expect(simulate({ ...options, scenario: scenarioWith(false) })).rejects.toThrow("Pass an idempotencyKey");
  const { faults } = await simulate({ ...options, scenario: scenarioWith(true) });
  expect(faults["lost-response"]).toBeGreaterThan(0);
});
