import { expect, it } from "vitest";
import { runSlicedRepetition, type SlicedRotation } from "./slices.ts";
import { actorWorkloads } from "./workloads.ts";

it("runSlicedRepetition reverses the order after each round of slices, and numbers the rounds across repetitions", async () => {
  const events: string[] = [];
  const rotation: SlicedRotation = {
    repetitions: 2,
    jitWarmUpMs: 1,
    slices: 2,
    sliceMs: 1,
    systems: ["a", "b"].map((name) => ({ name, version: "", build: undefined })),
    deploy: async () => ({
      measure: async () => ({ metrics: {}, errors: {} }),
      close: async () => void events.push("stop"),
    }),
    record: (_workload, { contender, repetition }) => void events.push(`${contender}${repetition}`),
  };
  for (const repetition of [1, 2]) await runSlicedRepetition(rotation, actorWorkloads.slice(0, 1), repetition);
  expect(events.join(" ")).toBe("a1 b1 b2 a2 stop stop b3 a3 a4 b4 stop stop");
});
