import { expect, it } from "vitest";
import { connectionBytes, minimumMemoryBytes, planMemory } from "./plan.ts";

const mebibyte = 1024 ** 2;

it.each([false, true])("fits all parts into every supported size of memory (sandbox: %s)", (hasSandbox) => {
  for (let memoryBytes = minimumMemoryBytes(mebibyte, hasSandbox); memoryBytes < 2 ** 38; memoryBytes *= 1.01) {
    const { parts } = planMemory({ memoryBytes, hasSandbox });
    expect(Object.values(parts).reduce((sum, bytes) => sum + bytes)).toBeLessThanOrEqual(memoryBytes);
    expect(parts.receiving).toBeGreaterThan(4.1 * mebibyte);
    expect(Number.isInteger(parts.connections / connectionBytes)).toBe(true);
  }
});

it.each([128, 256, 512, 1_024])(
  "leaves room on the heap of a node of %i MiB when its state is at the limit",
  (size) => {
    const oldBytes = Math.max(64, 0.4 * size) * mebibyte;
    const { parts, stateBytes } = planMemory({ memoryBytes: size * mebibyte, heapBytes: 1.25 * oldBytes });
    expect(1.5 * stateBytes).toBeLessThanOrEqual(parts.state);
    expect(28 * mebibyte + parts.state + parts.keys + parts.cachedRegisters).toBeLessThan(0.85 * oldBytes);
  },
);

it("gives a node below its minimum the lanes of the smallest one", () => {
  const [tiny, least] = [64, 128].map((size) => planMemory({ memoryBytes: size * mebibyte }).parts);
  expect([tiny?.garbage, tiny?.keys]).toEqual([least?.garbage, least?.keys]);
});

it("shrinks only what is on the heap for a lowered heap limit", () => {
  const plain = planMemory({ memoryBytes: 4096 * mebibyte }).parts;
  const lowered = planMemory({ memoryBytes: 4096 * mebibyte, heapBytes: 80 * mebibyte }).parts;
  expect(lowered.keys).toBeLessThan(plain.keys / 8);
  expect(lowered.largeKeys).toBe(plain.largeKeys);
});

it.each([
  [128, 128],
  [512, 2_048],
  [4_096, 16_384],
])("admits at %i MiB %i connections", (mebibytes, count) => {
  expect(planMemory({ memoryBytes: mebibytes * mebibyte }).parts.connections / connectionBytes).toBe(count);
});
