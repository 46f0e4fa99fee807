// @isolated: replaces globals
import { setTimeout as realSleep } from "node:timers/promises";
import { afterEach, expect, it, vi } from "vitest";
import { type SimulateOptions, type SimulatedCluster, SimulationError, simulate } from "./index.ts";
import { job } from "./job.test-support.ts";

afterEach(() => void vi.unstubAllEnvs());

/** Runs three jobs, and returns a log of their handler runs. */
async function scenario(cluster: SimulatedCluster, io: () => Promise<unknown> = async () => {}) {
  const runs: string[] = [];
  cluster.client.work(job, {
    async run(_, { id, effectId, attempt }) {
      runs.push(`${id} ${effectId} ${attempt} ${cluster.now}`);
      await io();
      return attempt;
    },
  });
  await io();
  await Promise.all(["a", "b", "c"].map((id) => cluster.client.machine(job, id).execute("start")));
  return runs;
}

function expectFailure<Result>(options: Omit<SimulateOptions<Result>, "machines">): Promise<SimulationError> {
  return simulate({ machines: [job], ...options }).then(
    () => expect.unreachable("the simulation passed"),
    (error: unknown) => (error instanceof SimulationError ? error : Promise.reject(error as Error)),
  );
}

it.each(["worker-crash", "lost-completion"] as const)(
  "simulate reruns a handler after an injected %s, and reproduces the failing seed with QUORATE_SEED",
  async (fault) => {
    const options = {
      nodes: 1,
      seeds: 20,
      faults: [fault],
      scenario,
      invariant: (_: unknown, runs: string[]) => runs.length === 3,
    };
    const { seed, message, faults } = await expectFailure(options);
    expect(message).toContain(`seed ${seed} failed in the invariant: the invariant returned false`);
    expect(message).toContain(`QUORATE_SEED=${seed}`);
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set([fault]));
    vi.stubEnv("QUORATE_SEED", String(seed));
    expect((await expectFailure({ ...options, seeds: [1_000] })).message).toBe(message);
  },
);

it("simulate produces the same run for the same seed, regardless of how long real I/O takes", async () => {
  const logs: string[] = [];
  await simulate({
    machines: [job],
    seeds: [3, 3, 4],
    scenario: (cluster) => scenario(cluster, () => realSleep(Math.random() * 20)),
    invariant: ({ now, random }, runs) => void logs.push([...runs, now, random()].join()),
  });
  expect(logs[1]).toBe(logs[0]);
  expect(logs[2]).not.toBe(logs[0]);
});

it("simulate reports a scenario that throws, or that never ends", async () => {
  const [cause, invariant] = [new Error("broken"), () => {}];
  expect(await expectFailure({ seeds: [5], scenario: () => Promise.reject(cause), invariant })).toMatchObject({
    seed: 5,
    cause,
  });
  const { message } = await expectFailure({ scenario: () => new Promise(() => {}), invariant });
  expect(message).toContain("seed 1 failed in the scenario: it did not finish");
});

it("simulate does not restart a worker that the scenario crashes during an injected crash", async () => {
  const { faults } = await simulate({
    machines: [job],
    nodes: 1,
    seeds: 10,
    faults: ["worker-crash"],
    async scenario({ client, crash, sleep }) {
      const worker = client.work(job);
      await client.machine(job, "a").execute("start");
      await sleep(500);
      crash(worker);
      await client.machine(job, "b").execute("start");
    },
    invariant: async ({ client }) => (await client.machine(job, "b").get()).state === "running",
  });
  expect(faults["worker-crash"]).toBeGreaterThan(0);
});

it("simulate rejects invalid options", async () => {
  const expectInvalid = (options: object, message: string) =>
    expect(simulate({ machines: [], scenario() {}, invariant() {}, ...options })).rejects.toThrow(message);
  await expectInvalid({ seeds: 0 }, "seeds must be a positive count");
  await expectInvalid({ seeds: [] }, "seeds must be a positive count");
  await expectInvalid({ seed: 1 }, "unknown option seed (did you mean seeds?)");
  await expectInvalid({ faults: ["fire"] }, "faults must be an array of node-crash");
  await expectInvalid({ invariant: undefined }, "invariant must be a function, got undefined");
  vi.stubEnv("QUORATE_SEED", "x");
  await expectInvalid({}, "QUORATE_SEED must be a non-negative integer, got 'x'");
  vi.stubEnv("QUORATE_SEEDS", "1000");
  await expectInvalid({}, "did you mean QUORATE_SEED?");
  vi.unstubAllEnvs();
});
