// @isolated: measures memory
import { describe, expect, it } from "vitest";
import { ClockCache } from "./clock-cache.ts";

describe("ClockCache", () => {
  it("evicts the oldest unused entry when it is full", () => {
    const cache = new ClockCache<number>(10);
    for (const [index, key] of ["a", "b", "c", "d", "e"].entries()) cache.set(key, index, 2);
    expect(cache.get("a")).toBe(0);
    cache.set("f", 5, 2);
    expect(["a", "b", "c", "d", "e", "f"].filter((key) => cache.has(key))).toEqual(["a", "c", "d", "e", "f"]);
  });

  it("evicts older unused entries before newly inserted ones", () => {
    const cache = new ClockCache<number>(100);
    for (let count = 0; count < 1_000; count++) {
      const key = `k${count}`;
      cache.set(key, count, 1);
      // Every second entry is read once.
      if (count % 2 === 0) cache.get(key);
      const last = Array.from({ length: Math.min(count, 20) }, (_, back) => `k${count - back}`);
      expect(last.filter((each) => !cache.has(each))).toEqual([]);
    }
  });

  it("stays within its weight limit under random inserts, updates and deletes", () => {
    const cache = new ClockCache<number>(100);
    const weights = new Map<string, number>();
    let state = 7;
    const randomBelow = (below: number): number => {
      state = (state * 48271) % 2147483647;
      return state % below;
    };
    for (let step = 0; step < 20_000; step++) {
      const key = `k${randomBelow(60)}`;
      if (randomBelow(5) === 0) cache.delete(key);
      else if (randomBelow(3) === 0) cache.get(key);
      else {
        const weight = 1 + randomBelow(30);
        weights.set(key, weight);
        cache.set(key, step, weight);
      }
      const held = [...weights].reduce((sum, [each, weight]) => sum + (cache.has(each) ? weight : 0), 0);
      if (held > 100) expect.fail(`step ${step}: ${held}`);
    }
    expect([...weights.keys()].some((key) => cache.has(key))).toBe(true);
  });

  it("evicts nothing after its limit is lowered until the next insert", () => {
    const cache = new ClockCache<number>(10);
    for (const key of ["a", "b", "c"]) cache.set(key, 1, 3);
    cache.setLimit(4);
    // A caller that found an entry relies on it until the next insert.
    expect(["a", "b", "c"].filter((key) => cache.has(key))).toHaveLength(3);
    cache.set("d", 1, 3);
    expect(["a", "b", "c", "d"].filter((key) => cache.has(key))).toHaveLength(1);
  });

  it("does not keep an entry that is heavier than the limit", () => {
    const cache = new ClockCache<number>(10);
    cache.set("a", 1, 11);
    expect(cache.has("a")).toBe(false);
    cache.set("b", 1, 10);
    cache.set("b", 2, 11);
    expect(cache.has("b")).toBe(false);
  });

  it("releases the memory of deleted entries even if nothing is evicted", () => {
    const cache = new ClockCache<Uint8Array>(1024 * 1024 * 1024);
    const before = process.memoryUsage().arrayBuffers;
    for (let cycle = 0; cycle < 400_000; cycle++) {
      cache.set(`k${cycle}`, new Uint8Array(1024), 1);
      cache.delete(`k${cycle - 3}`);
    }
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(200 * 1024 * 1024);
  });
});
