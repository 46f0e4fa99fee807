import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ValueArena } from "./value-arena.ts";

const sum = (items: Iterable<{ readonly byteLength: number }>): number =>
  [...items].reduce((total, { byteLength }) => total + byteLength, 0);

const round = fc.record({
  lengths: fc.array(fc.oneof(fc.nat(5_000), fc.constantFrom(0, 4_096, 4_097)), { maxLength: 200, size: "max" }),
  releasePattern: fc.array(fc.boolean(), { minLength: 1 }),
});

it("keeps values and earlier views intact, in memory proportional to the remaining values", async () => {
  await fc.assert(
    fc.property(fc.array(round), (rounds) => {
      const arena = new ValueArena();
      const owners = new Set<{ value: Uint8Array; readonly original: Buffer }>();
      const views: { readonly value: Uint8Array; readonly original: Buffer }[] = [];
      for (const { lengths, releasePattern } of rounds) {
        for (const length of lengths) {
          const original = Buffer.alloc(length, `${views.length},`);
          const input = Buffer.from(original);
          const owner = { value: input, original };
          arena.add(owner);
          input.fill(0);
          owners.add(owner);
          views.push({ ...owner });
        }
        for (const owner of [...owners].filter((_, index) => releasePattern[index % releasePattern.length])) {
          owners.delete(owner);
          arena.release(owner);
        }
        arena.defragment();
        const values = [...owners].map(({ value }) => value);
        expect(sum(new Set(values.map(({ buffer }) => buffer)))).toBeLessThanOrEqual(1.5 * sum(values) + 2 ** 16);
      }
      expect([...owners, ...views].every(({ value, original }) => original.equals(value))).toBe(true);
    }),
  );
});
