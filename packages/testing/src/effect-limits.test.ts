import { type Effect, type EffectHandler, defineMachine, effectError } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./index.ts";

const batch = defineMachine({
  name: "batch",
  initial: "",
  transitions: {
    start: { input: z.any(), apply: (state, effects: Record<string, Effect>) => ({ state, effects }) },
    failed: {
      internal: true,
      input: effectError,
      apply: (_, { code, attempts }) => ({ state: `${code} ${attempts}` }),
    },
  },
});
const log = { debug() {}, info() {}, warn() {}, error() {} };

async function setUp() {
  const cluster = await testCluster({ machines: [batch], log });
  onTestFinished(cluster.close);
  const starts: number[] = [];
  const work = (handler: EffectHandler = () => {}, concurrency = 5) =>
    cluster.client.work(
      "batch",
      { call: (input, context) => (starts.push(cluster.now), handler(input, context)) },
      { concurrency },
    );
  const start = (id: string, count: number, effect: Partial<Effect>) => {
    const effects = Array.from({ length: count }, (_, index) => [`e${index}`, { type: "call", ...effect }]);
    return cluster.client.machine(batch, id).execute("start", Object.fromEntries(effects));
  };
  return { cluster, starts, work, start };
}

it("three workers together reach a concurrency limit and a rate limit, and exceed neither", async () => {
  const { cluster, starts, work, start } = await setUp();
  let [running, peak] = [0, 0];
  const handler = async (): Promise<void> => {
    peak = Math.max(peak, ++running);
    await cluster.sleep(100);
    running--;
  };
  for (let workers = 0; workers < 3; workers++) work(handler);
  for (const id of "abcde") await start(id, 20, { limit: { concurrency: 5, rate: { count: 20, perMs: 1_000 } } });
  await cluster.settle();
  const periods = starts.slice(20).map((at, index) => at - starts.at(index)!);
  expect([starts.length, peak]).toEqual([100, 5]);
  expect(Math.min(...periods)).toBeGreaterThanOrEqual(1_000);
  expect(Math.max(...periods)).toBeLessThan(1_200);
});

it("a rate limit counts from the start of the handler, however long its input takes to migrate", async () => {
  const { cluster, starts, start } = await setUp();
  await start("a", 2, { limit: { rate: { count: 1, perMs: 1_000 } } });
  const delays = [1_500, 0];
  const next = { ...batch, version: 2, migrateEffectInput: { call: () => cluster.sleep(delays.shift()!) } };
  cluster.client.work(next, { call: () => void starts.push(cluster.now) });
  await cluster.advance("10s");
  expect(starts.at(1)! - starts.at(0)!).toBeGreaterThanOrEqual(1_000);
});

it("the pending work of an instance shows the limit of an effect", async () => {
  const { cluster, start } = await setUp();
  const limit = { key: "acme", concurrency: 1_000, rate: { count: 1_000_000, perMs: 86_400_000 } };
  await start("a", 1, { limit });
  expect((await cluster.client.pending("batch", "a")).effects).toMatchObject([{ status: "waiting", limit }]);
});

it("a limit of two per hour starts two effects each hour", async () => {
  const { cluster, starts, work, start } = await setUp();
  work();
  await start("a", 6, { limit: { rate: { count: 2, perMs: 3_600_000 } } });
  const counts = [];
  for (const duration of ["59m", "2m", "58m", "3m"] as const) {
    await cluster.advance(duration);
    counts.push(starts.length);
  }
  expect(counts).toEqual([2, 4, 4, 6]);
});

it.each([{ concurrency: 1 }, {}])(
  "the backlog of one key does not delay another key, with the limit %j",
  async (limit) => {
    const { cluster, work, start } = await setUp();
    for (const id of "abc") await start(id, 50, { limit: { ...limit, key: "busy" } });
    const ids: string[] = [];
    work((_, { id }) => (ids.push(id), cluster.sleep(100)), 2);
    while (ids.length < 5) await cluster.sleep(50);
    await start("other", 1, { limit: { ...limit, key: "quiet" } });
    await cluster.advance(500);
    expect(ids).toContain("other");
    expect(ids.indexOf("other")).toBeLessThan(15);
  },
);

it("the permits of a crashed worker are free when its lease has expired", async () => {
  const { cluster, starts, work, start } = await setUp();
  const first = work(() => cluster.sleep("1h"));
  await start("a", 4, { limit: { concurrency: 2 }, timeoutMs: 7_200_000 });
  await cluster.advance(500);
  cluster.crash(first);
  work();
  await cluster.settle();
  expect(starts).toHaveLength(6);
  expect(starts.at(2)! - starts.at(0)!).toBeGreaterThanOrEqual(9_000);
  expect(starts.at(5)! - starts.at(0)!).toBeLessThan(13_000);
});

it.each([
  [90_000, 90],
  [Number.NaN, 1],
])("an error with retryAfterMs %d is retried after %d s", async (retryAfterMs, seconds) => {
  const { cluster, starts, work, start } = await setUp();
  work((_, { attempt }) => attempt > 1 || Promise.reject(Object.assign(new Error("busy"), { retryAfterMs })));
  await start("a", 1, {});
  await cluster.settle();
  expect(Math.round((starts.at(1)! - starts.at(0)!) / 1_000)).toBe(seconds);
});

it("an effect that no worker starts in time reaches onError, or becomes a failure that can be retried", async () => {
  const { cluster, starts, work, start } = await setUp();
  await start("a", 1, { startTimeoutMs: 600_000, onError: "failed" });
  await start("b", 1, { startTimeoutMs: 600_000 });
  const state = async () => (await cluster.client.machine(batch, "a").get()).state;
  await cluster.advance("9m");
  expect(await state()).toBe("");
  await cluster.advance("1m");
  expect(await state()).toBe("START_TIMEOUT 0");
  const failures = [];
  for await (const failure of cluster.client.failures.list()) failures.push(failure);
  expect(failures).toMatchObject([{ id: "b", code: "START_TIMEOUT" }]);
  work();
  await cluster.client.failures.retry(failures[0]?.failureId ?? "");
  await cluster.settle();
  expect(starts).toHaveLength(1);
});

it.each([
  [{ limit: 5, input: 1 }, "limit must be an object { key, concurrency, rate }, got 5"],
  [{ limit: { concurrency: 0 } }, "limit.concurrency must be an integer between 1 and 1000, got 0"],
  [{ limit: { rate: { count: 5 } } }, "limit.rate.perMs must be between 1 and"],
  [{ limit: { concurency: 5 } }, "concurency"],
  [{ startTimeoutMs: -1 }, "startTimeoutMs must be between 1 and"],
])("the effect option %j is rejected", async (effect, message) => {
  const { start } = await setUp();
  await expect(start("a", 1, effect as Partial<Effect>)).rejects.toThrow(message);
});
