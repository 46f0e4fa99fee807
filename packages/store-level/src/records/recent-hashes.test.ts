import { expect, it } from "vitest";
import { RecentHashes } from "./recent-hashes.ts";

const keyOf = (index: number): Buffer => Buffer.from(`key ${index}`);

it("returns a key's last hash or nothing, and keeps the most recent keys", () => {
  const hashes = new RecentHashes();
  const count = 200_000;
  for (let index = 0; index < count; index++) for (const hash of [1, -index]) hashes.exchange(keyOf(index), hash);
  // A miss evicts a key, so the newest ones go first.
  const newestFirst = Array.from({ length: count }, (_, index) => count - 1 - index);
  const found = newestFirst.map((index) => hashes.exchange(keyOf(index), 1)).toReversed();
  expect(found.filter((hash, index) => hash !== undefined && hash + index !== 0)).toEqual([]);
  expect(found.slice(-4)).not.toContain(undefined);
  expect(found.filter((hash) => hash !== undefined).length).toBeGreaterThan(100_000);
});

it("distinguishes keys that differ in trailing zeros, or only beyond the length that it can hash", () => {
  const hashes = new RecentHashes();
  for (const key of ["a", `${"a".repeat(3_000)}b`]) hashes.exchange(Buffer.from(key), 1);
  expect(["a\0", `${"a".repeat(3_000)}c`].map((key) => hashes.exchange(Buffer.from(key), 2))).toEqual([
    undefined,
    undefined,
  ]);
});
