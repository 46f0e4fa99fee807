import { expect, it } from "vitest";
import { selectCells } from "../arguments.ts";
import { type Rotation, runRepetition } from "./rotation.ts";
import { RECORD_TTL_MS, workloads } from "./workloads.ts";

function createRotation(failingSystem?: string) {
  const events: string[] = [];
  const warmUpsMs: number[] = [];
  const open = new Set<string>();
  const rotation: Rotation = {
    repetitions: 2,
    jitWarmUpMs: 10,
    warmUpMs: 1,
    measureMs: 2,
    systems: ["a", "b"].map((name) => ({ name, version: "", build: undefined })),
    async deploy({ name }) {
      open.add(name);
      events.push(`start ${name}`);
      return {
        async measure(_workload, { warmUpMs }) {
          if (name === failingSystem) throw new Error("no quorum");
          warmUpsMs.push(warmUpMs);
          return { metrics: {}, errors: {} };
        },
        async close() {
          if (open.delete(name)) events.push(`stop ${name}`);
        },
      };
    },
    record: ({ id }, { contender }) => void events.push(`${id} ${contender}`),
  };
  return { rotation, events, warmUpsMs, open };
}

it("runRepetition alternates the systems on fresh clusters, and reverses their order in the next repetition", async () => {
  const { rotation, events } = createRotation();
  for (const repetition of [1, 2]) await runRepetition(rotation, selectCells(workloads, ["plain/*"]), repetition);
  expect([events.slice(0, 8), events.slice(8)]).toEqual([
    ["start a", "plain/put a", "start b", "plain/put b", "plain/get a", "stop a", "plain/get b", "stop b"],
    ["start b", "plain/put b", "start a", "plain/put a", "plain/get b", "stop b", "plain/get a", "stop a"],
  ]);
});

it("runRepetition measures the steady state only after records have begun to expire", async () => {
  const { rotation, warmUpsMs } = createRotation();
  await runRepetition(rotation, selectCells(workloads, ["steady/*"]), 1);
  expect(warmUpsMs.map((ms) => ms > RECORD_TTL_MS)).toEqual([true, true]);
});

it("runRepetition stops every cluster if a measurement fails", async () => {
  const { rotation, open } = createRotation("b");
  await expect(runRepetition(rotation, selectCells(workloads, ["plain/*"]), 1)).rejects.toThrow("no quorum");
  expect([...open]).toEqual([]);
});
