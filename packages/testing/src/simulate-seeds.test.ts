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

it.each([1, 2, 3, 5])(
  "under the default faults of simulate, no call fails and no effect runs out of attempts, on %i nodes",
  async (nodes) => {
    const { seeds, faults } = await simulate({
      machines: [job],
      nodes,
      seeds: 60,
      scenario: scenarioWith(false),
      invariant,
    });
    expect(seeds).toBe(60);
    expect(Object.keys(faults)).toHaveLength(nodes === 2 ? 3 : 5);
  },
);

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

it.each(["crash", "partition"] as const)(
  "recovery from an injected fault does not undo a %s that the scenario caused",
  async (fault) => {
    await simulate({
      machines: [job],
      nodes: 1,
      seeds: 30,
      faults: ["node-crash", "partition"],
      async scenario(cluster) {
        cluster.client.work(job);
        await cluster.client.machine(job, "a").execute("start");
        await cluster.sleep(50);
        cluster[fault]("n1");
        await cluster.sleep("5s");
        await expect(cluster.client.get("key")).rejects.toMatchObject({ outcome: "not-applied" });
        cluster.heal();
        cluster.restart("n1");
      },
      invariant() {},
    });
  },
);

it("simulate reports the seed of a scenario that waits for a lock forever", async () => {
  const scenario = async ({ client }: SimulatedCluster) => [await client.lock("a"), await client.lock("a")];
  await expect(simulate({ machines: [], nodes: 1, scenario, invariant() {} })).rejects.toThrow(
    /^seed 1 failed in the scenario: .*has waited for 1h of virtual time/,
  );
});
