import { type AnyMachine, defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { readPendingWork } from "../instances/pending-work.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { JobCluster, job } from "./effects.test-support.ts";

const names = ["a", "b", "c"] as const;

/** Later versions of `job` that cannot run the result of its effects. */
const removed = defineMachine({ name: "job", initial: [], transitions: { other: { apply: (state) => ({ state }) } } });
const stricter = defineMachine({
  name: "job",
  initial: [],
  transitions: { note: { input: z.number(), apply: (state) => ({ state }) } },
});

/** Starts and claims an effect, and then replaces the code of all nodes. */
async function claimThenRedeploy(machine: AnyMachine, input?: string) {
  const jobs = await JobCluster.start();
  const deploy = (name: string, code: AnyMachine): Promise<void> =>
    jobs.nodes.node(name).code.replace({ load: async () => inlineMachines([code]) }, new AbortController().signal);
  await jobs.startEffects("1", { x: { timeoutMs: 3_000, input } });
  const effect = await jobs.claimOne();
  for (const name of names) await deploy(name, machine);
  return { jobs, effect, deploy };
}

const waitUntilEffectsEnd = (jobs: JobCluster) =>
  jobs.nodes.cluster.waitUntil(async () => (await jobs.pendingEffects("1")).length === 0);

describe("R34: an effect result whose transition the receiving node cannot run", () => {
  it.each([
    ["UNKNOWN_TRANSITION", removed],
    ["INVALID_ARGUMENT", stricter],
  ])("does not repeat the handler, and fails with %s after an hour", async (reason, machine) => {
    const { jobs, effect } = await claimThenRedeploy(machine);
    expect([await jobs.complete("a", effect, "sent"), await jobs.complete("b", effect, "again")]).toEqual([
      true,
      false,
    ]);
    expect((await jobs.poll("a")).effects).toEqual([]);
    expect(await jobs.failureCauses()).toEqual([]);
    expect((await readPendingWork(jobs.nodes.node("a"), "job", "1", Infinity)).effects).toMatchObject([
      { isRunning: false, error: 'the handler has finished, but transition "note" cannot run yet' },
    ]);
    for (const name of names) jobs.nodes.cluster.host(name).wallErrorMs = 3_600_000;
    await waitUntilEffectsEnd(jobs);
    expect(await jobs.failureCauses()).toMatchObject([{ reason }]);
  });

  it("is applied by a node that has the code", async () => {
    const { jobs, effect, deploy } = await claimThenRedeploy(removed);
    await deploy("c", job);
    await jobs.complete("a", effect, "sent");
    await waitUntilEffectsEnd(jobs);
    expect([await jobs.state("1"), await jobs.failureCauses()]).toEqual([["sent"], []]);
  });

  it("is stored and applied later if it is a permanent error", async () => {
    const { jobs, effect, deploy } = await claimThenRedeploy(removed);
    expect(await jobs.fail("a", effect, { permanent: true, code: "BAD" })).toBe(true);
    await deploy("c", job);
    await waitUntilEffectsEnd(jobs);
    expect(await jobs.state("1")).toMatchObject([{ code: "BAD", attempts: 1 }]);
  });

  it("is not applied after the effect was cancelled", async () => {
    const { jobs, effect, deploy } = await claimThenRedeploy(removed);
    await jobs.complete("a", effect, "sent");
    for (const name of names) await deploy(name, job);
    await jobs.startEffects("1", { x: null });
    await jobs.sleep(30_000);
    expect([await jobs.state("1"), await jobs.failureCauses()]).toEqual([[], []]);
  });

  it("fails immediately if the instance has no space for it", async () => {
    const { jobs, effect } = await claimThenRedeploy(removed, "i".repeat(150_000));
    expect(await jobs.complete("a", effect, "o".repeat(120_000))).toBe(true);
    expect([await jobs.pendingEffects("1"), await jobs.failureCauses()]).toMatchObject([
      [],
      [{ reason: "MACHINE_OUTDATED" }],
    ]);
  });
});
