import { readFile } from "node:fs/promises";
import { setTimeout as realSleep } from "node:timers/promises";
import type { Worker } from "@quorate/client";
import type { AnyHandlers } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { type TestCluster, testCluster } from "./index.ts";
import { job } from "./job.test-support.ts";

const logged: unknown[] = [];
const log = { debug() {}, info() {}, warn() {}, error: (line: unknown) => void logged.push(line) };

async function start(handlersOf: (cluster: TestCluster) => AnyHandlers) {
  const cluster = await testCluster({ machines: [job], log });
  onTestFinished(cluster.close);
  const worker = cluster.client.work(job, handlersOf(cluster));
  const instance = cluster.client.machine(job, "a");
  await instance.execute("start");
  return { cluster, worker, state: async () => (await instance.get()).state };
}

it.each(["advance", "settle"] as const)(
  "cluster.%s() waits for a handler's real timers, real I/O and client calls",
  async (wait) => {
    const { cluster, state } = await start(({ client }) => ({
      async run(_, { attempt }) {
        await realSleep(150);
        await client.put("key", "value");
        await readFile(import.meta.filename);
        return attempt;
      },
    }));
    await (wait === "advance" ? cluster.advance("1h") : cluster.settle());
    expect(await state()).toBe("done in attempt 1");
  },
);

it("a handler that hangs reaches the timeout of its effect in virtual time", async () => {
  const signals: AbortSignal[] = [];
  const { cluster, state } = await start(() => ({
    run: (_, { attempt, signal }) => (attempt < 3 ? new Promise(() => signals.push(signal)) : attempt),
  }));
  await cluster.advance("29s");
  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  await cluster.settle();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
  expect(await state()).toBe("done in attempt 3");
});

it("a handler's sleep ends only when the test advances virtual time", async () => {
  const { cluster, state } = await start(({ sleep }) => ({
    run: (_, { attempt }) => sleep("20s").then(() => attempt),
  }));
  await cluster.advance("19s");
  expect(await state()).toBe("running");
  await cluster.advance("2s");
  expect(await state()).toBe("done in attempt 1");
});

it("advance() leaves later retries of an effect pending, and settle() runs them until the attempts are exhausted", async () => {
  let attempts = 0;
  const { cluster, state } = await start(() => ({ run: () => Promise.reject(new Error(`error ${++attempts}`)) }));
  await cluster.advance(0);
  expect(attempts).toBe(1);
  await expect(cluster.settle({ timeout: "100ms" })).rejects.toThrow(
    /job\/a has an unfinished effect "run" \(attempt 1, last error: .*error 1/,
  );
  await cluster.settle();
  expect(await state()).toBe("failed: error 5");
  expect(logged).toContain('worker 1: attempt 5 of effect run of instance "a" failed: Error: error 5');
});

it("a crash aborts the running handler and loses its result, and a restart repeats the effect", async () => {
  const calls: { readonly effectId: string; readonly signal: AbortSignal }[] = [];
  const { cluster, worker, state } = await start(({ sleep }) => ({
    async run(_, context) {
      calls.push(context);
      await sleep("5s");
      return context.attempt;
    },
  }));
  await cluster.advance("1s");
  cluster.crash(worker);
  expect(calls[0]?.signal.aborted).toBe(true);
  await cluster.advance("30d");
  await cluster.settle();
  expect(await state()).toBe("running");
  cluster.restart(worker);
  await cluster.settle();
  expect(await state()).toBe("done in attempt 2");
  expect(calls[1]?.effectId).toBe(calls[0]?.effectId);
});

it("a worker runs no effects while it is partitioned, or after it is closed", async () => {
  const { cluster, worker } = await start(() => ({ run: (_, { attempt }) => attempt }));
  const run = async (id: string) => {
    const instance = cluster.client.machine(job, id);
    await instance.execute("start");
    await cluster.advance("1d");
    return async () => (await instance.get()).state;
  };
  await cluster.advance("30d");
  expect(await (await run("idle"))()).toBe("done in attempt 1");
  cluster.partition(worker);
  const state = await run("cut off");
  expect(await state()).toBe("running");
  cluster.heal();
  await cluster.settle();
  expect(await state()).toBe("done in attempt 1");
  await worker.close();
  cluster.restart(worker);
  expect(await (await run("closed"))()).toBe("running");
});

it("settle() waits for the pending work of nodes that are down or starting", async () => {
  const { cluster, state } = await start(({ sleep }) => ({ run: () => sleep("1s").then(() => 0) }));
  for (const node of cluster.nodes) cluster.crash(node);
  await expect(cluster.settle({ timeout: "1s" })).rejects.toThrow("the cluster has no quorum");
  for (const node of cluster.nodes) cluster.restart(node);
  await cluster.settle();
  expect(await state()).toBe("done in attempt 0");
});

it("a worker runs the default effect handlers of its state machine", async () => {
  await using cluster = await testCluster({ machines: [job] });
  expect(() => cluster.client.work(job, { run: 1 as never })).toThrow('the handler for "run" must be a function');
  const missing = undefined as never;
  cluster.client.work(job, { run: missing });
  await cluster.client.machine(job, "a").execute("start");
  await cluster.settle();
  expect((await cluster.client.machine(job, "a").get()).state).toBe("done in attempt 0");
});

it("virtual time advances during an endless message loop", async () => {
  await using cluster = await testCluster({ machines: [job], nodes: 1 });
  await cluster.client.machine(job, "a").execute("loop");
  await expect(cluster.settle({ timeout: "50ms" })).rejects.toThrow(
    /job\/. has an undelivered message "loop" for job\/./,
  );
});

it.each([
  ["as soon as it starts", ({ partition }, worker) => partition(worker)],
  ["before a restart", ({ partition, restart }, worker) => [partition(worker), restart(worker)]],
  ["while it is down", ({ crash, partition, restart }, worker) => [crash(worker), partition(worker), restart(worker)]],
] satisfies [string, (cluster: TestCluster, worker: Worker) => unknown][])(
  "a worker that is partitioned %s runs no effects until the partition heals",
  async (_, cutOff) => {
    await using cluster = await testCluster({ machines: [job], nodes: 1 });
    const instance = cluster.client.machine(job, "a");
    await instance.execute("start");
    cutOff(cluster, cluster.client.work(job));
    await cluster.advance("1m");
    expect((await instance.get()).state).toBe("running");
    cluster.heal();
    await cluster.settle();
    expect((await instance.get()).state).toMatch(/^done/);
  },
);
