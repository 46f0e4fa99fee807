import { describe, expect, it } from "vitest";
import { streamOf } from "./random.ts";

const byValue = (a: number, b: number) => a - b;

describe("streamOf", () => {
  const firstNumbersOf = (seed: number) => {
    const stream = streamOf(seed);
    return Array.from({ length: 20 }, () => stream.uint32());
  };

  it("returns the same numbers for the same seed and different ones for different seeds, including seeds above 2^32", () => {
    expect(firstNumbersOf(7)).toEqual(firstNumbersOf(7));
    const all = [7, 8, 7 + 2 ** 32, 7 + 2 ** 33].map((seed) => firstNumbersOf(seed).join());
    expect(new Set(all).size).toBe(4);
  });

  it("derives a fork from its name only, regardless of earlier draws", () => {
    const [fresh, used] = [streamOf(1), streamOf(1)];
    for (let draw = 0; draw < 10; draw++) used.uint32();
    expect(used.fork("disk").uint32()).toBe(fresh.fork("disk").uint32());
    expect(fresh.fork("disk").uint32()).not.toBe(fresh.fork("network").uint32());
    expect(fresh.fork("disk").fork("a").uint32()).not.toBe(fresh.fork("disk").fork("b").uint32());
  });

  it("returns every value in the requested range and no value outside it", () => {
    const stream = streamOf(3);
    const drawn = new Set(Array.from({ length: 500 }, () => stream.between(2, 5)));
    expect([...drawn].toSorted(byValue)).toEqual([2, 3, 4, 5]);
    expect(Array.from({ length: 50 }, () => stream.chance(0)).some((hit) => hit)).toBe(false);
    expect(Array.from({ length: 50 }, () => stream.chance(1)).every((hit) => hit)).toBe(true);
    expect([...stream.shuffled([1, 2, 3, 4, 5])].toSorted(byValue)).toEqual([1, 2, 3, 4, 5]);
    expect(() => stream.pick([])).toThrow("empty list");
  });
});
