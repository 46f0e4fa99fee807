// @isolated: measures memory
import { describe, expect, it } from "vitest";
import { PackedMap } from "./packed-map.ts";

const kibibyte = 1024;
const filledBytes = (length: number, fill: number): Uint8Array => new Uint8Array(length).fill(fill);

/** Returns a deterministic pseudo-random generator. */
function createRandom(): (below: number) => number {
  let state = 11;
  return (below) => {
    state = (state * 48271) % 2147483647;
    return state % below;
  };
}

describe("PackedMap", () => {
  it("stores, overwrites and deletes entries with Latin-1 and non-Latin keys", () => {
    const map = new PackedMap(64 * kibibyte);
    const keys = ["", "a", "ab", "ä", "日本", "e日", "\ud83d\ude00", "x".repeat(300)];
    for (const [index, key] of keys.entries()) map.set(key, filledBytes(index, index));
    for (const [index, key] of keys.entries()) expect(map.get(key)).toEqual(filledBytes(index, index));
    for (const other of ["b", "\u00e5", "\u65e5", "x".repeat(299)]) expect(map.get(other)).toBeUndefined();
    map.set("a", filledBytes(5, 9));
    map.delete("ab");
    expect([map.get("a"), map.has("ab"), map.get("ä")]).toEqual([filledBytes(5, 9), false, filledBytes(3, 3)]);
  });

  it.each([
    ["a little", 4],
    ["much", 64],
  ])("never returns a stale value, with %s memory", (_, kibibytes) => {
    const map = new PackedMap(kibibytes * kibibyte);
    const model = new Map<string, Uint8Array>();
    const draw = createRandom();
    let found = 0;
    for (let step = 0; step < 200_000; step++) {
      const key = `${draw(2) === 0 ? "k" : "日"}${draw(400)}`;
      const value = filledBytes(draw(200), step);
      const held = map.get(key);
      if (held !== undefined) found++;
      if (held !== undefined && !sameBytes(held, model.get(key))) expect.fail(`step ${step}: ${key}`);
      if (draw(4) === 0) {
        map.delete(key);
        model.delete(key);
      } else {
        map.set(key, value);
        model.set(key, value);
      }
    }
    expect(found).toBeGreaterThan(kibibytes === 64 ? 60_000 : 2_000);
  });

  it("does not evict idle entries while others are added and deleted, if under 80% of its memory is live", () => {
    const map = new PackedMap(1024 * kibibyte);
    for (let index = 0; index < 5_000; index++) map.set(`still${index}`, filledBytes(100, 1));
    for (let index = 0; index < 100_000; index++) {
      map.set(`moving${index}`, filledBytes(100, 2));
      map.delete(`moving${index - 10}`);
    }
    const held = Array.from({ length: 5_000 }, (_, index) => `still${index}`).filter((key) => map.has(key));
    expect(held).toHaveLength(5_000);
  });

  it("does not grow when the same keys are overwritten repeatedly", () => {
    const value = filledBytes(200, 1);
    const before = process.memoryUsage().arrayBuffers;
    const map = new PackedMap(1024 * 1024 * kibibyte);
    for (let index = 0; index < 500_000; index++) map.set(`k${index % 5_000}`, value);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 * 1024 * kibibyte);
    expect(Array.from({ length: 5_000 }, (_, index) => map.has(`k${index}`)).every(Boolean)).toBe(true);
  });

  it("evicts the oldest entries when it is full", () => {
    const map = new PackedMap(1024 * kibibyte);
    for (let index = 0; index < 50_000; index++) map.set(`k${index}`, filledBytes(100, 1));
    const held = Array.from({ length: 50_000 }, (_, index) => map.has(`k${index}`));
    expect(held.slice(-5_000).every(Boolean)).toBe(true);
    expect(held.slice(0, 40_000).some(Boolean)).toBe(false);
  });

  it("stores nothing with a limit of zero, and drops an oversized entry", () => {
    const [none, small] = [new PackedMap(0), new PackedMap(8 * kibibyte)];
    none.set("a", filledBytes(1, 1));
    small.set("a", filledBytes(1, 1));
    small.set("a", filledBytes(kibibyte, 1));
    expect([none.has("a"), small.has("a")]).toEqual([false, false]);
  });
});

function sameBytes(one: Uint8Array, other: Uint8Array | undefined): boolean {
  return one.length === other?.length && one.every((byte, index) => byte === other[index]);
}
