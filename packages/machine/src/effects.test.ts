import { expect, it } from "vitest";
import { resemblesEffects } from "./effects.ts";

it.each([
  { to: "ann", limit: { concurrency: 1 } },
  { to: "ann", startTimeoutMs: 5 },
  { limit: { daily: 5 } },
  { limit: 10 },
])("an object with a type and %j is unrelated data", (fields) => {
  expect(resemblesEffects({ x: { type: "mail", ...fields } })).toBe(false);
});

it.each([
  { limit: { concurrency: 1 } },
  { limit: { concurency: 1 } },
  { limit: undefined },
  { startTimeoutMs: 5, queue: "q" },
])("an object with a type and %o is an effect", (fields) => {
  expect(resemblesEffects({ x: { type: "mail", ...fields } })).toBe(true);
});
