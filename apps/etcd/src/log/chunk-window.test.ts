import { expect, it } from "vitest";
import { ChunkWindow } from "./chunk-window.ts";

/** Starts reads that never end, and returns how many of them the window admits. */
function countAdmitted(window: ChunkWindow): number {
  let admitted = 0;
  for (let reads = 0; reads < 100; reads++) void window.run(() => new Promise(() => void admitted++));
  return admitted;
}

it.each([
  ["grows with each fast read", true, 6],
  ["does not grow with reads that are no longer needed", false, 1],
])("the window %s", async (_, isNeeded, limit) => {
  const window = new ChunkWindow();
  const read = () =>
    window.run(
      async () => "read",
      () => isNeeded,
    );
  const results = await Promise.all(Array.from({ length: 5 }, read));
  expect(new Set(results)).toEqual(new Set([isNeeded ? "read" : undefined]));
  expect(countAdmitted(window)).toBe(limit);
});
