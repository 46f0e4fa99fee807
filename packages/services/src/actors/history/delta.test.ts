import * as fc from "fast-check";
import { expect, it } from "vitest";
import { applyDelta, computeDelta } from "./delta.ts";

it("restores the exact text, also after a round trip through UTF-8", async () => {
  const parts = fc.constantFrom(",", "a", '"status":"waiting",', '"😀😀😀😀😀😀😀",', "😁", "0123456789abcdef");
  const text = fc.array(parts, { maxLength: 60, size: "max" }).map((all) => all.join(""));
  const property = fc.property(text, text, text, (shared, one, other) => {
    const [source, target] = [shared + one + shared, shared + other + shared];
    const stored = Buffer.from(JSON.stringify(computeDelta(source, target))).toString();
    expect(applyDelta(source, JSON.parse(stored))).toBe(target);
  });
  await fc.assert(property, { seed: Number(process.env["SEED"]), numRuns: 1_000 });
});

it("is small if both ends of a large state change", () => {
  const items = Array.from({ length: 1_000 }, (_, id) => ({ id, isPaid: false }));
  const stateAt = (step: number) => JSON.stringify({ first: step, items, last: step });
  expect(JSON.stringify(computeDelta(stateAt(2), stateAt(1))).length).toBeLessThan(80);
});
