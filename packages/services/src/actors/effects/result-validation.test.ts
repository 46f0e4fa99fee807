import { defineMachine } from "@quorate/machine";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { JobCluster } from "./effects.test-support.ts";

const job = defineMachine({
  name: "job",
  initial: "",
  transitions: {
    start: { input: z.any(), apply: (state, { effects }) => ({ state, effects }) },
    note: { input: z.string().transform((text) => `${text}!`), apply: (_, text) => ({ state: text }) },
  },
});

/** Completes an effect on nodes whose runner validates a result when it applies it, as the sandbox does. */
async function complete(output: unknown) {
  const hosted = { ...inlineMachines([job]).get("job")!, acceptsUncheckedInput: true as const };
  const jobs = new JobCluster(
    await StandbyCluster.of(["a"], { optionsOf: () => ({ machines: new Map([["job", hosted]]) }) }),
  );
  await jobs.startEffects("1", { x: {} });
  const check = vi.spyOn(hosted, "check");
  await jobs.complete("a", await jobs.claimOne(), output);
  return { state: await jobs.state("1"), failures: await jobs.failureCauses(), checks: check.mock.calls.length };
}

it("a valid result passes through its schema once, without a separate check", async () => {
  expect(await complete("sent")).toEqual({ state: "sent!", failures: [], checks: 0 });
});

it("an invalid result changes no state, and its failure gives the cause", async () => {
  const failure = { reason: "INVALID_ARGUMENT", message: expect.stringContaining("expected string") };
  expect(await complete(5)).toMatchObject({ state: "", failures: [failure] });
});
