import { describe, expect, it, vi } from "vitest";
import {
  BoundedMap,
  MultiMap,
  backoffMs,
  createRandom,
  finalizeHash,
  fnv1a,
  mapConcurrently,
  mixBits,
  waitForCallback,
  withDeadline,
  withJitter,
  withTimeout,
} from "./index.ts";

function createManualTimers() {
  const tasks = new Set<() => void>();
  const after = (_: number, task: () => void) => (tasks.add(task), () => void tasks.delete(task));
  return { tasks, now: () => 0, after, fire: () => tasks.forEach((task) => task()) };
}

const never = new Promise<never>(() => {});

describe("backoff", () => {
  it("doubles the delay up to its limit", () => {
    expect([0, 1, 2, 3, 5_000].map((retries) => backoffMs(10, retries, 50))).toEqual([10, 20, 40, 50, 50]);
    expect(backoffMs(0, 5_000)).toBe(0);
  });

  it("removes at most the given share of a delay as jitter", () => {
    expect([0, 0.5].map((random) => withJitter(100, 0.5, random))).toEqual([50, 75]);
  });
});

describe("BoundedMap", () => {
  it("evicts the least recently written key, whatever was deleted or cleared before", () => {
    const map = new BoundedMap<number, number>(8);
    let order: number[] = [];
    for (let step = 1; step <= 5_000; step++) {
      const key = (step * step * 7 + (step >> 3)) % 23;
      order = order.filter((each) => each !== key);
      if (step % 997 === 0) {
        map.clear();
        order = [];
      } else if (step % 5 === 0) map.delete(key);
      else {
        map.set(key, step);
        order = [...order, key].slice(-8);
      }
      expect([...map.keys()]).toEqual(order);
    }
  });

  it("does not search from the start for each eviction", () => {
    const map = new BoundedMap<number, true>(1_000);
    const keys = vi.spyOn(map, "keys");
    for (let key = 0; key < 10_000; key++) map.set(key, true);
    expect(keys).toHaveBeenCalledOnce();
  });

  it("evicts the least recently written entry", () => {
    const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3).set("c", 4);
    expect(Object.fromEntries(map)).toEqual({ a: 3, c: 4 });
  });

  it("keeps its bound when entries are inserted by a lookup", () => {
    const map = new BoundedMap<string, number>(2);
    expect([map.getOrInsert("a", 1), map.getOrInsertComputed("b", () => 2), map.getOrInsert("a", 3)]).toEqual([
      1, 2, 1,
    ]);
    map.getOrInsertComputed("c", () => 4);
    expect(Object.fromEntries(map)).toEqual({ b: 2, c: 4 });
  });

  it("counts an entry with a long key as several, and keeps the newest in any case", () => {
    const map = new BoundedMap<string, number>(16);
    for (let index = 0; index < 16; index++) map.set(`${index}`.padEnd(1_000), index);
    expect([...map.values()]).toEqual([14, 15]);
    expect([...map.set("k".repeat(10_000), 16).values()]).toEqual([16]);
    map.clear();
    for (let index = 0; index < 16; index++) map.set(`${index}`, index);
    expect(map.size).toBe(16);
  });
});

describe("MultiMap", () => {
  it("removes a key when its last value is deleted", () => {
    const map = new MultiMap<string, number>();
    for (const value of [1, 2]) map.add("a", value);
    expect([map.delete("a", 1), map.delete("a", 1), map.size]).toEqual([true, false, 1]);
    expect([map.delete("a", 2), map.size, map.get("a").size]).toEqual([true, 0, 0]);
  });
});

describe("withTimeout and withDeadline", () => {
  it("cancel the timer when the task settles", async () => {
    const timers = createManualTimers();
    expect(await withTimeout(timers, 5, Promise.resolve("done"))).toBe("done");
    expect(timers.tasks.size).toBe(0);
  });

  it("return the fallback or reject when the time is up", async () => {
    const timers = createManualTimers();
    const waits = [
      withTimeout(timers, 5, never, () => "late"),
      withDeadline(timers, 5, never, () => new Error("late")),
    ];
    timers.fire();
    expect(await Promise.allSettled(waits)).toMatchObject([{ value: "late" }, { reason: { message: "late" } }]);
  });

  it("set no timer for an infinite deadline", () => {
    const timers = createManualTimers();
    void withDeadline(timers, Number.POSITIVE_INFINITY, never, () => new Error("late"));
    expect(timers.tasks.size).toBe(0);
  });
});

describe("waitForCallback", () => {
  it.each([
    ["the callback is called synchronously", "value"],
    ["the wait times out", undefined],
  ])("unsubscribes once and leaves no timer if %s", async (_, value) => {
    const [timers, unsubscribe] = [createManualTimers(), vi.fn<() => void>()];
    const wait = waitForCallback<string>(timers, 5, (callback) => {
      if (value !== undefined) callback(value);
      return unsubscribe;
    });
    timers.fire();
    expect([await wait, unsubscribe.mock.calls.length, timers.tasks.size]).toEqual([value, 1, 0]);
  });
});

describe("mapConcurrently", () => {
  it("runs at most `limit` tasks at a time, and keeps the order of the results", async () => {
    let [running, runningMax] = [0, 0];
    const results = await mapConcurrently([3, 1, 2, 0], 2, async (ticks) => {
      runningMax = Math.max(runningMax, ++running);
      for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
      running--;
      return ticks;
    });
    expect([results, runningMax]).toEqual([[3, 1, 2, 0], 2]);
  });

  it("starts no further task after one has failed", async () => {
    const started: number[] = [];
    const slowTask = Promise.withResolvers<void>();
    const mapped = mapConcurrently([0, 1, 2, 3], 2, (item) => {
      started.push(item);
      return item === 0 ? Promise.reject(new Error("failed")) : slowTask.promise;
    });
    await expect(mapped).rejects.toThrow("failed");
    slowTask.resolve();
    await slowTask.promise;
    expect(started).toEqual([0, 1]);
  });
});

describe("hash functions", () => {
  it("return fixed, unsigned values", () => {
    expect(["", "a", "foobar"].map(fnv1a)).toEqual([0x811c9dc5, 0xe40c292c, 0xbf9cf968]);
    expect(mixBits(1)).toBe(0x86d2fa73);
    expect(finalizeHash(1)).toBe(0x514e28b7);
  });
});

describe("createRandom", () => {
  it("yields the sequence that recorded histories of transitions depend on", () => {
    const random = createRandom(1);
    expect(Array.from({ length: 3 }, () => random() * 2 ** 32)).toEqual([2693262067, 11749833, 2265367787]);
  });
});
