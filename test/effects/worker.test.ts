import type { WorkOptions } from "@quorate/client";
import { type AnyHandlers, type Effect, defineMachine, reject } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";

const job = defineMachine({
  name: "job",
  initial: [] as unknown[],
  transitions: {
    start: { input: z.any(), apply: (state, effects) => ({ state, effects }) },
    note: { internal: true, input: z.unknown(), apply: (state, input) => ({ state: [...state, input ?? "nothing"] }) },
  },
  handlers: { greet: (name: string) => `hello ${name}` },
});

const hour = { timeoutMs: 3_600_000 };
const once = { retry: { attempts: 1 } };

async function setUp() {
  const cluster = await testCluster({ machines: [job] });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const errors: unknown[] = [];
  const onError = (error: unknown): number => errors.push(error);
  /** The reasons for which handlers of the type `wait` were aborted. */
  const aborts: string[] = [];
  const wait: AnyHandlers[string] = (_, { signal }) =>
    new Promise((_resolve, fail) => {
      signal.addEventListener("abort", () => {
        aborts.push(String(signal.reason));
        fail(signal.reason as Error);
      });
    });
  return {
    cluster,
    errors,
    aborts,
    work: (handlers: AnyHandlers = { wait }, options: WorkOptions = {}) =>
      client.work(job, handlers, { onError, ...options }),
    start: (id: string, effect: Effect | null) =>
      client.machine("job", id).execute("start", { x: effect && { onDone: "note", onError: "note", ...effect } }),
    state: async (id: string) => (await client.machine(job, id).get()).state,
  };
}

it("a worker runs the machine definition's handlers unless it overrides them", async () => {
  const { cluster, work, start, state } = await setUp();
  const worker = work({ nothing: () => {} });
  await Promise.all([start("1", { type: "greet", input: "ann" }), start("2", { type: "nothing" })]);
  await cluster.settle();
  await worker.close();
  work({ greet: (_, { id, attempt }) => [id, attempt] });
  await start("1", { type: "greet" });
  await cluster.settle();
  expect([await state("1"), await state("2")]).toEqual([["hello ann", ["1", 1]], ["nothing"]]);
});

it("a worker runs no more handlers than its concurrency, and refills a free slot promptly", async () => {
  const { cluster, work, start } = await setUp();
  await Promise.all(Array.from({ length: 30 }, (_, id) => start(String(id), { type: "slow" })));
  let [running, most, runs] = [0, 0, 0];
  const slowHandler = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await cluster.sleep(1_000);
    [running, runs] = [running - 1, runs + 1];
  };
  const startedAt = cluster.now;
  work({ slow: slowHandler }, { concurrency: 3 });
  await cluster.settle();
  expect([most, runs]).toEqual([3, 30]);
  expect(cluster.now - startedAt).toBeLessThan(12_000);
});

it("a handler's exception is passed to onError of both the worker and the effect", async () => {
  const { cluster, work, start, state, errors } = await setUp();
  const circular: Record<string, unknown> = {};
  circular["self"] = circular;
  const thrown: Record<string, () => unknown> = {
    error: () => Object.assign(new RangeError("too far"), { code: "E_FAR", km: 3, circular, big: "x".repeat(20_000) }),
    text: () => "plain",
    rejection: () => reject("DECLINED", { bank: 1 }),
    unprintable: () => Object.assign(Object.create(null) as object, { circular }),
  };
  work({
    fail(kind: string) {
      throw thrown[kind]?.();
    },
  });
  for (const id of Object.keys(thrown)) await start(id, { type: "fail", input: id, retry: { attempts: 2 } });
  await cluster.settle();
  expect((await Promise.all(Object.keys(thrown).map(state))).flat()).toEqual([
    { message: "too far", code: "E_FAR", attempts: 2, data: { name: "RangeError", code: "E_FAR", km: 3 } },
    { message: "plain", attempts: 2, data: "plain" },
    { message: "DECLINED", code: "DECLINED", attempts: 1, data: expect.objectContaining({ details: { bank: 1 } }) },
    { message: "the handler threw a value that cannot be described", attempts: 2 },
  ]);
  expect(errors).toHaveLength(7);
});

it("a handler's signal is aborted on timeout and on cancellation, even if the worker has no free slot", async () => {
  const { cluster, work, start, state, aborts } = await setUp();
  work(undefined, { concurrency: 1 });
  await start("1", { type: "wait", timeoutMs: 2_000, ...once });
  await cluster.settle();
  await start("2", { type: "wait", ...hour });
  await cluster.advance("1s");
  await start("2", null);
  await cluster.advance(500);
  expect(aborts).toEqual(["TimeoutError: the attempt timed out after 2000 ms", "AbortError: the effect was cancelled"]);
  expect([await state("1"), await state("2")]).toMatchObject([[{ code: "EFFECT_TIMEOUT" }], []]);
});

it("a worker frees the slot of a handler that ignores its abort signal", async () => {
  const { cluster, work, start, state } = await setUp();
  work({ hang: (_, { attempt }) => (attempt === 1 ? cluster.sleep("1h") : "done") }, { concurrency: 1 });
  await start("1", { type: "hang", timeoutMs: 1_000 });
  await cluster.advance("10s");
  expect(await state("1")).toEqual(["done"]);
});

it("a worker keeps its claim on a long-running effect while nodes restart", async () => {
  const { cluster, work, start, state } = await setUp();
  work({ long: (_, { attempt, signal }) => cluster.sleep("3m").then(() => [attempt, signal.aborted]) });
  await start("1", { type: "long", ...hour });
  for (const node of cluster.nodes) {
    cluster.crash(node);
    await cluster.advance("15s");
    cluster.restart(node);
    await cluster.advance("5s");
    cluster.partition(node);
    await cluster.advance("15s");
    cluster.heal();
    await cluster.advance("5s");
  }
  await cluster.settle();
  expect(await state("1")).toEqual([[1, false]]);
});

it("a partitioned worker aborts its handler before another worker gets the effect", async () => {
  const { cluster, work, start, state, aborts } = await setUp();
  const worker = work();
  await start("1", { type: "wait", ...hour });
  await cluster.advance("5s");
  cluster.partition(worker);
  work({ wait: (_, { attempt }) => [attempt, aborts.length] });
  await cluster.advance("12s");
  expect(await state("1")).toEqual([[2, 1]]);
});

it("a worker reports its result after an outage instead of running the effect again", async () => {
  const { cluster, work, start, state } = await setUp();
  let runs = 0;
  const worker = work({ slow: () => cluster.sleep("2s").then(() => ++runs) });
  await start("1", { type: "slow" });
  await cluster.sleep("1s");
  cluster.partition(worker);
  await cluster.advance("20s");
  cluster.heal();
  await cluster.settle();
  await cluster.advance("10s");
  expect([await state("1"), runs]).toEqual([[1], 1]);
});

it("a worker that is closed or aborted releases its effects without using up an attempt", async () => {
  const { cluster, work, start, state, aborts, errors } = await setUp();
  await start("1", { type: "wait", ...hour, ...once });
  const worker = work();
  await cluster.advance("1s");
  await worker.close();
  const stop = new AbortController();
  work(undefined, { signal: stop.signal });
  await cluster.advance("1s");
  stop.abort();
  work({ wait: (_, { attempt }) => attempt });
  await cluster.advance("1s");
  expect([await state("1"), aborts.length, errors]).toEqual([[1], 2, []]);
});

it("a closing worker keeps its claims during a grace period that exceeds its TTL", async () => {
  const { cluster, work, start, state } = await setUp();
  const worker = work({ slow: (_, { signal }) => cluster.sleep("40s").then(() => signal.aborted) });
  await start("1", { type: "slow", ...hour, ...once });
  await cluster.advance("1s");
  await worker.close({ graceMs: 60_000 });
  expect(await state("1")).toEqual([false]);
});

it("closing a worker again can shorten the grace period, but not extend it", async () => {
  const { cluster, work, start, aborts } = await setUp();
  const worker = work();
  await start("1", { type: "wait", ...hour });
  await cluster.advance("1s");
  const closes = [worker.close({ graceMs: 60_000 }), worker.close()];
  await cluster.sleep("5s");
  closes.push(worker.close({ graceMs: 2_000 }), worker.close({ graceMs: 30_000 }));
  await cluster.sleep("1s");
  expect(aborts).toEqual([]);
  await cluster.sleep("2s");
  expect(aborts).toEqual(["AbortError: the worker was closed"]);
  await Promise.all(closes);
});

it("an effect that crashes its worker fails without failing the effects claimed with it", async () => {
  const { cluster, work, start, state } = await setUp();
  const ids = Array.from({ length: 16 }, (_, id) => String(id));
  await Promise.all(ids.map((id) => start(id, { type: "parse" })));
  await cluster.advance("1s");
  const worker = work({
    async parse(_, { id }) {
      if (id === "7") cluster.crash(worker);
      await cluster.sleep(200);
      return "parsed";
    },
  });
  // A supervisor restarts the worker after its lease has expired.
  for (let round = 0; round < 6; round++) {
    await cluster.advance("15s");
    cluster.restart(worker);
  }
  await cluster.settle();
  const lost = { code: "WORKER_LOST", attempts: 5 };
  expect((await Promise.all(ids.map(state))).flat()).toMatchObject(ids.map((id) => (id === "7" ? lost : "parsed")));
});

it("a worker reports an unknown machine and keeps trying, even if onError throws", async () => {
  const { cluster, errors } = await setUp();
  const onError = (error: unknown): void => {
    if (errors.push(error) === 1) throw new Error("a mistake in onError");
  };
  cluster.client.work("other", { greet: () => {} }, { onError });
  await cluster.advance("2s");
  expect(errors.slice(0, 2)).toMatchObject([{ reason: "UNKNOWN_MACHINE" }, { reason: "UNKNOWN_MACHINE" }]);
  expect(errors.length).toBeLessThan(10);
});

it("client.work rejects invalid options and handlers", async () => {
  const { cluster, work } = await setUp();
  expect(() => work({}, { concurrency: 0 })).toThrow("concurrency must be an integer between 1 and 1000, got 0");
  expect(() => work({}, { ttlMs: 10 })).toThrow("ttlMs must be an integer between 1000 and 86400000, got 10");
  expect(() => work({}, { limit: 1 } as WorkOptions)).toThrow("unknown option limit");
  expect(() => work({ greet: 1 as never })).toThrow('the handler for "greet" must be a function, got number');
  expect(() => cluster.client.work("job", {})).toThrow("a worker needs a handler");
});

it("a failing effect is retried for weeks of virtual time", async () => {
  const { cluster, work, start, state } = await setUp();
  const dayMs = 86_400_000;
  work({ flaky: (_, { attempt }) => (attempt < 20 ? Promise.reject(new Error("busy")) : cluster.now) });
  await start("1", { type: "flaky", retry: { attempts: 20, delayMs: dayMs, maxDelayMs: dayMs } });
  await cluster.settle({ timeout: "30d" });
  const [finishedAt] = await state("1");
  expect(cluster.now - Number(finishedAt)).toBeLessThan(2_000);
});
