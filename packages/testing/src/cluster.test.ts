// @isolated: counts all fake timers, which would include one that the background work of an earlier file sets.
import { setTimeout as realSleep } from "node:timers/promises";
import { defineMachine } from "@quorate/machine";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { type TestCluster, type TestClusterOptions, testCluster } from "./index.ts";

const [minute, day] = [60_000, 86_400_000];

/** Records when its alarm fires, and sets it again `times` times. */
const timer = defineMachine({
  name: "timer",
  initial: { firedAt: [] as number[], everyMs: 0, times: 0 },
  transitions: {
    start: {
      input: z.object({ everyMs: z.number(), times: z.number() }),
      apply: (state, input, { random }) => ({
        state: { ...state, ...input },
        output: random(),
        alarms: { fire: { afterMs: input.everyMs, transition: "fire" } },
      }),
    },
    fire: {
      apply: (state, _, { now }) => ({
        state: { ...state, firedAt: [...state.firedAt, now] },
        alarms: {
          fire: state.firedAt.length + 1 < state.times ? { afterMs: state.everyMs, transition: "fire" } : null,
        },
      }),
    },
  },
});

async function start(options: Partial<TestClusterOptions> = {}): Promise<TestCluster> {
  const cluster = await testCluster({ machines: [timer], ...options });
  onTestFinished(cluster.close);
  return cluster;
}

const startTimer = ({ client }: TestCluster, everyMs: number, times = 1, id = "a") =>
  client.machine(timer, id).execute("start", { everyMs, times });
const getFireTimes = async ({ client }: TestCluster, id = "a") => (await client.machine(timer, id).get()).state.firedAt;

afterEach(() => void vi.useRealTimers());

describe("testCluster: virtual time", () => {
  it.each([1, 3, 5])("fires an alarm when it is due and not before, on %i nodes", async (nodes) => {
    const cluster = await start({ nodes, now: new Date("2031-05-05") });
    expect(cluster.now).toBe(Date.parse("2031-05-05"));
    await startTimer(cluster, 30 * minute);
    await cluster.advance("29m 59s");
    expect(await getFireTimes(cluster)).toEqual([]);
    await cluster.advance("1s");
    expect(await getFireTimes(cluster)).toHaveLength(1);
  });

  it("skips 30 days and fires each daily alarm on time", async () => {
    const cluster = await start();
    const began = cluster.now;
    await startTimer(cluster, day, 29);
    await cluster.advance("30d");
    const times = await getFireTimes(cluster);
    const delays = times.map((at, index) => at - (times[index - 1] ?? began) - day);
    expect(delays).toHaveLength(29);
    expect(delays.filter((ms) => ms < 0 || ms > 1_000)).toEqual([]);
    expect(cluster.now - began - 30 * day).toBeLessThan(1_000);
  });

  it("keeps renewed leases and watches when idle time is skipped, and expires the other leases", async () => {
    const { client, advance } = await start();
    const lock = await client.lock("held");
    const lease = await client.lease({ ttlMs: 2_000 });
    await client.put("renewed", "1", { lease });
    await client.put("expiring", "1", { ttlMs: 60 * minute });
    const watch = client.watch("late");
    await advance("59m 58s");
    expect(await client.get("expiring")).toBeDefined();
    await advance("4s");
    expect(await client.get("expiring")).toBeUndefined();
    await advance("30d");
    expect([lock.signal.aborted, lease.signal.aborted]).toEqual([false, false]);
    expect(await client.get("renewed")).toBeDefined();
    await expect(client.lock("held", { timeoutMs: 0 })).rejects.toMatchObject({ reason: "LOCKED" });
    await client.put("late", "1");
    for await (const event of watch) if (event.type === "put") break;
  });

  it("loses a lease during a long outage, and skips the rest of the outage", async () => {
    const cluster = await start();
    const lease = await cluster.client.lease();
    await startTimer(cluster, minute);
    cluster.crash("n1");
    cluster.crash("n2");
    await cluster.advance("30d");
    expect(lease.signal.aborted).toBe(true);
    await expect(cluster.settle({ timeout: "5s" })).rejects.toThrow(
      'did not settle within 5s of virtual time: timer/a has a due alarm "fire", and the cluster has no quorum',
    );
    cluster.restart("n1");
    await cluster.settle();
    expect(await getFireTimes(cluster)).toHaveLength(1);
  });

  it("follows real time while the test waits for something else", async () => {
    const cluster = await start();
    await startTimer(cluster, 100);
    for await (const event of cluster.client.watch(timer, { id: "a" })) {
      if (event.type === "put" && event.state.firedAt.length > 0) break;
    }
    expect(cluster.now - Date.UTC(2030, 0)).toBeLessThan(2_000);
  });

  it("is separate for each cluster, and does not replace any global", async () => {
    const captureGlobals = () => [
      setTimeout,
      setImmediate,
      Date.now,
      Math.random,
      Object.getOwnPropertyNames(performance),
    ];
    const before = captureGlobals();
    const [a, b] = await Promise.all([start(), start()]);
    await Promise.all([startTimer(a, day), startTimer(b, day)]);
    await Promise.all([a.advance("2d"), b.advance("1h")]);
    expect([(await getFireTimes(a)).length, (await getFireTimes(b)).length]).toEqual([1, 0]);
    expect(captureGlobals()).toEqual(before);
  });

  it("works with fake timers", async () => {
    vi.useFakeTimers();
    const cluster = await start();
    await startTimer(cluster, day);
    await cluster.advance("1d");
    expect(await getFireTimes(cluster)).toHaveLength(1);
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe("testCluster: faults", () => {
  it("keeps data and alarms when every node restarts", async () => {
    const cluster = await start();
    await startTimer(cluster, minute);
    for (const node of cluster.nodes) cluster.restart(node);
    await cluster.advance("1m");
    expect(await getFireTimes(cluster)).toHaveLength(1);
  });

  it.each(["crash", "partition"] as const)("serves the next call after the %s of any one node", async (fault) => {
    const cluster = await start();
    for (const node of cluster.nodes) {
      await startTimer(cluster, minute, 1, node);
      cluster[fault](node);
      await cluster.client.put("key", node);
      await cluster.advance("1m");
      expect(await getFireTimes(cluster, node)).toHaveLength(1);
      if (fault === "crash") cluster.restart(node);
      else cluster.heal();
      await cluster.advance("10s");
    }
  });

  it("fails a call as not applied if its node is partitioned while the connection is being established", async () => {
    const { client, partition } = await start({ nodes: 1 });
    const reading = client.get("key");
    partition("n1");
    await expect(reading).rejects.toMatchObject({ outcome: "not-applied" });
  });

  it("times out in virtual time without a quorum, and recovers when the partition heals", async () => {
    const { client, partition, heal } = await start();
    await client.put("key", "1");
    partition("n1", "n2");
    await expect(client.get("key", { timeoutMs: 60_000 })).rejects.toMatchObject({ outcome: "not-applied" });
    heal();
    expect(await client.get("key")).toBeDefined();
  });
});

it("runs transactions and lists", async () => {
  const { client } = await start();
  const add = () => client.update<number>("sum", (sum = 0) => sum + 1);
  await Promise.all(Array.from({ length: 10 }, add));
  expect((await add()).value).toBe(11);
  const keys: string[] = [];
  for await (const key of client.listKeys()) keys.push(key);
  expect(keys).toEqual(["sum"]);
});

it("a test cluster waits for real I/O in the callback of a transaction or an update", async () => {
  const { client } = await start({ nodes: 1 });
  await client.transaction(async (transaction) => {
    await realSleep(100);
    await transaction.get("key");
    await realSleep(100);
    void transaction.put("key", "1");
  });
  expect((await client.update<number>("key", (old = 0) => realSleep(100, old + 1))).value).toBe(2);
});

it("a test cluster derives the random numbers of transitions from its seed", async () => {
  const firstRandomNumber = async (seed: number) => (await startTimer(await start({ seed }), 1)).output;
  expect(await firstRandomNumber(7)).toBe(await firstRandomNumber(7));
  expect(await firstRandomNumber(7)).not.toBe(await firstRandomNumber(8));
});

it("a test cluster rejects pending and later calls after it is closed", async () => {
  const cluster = await start();
  const waits = Promise.allSettled([cluster.advance("1h"), cluster.client.get("key")]);
  await cluster.close();
  expect(await waits).toMatchObject([
    { reason: { message: "the test cluster is closed; is an await missing?" } },
    { reason: { reason: "CLIENT_CLOSED" } },
  ]);
  await expect(cluster.settle()).rejects.toThrow("closed");
});

it("a test cluster rejects invalid arguments with a message that explains the problem", async () => {
  const expectInvalid = (options: object, message: string) =>
    expect(testCluster({ machines: [], ...options })).rejects.toThrow(message);
  await expectInvalid({ node: 3 }, "unknown option node (did you mean nodes?)");
  await expectInvalid({ nodes: 0 }, "nodes must be an integer between 1 and 7, got 0");
  await expectInvalid({ seed: 1.5 }, "seed must be a non-negative integer, got 1.5");
  await expectInvalid({ machines: ["timer"] }, "machines[0] must be a result of defineMachine, got 'timer'");
  await expectInvalid(
    { machines: [{ __xstatenode: true }] },
    "machines[0] is an XState machine; wrap it with fromXState",
  );
  await expectInvalid({ machines: [timer, { ...timer }] }, "distinct names");
  const cluster = await start();
  for (const duration of ["30", "30 minutes", "", "-1s", -1, Number.NaN]) {
    await expect(cluster.advance(duration)).rejects.toThrow('a string such as "30m"');
  }
  expect(() => cluster.crash("n4")).toThrow(
    "expected a node (n1, n2, n3), a client or a worker of this cluster, got 'n4'",
  );
});

it("a test cluster logs an error for a worker whose state machine is not in the cluster", async () => {
  const errors: unknown[] = [];
  const log = { debug() {}, info() {}, warn() {}, error: (message: unknown) => void errors.push(message) };
  await using cluster = await testCluster({ machines: [], nodes: 1, log });
  cluster.client.work("absent", { run() {} });
  await cluster.advance("1s");
  expect(errors[0]).toContain('"absent" is not loaded');
});
