import { expect, it } from "vitest";
import { findPassedRun } from "./history.ts";

const passed = { name: "etcd", inputs: "abc", seed: 1, passed: 3, failed: 0, skipped: 0, seconds: 9 };

it("a resumed run skips a shard that passed", () => {
  expect(findPassedRun([passed, { ...passed, name: "docs", failed: 1 }], passed)).toBe(passed);
});

it.each([
  ["has not run", []],
  ["passed with other inputs", [{ ...passed, inputs: "abd" }]],
  ["passed while its inputs changed", [{ ...passed, wasDisturbed: true }]],
  ["passed with another seed", [{ ...passed, seed: 2 }]],
  ["skipped a test", [{ ...passed, skipped: 1 }]],
  ["failed after it had passed", [passed, { ...passed, failed: 1 }]],
])("a resumed run includes a shard that %s", (_, history) => {
  expect(findPassedRun(history, passed)).toBeUndefined();
});
