import { describe, expect, it } from "vitest";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { poll } from "../effects/poll.ts";
import { failEffect } from "../effects/results.ts";
import { deleteState } from "../instances/delete-state.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { stepOf } from "../transitions/job.ts";
import { createTestClient, dueAlarm, job } from "./failures.test-support.ts";

/** The longest version makes the metadata as large as it can be. */
const machines = inlineMachines([{ ...job, version: Number.MAX_SAFE_INTEGER, migrate: (state) => state }]);

/** Results with one item of work, whose transition rejects until its instance has the note "open". */
const work = {
  alarm: (input: string) => ({ alarms: { wake: dueAlarm("gated", input) } }),
  message: (input: string) => ({ send: [{ machine: "job", id: "b", transition: "gated", input, version: 1 }] }),
  effect: (input: string) => ({ effects: { run: { type: "t", input, retry: { attempts: 2, delayMs: 0 } } } }),
};

/** Returns the largest size up to `limit` for which `fits` is true. It must be true for 0. */
function findLargestSize(limit: number, fits: (size: number) => boolean): number {
  let [low, high] = [0, limit + 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (fits(middle)) low = middle;
    else high = middle;
  }
  return low;
}

describe.each([1_024, 2 * 1024 * 1024])("failure records with a value size limit of %i bytes", (valueBytesMax) => {
  it.each(["alarm", "message", "effect"] as const)(
    "a maximum-size %s of a maximum-size instance can fail, be retried by another user, and be discarded",
    async (kind) => {
      const cluster = await VirtualCluster.of(["n1"], { optionsOf: () => ({ machines, valueBytesMax }) });
      const node = withCaller(cluster.node("n1"), system);
      const { run, list, firstId, discard, soon, pending } = createTestClient(node);
      const resultOf = (input: number, state: number) => ({
        ...work[kind]("x".repeat(input)),
        state: ["x".repeat(state)],
      });
      const fits = (result: object): boolean => {
        const step = stepOf("do", JSON.stringify(result), { now: node.clock.wall?.() ?? 0, seed: 2 ** 32 - 1 });
        return machines.get("job")?.change("a", step, node)(undefined).kind === "write";
      };
      const input = findLargestSize(256 * 1024, (size) => fits(resultOf(size, 0)));
      await run(
        "do",
        resultOf(
          input,
          findLargestSize(valueBytesMax - 4, (size) => fits(resultOf(input, size))),
        ),
      );

      const waitForFailure = async (): Promise<void> => {
        for (let attempt = 0; kind === "effect" && attempt < 2; attempt++) {
          const request = {
            machine: "job",
            types: ["t"],
            limit: 1,
            until: soon(),
            lease: undefined,
            running: new Map(),
            sequence: 0,
          };
          const claim = (await poll(node, request)).claimed[0]?.effect.claim ?? "";
          await failEffect(node, "machine/job/a", { claim, error: { message: "x".repeat(1_000) } }, soon());
        }
        await cluster.waitUntil(async () => (await list()).length === 1);
        expect(await pending()).toEqual({ alarms: [], messages: [], effects: [] });
      };
      await waitForFailure();
      const other = createTestClient({
        ...node,
        caller: Object.create(system, { actor: { value: "a user with a long id" } }),
      });
      expect(await other.retry(await firstId())).toBe(true);
      await waitForFailure();
      expect(await discard(await firstId())).toBe(true);
      expect(await deleteState(node, "job", "a", undefined, soon())).toBe(1);
    },
  );
});

it("R70: the failure of a rejected alarm does not expire early when the wall clock jumps by 40 days", async () => {
  const cluster = await VirtualCluster.of(["n1"], { optionsOf: () => ({ machines }) });
  const { run, list } = createTestClient(cluster.node("n1"));
  await run("do", { alarms: { rejected: dueAlarm("gated", 1), thrown: dueAlarm("crash") } });
  await cluster.waitUntil(() => cluster.node("n1").failureIndex.counts.alarm === 2);
  cluster.host("n1").wallErrorMs = 40 * 24 * 60 * 60_000;
  await cluster.sleep(8_000);
  expect([(await list()).length, cluster.node("n1").failureIndex.expiring]).toEqual([2, 1]);
});
