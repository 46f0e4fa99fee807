import { expect, it } from "vitest";
import { systemRandom } from "./random.ts";

it("draws numbers that are not drawn again, beyond what is fetched at a time", () => {
  const drawn = Array.from({ length: 2_000 }, () => systemRandom.uint32());
  // Of 2,000 numbers of 32 bits one pair is alike in two thousand runs; two pairs never are.
  expect(new Set(drawn).size).toBeGreaterThanOrEqual(1_999);
});
