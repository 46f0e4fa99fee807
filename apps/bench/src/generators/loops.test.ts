// @isolated: mocks node:timers/promises
import { setTimeout as sleep } from "node:timers/promises";
import { hangMs } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Driver } from "./driver.ts";
import type { Load } from "./load.ts";
import { preloadKeys, formatKey, runLoad } from "./loops.ts";
import { getSingleReport } from "./recorder.test-support.ts";

// Fake timers replace only the global functions.
vi.mock("node:timers/promises", () => ({ setTimeout: (ms: number) => new Promise((done) => setTimeout(done, ms)) }));

beforeEach(() => {
  vi.useFakeTimers().setTimerTickMode("nextTimerAsync");
  return () => vi.useRealTimers();
});

const noop = async (): Promise<void> => undefined;
const idle: Driver = {
  put: noop,
  get: noop,
  modify: async () => 0,
  prepare: noop,
  list: async () => [],
  transfer: async () => 0,
  close: () => undefined,
};
const sleepBriefly = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1));

const load: Load = {
  operation: "put",
  pace: { kind: "closed", inFlight: 4 },
  keys: { prefix: "k", count: 3 },
  valueBytes: 16,
  seed: 1,
  warmUpMs: 10,
  measureMs: 100,
};

describe("closed-loop load", () => {
  it("keeps the configured number of operations in flight, with the given keys and value size", async () => {
    let [inFlight, most] = [0, 0];
    const keys = new Set<string>();
    const put: Driver["put"] = async (key, value) => {
      expect(value).toHaveLength(16);
      keys.add(key);
      most = Math.max(most, ++inFlight);
      await sleepBriefly();
      inFlight -= 1;
    };
    const [report] = await runLoad([{ ...idle, put }], load).done;
    expect(most).toBe(4);
    expect([...keys].toSorted()).toEqual(["k/0", "k/1", "k/2"]);
    expect(report?.operations).toBeGreaterThan(0);
  });

  it("sends mostly gets in the mixed workload, and uses a single key in the hot-key workload", async () => {
    const counts = { put: 0, get: 0 };
    const hot = new Set<string>();
    const driver: Driver = {
      ...idle,
      put: async () => sleepBriefly().then(() => void counts.put++),
      get: async () => sleepBriefly().then(() => void counts.get++),
      modify: async (key) => sleepBriefly().then(() => hot.add(key).size),
    };
    await runLoad([driver], { ...load, operation: "mixed", pace: { kind: "closed", inFlight: 64 } }).done;
    expect(counts.get / (counts.get + counts.put)).toBeGreaterThan(0.8);
    expect(counts.put).toBeGreaterThan(0);
    await runLoad([driver], { ...load, operation: "hot" }).done;
    expect([...hot]).toEqual(["k/0"]);
  });

  it("counts a list request that ends after the measurement window only if lastMs allows extra time", async () => {
    const entries = ["k/0", "k/1", "k/2"].map((key) => ({ key, value: new Uint8Array() }));
    const runWithLateResponses = async (extra: Partial<Load>) => {
      const responses = Promise.withResolvers<typeof entries>();
      const lists = { ...load, operation: "all", warmUpMs: 0, measureMs: 5, ...extra } as const;
      const { done } = runLoad([{ ...idle, list: () => responses.promise }], lists);
      await sleep(lists.warmUpMs);
      const startedAt = performance.now();
      await sleep(10 * lists.measureMs);
      const heldSeconds = (performance.now() - startedAt) / 1_000;
      responses.resolve(entries);
      return { report: getSingleReport(await done), heldSeconds };
    };
    expect((await runWithLateResponses({})).report.operations).toBe(0);
    const { report, heldSeconds } = await runWithLateResponses({ lastMs: hangMs });
    expect(report).toMatchObject({ operations: 4, errors: {} });
    expect(report.seconds).toBeGreaterThanOrEqual(heldSeconds);
  });

  it("counts a list response with missing keys as a failure", async () => {
    const list = async (prefix: string) => sleepBriefly().then(() => [{ key: `${prefix}0`, value: new Uint8Array() }]);
    const { operations, errors } = getSingleReport(
      await runLoad([{ ...idle, list }], { ...load, operation: "all" }).done,
    );
    expect(operations).toBe(0);
    expect(errors["expected 3 keys in the list, got 1"]).toBeGreaterThan(0);
  });

  it("picks distinct accounts for each transfer", async () => {
    const drawn: (readonly string[])[] = [];
    const transfer: Driver["transfer"] = async (accounts) => sleepBriefly().then(() => drawn.push(accounts) && 0);
    await runLoad([{ ...idle, transfer }], { ...load, operation: "transfer", accounts: 3 }).done;
    expect(drawn.length).toBeGreaterThan(4);
    for (const accounts of drawn) expect(accounts.toSorted()).toEqual(["k/0", "k/1", "k/2"]);
  });

  it("counts failed operations and continues", async () => {
    let calls = 0;
    const put: Driver["put"] = async () => {
      await sleepBriefly();
      if (++calls % 2 === 0) throw new Error("lost");
    };
    const [report] = await runLoad([{ ...idle, put }], load).done;
    expect(report?.errors["lost"]).toBeGreaterThan(0);
    expect(report?.operations).toBeGreaterThan(0);
  });
});

describe("open-loop load", () => {
  it("measures latency from the due time, so that a stall affects every delayed operation", async () => {
    let begun = 0;
    // The 20th put blocks the event loop, during which sixty more become due.
    const put: Driver["put"] = async () => {
      if (++begun === 20) vi.advanceTimersByTime(60);
    };
    const paced = { ...load, pace: { kind: "paced", perSecond: 1_000 }, warmUpMs: 0 } as const;
    const { maxMs, p90Ms } = getSingleReport(await runLoad([{ ...idle, put }], paced).done).latencies;
    expect(maxMs).toBeGreaterThan(50);
    expect(p90Ms).toBeGreaterThan(5);
  });

  it("reports the pause of one driver while another keeps responding", async () => {
    const paced = { ...load, pace: { kind: "paced", perSecond: 1_000 }, warmUpMs: 0 } as const;
    const resumed = sleep(60);
    const { longestGapMs } = getSingleReport(await runLoad([idle, { ...idle, put: () => resumed }], paced).done);
    expect(longestGapMs).toBeCloseTo(60, -1);
  });

  it("returns one report per interval, and ends early when stopped", async () => {
    const paced = { ...load, pace: { kind: "paced", perSecond: 500 }, warmUpMs: 0, measureMs: 60_000 } as const;
    const running = runLoad([idle], paced);
    await new Promise((resolve) => setTimeout(resolve, 50));
    running.startInterval();
    running.stop();
    expect(await running.done).toHaveLength(2);
  });
});

describe("key preload", () => {
  it("writes every key and retries failed writes", async () => {
    const written = new Set<string>();
    const failed = new Set<string>();
    const prepare: Driver["prepare"] = async (key) => {
      if (key === formatKey({ prefix: "k", count: 20 }, 7) && !failed.has(key)) {
        failed.add(key);
        throw new Error("lost");
      }
      written.add(key);
    };
    const preload = { what: "prepare", keys: { prefix: "k", count: 20 }, valueBytes: 1, inFlight: 3 } as const;
    const report = await preloadKeys([{ ...idle, prepare }], { ...preload, withinMs: hangMs });
    expect(written.size).toBe(20);
    expect(report).toMatchObject({ operations: 20, errors: { lost: 1 } });
  });

  it("rejects when the timeout expires", async () => {
    const put = (): Promise<void> => new Promise(() => undefined);
    const preload = { what: "put", keys: { prefix: "k", count: 2 }, valueBytes: 1, inFlight: 1 } as const;
    await expect(preloadKeys([{ ...idle, put }], { ...preload, withinMs: 20 })).rejects.toThrow("2 keys to be written");
  });
});
