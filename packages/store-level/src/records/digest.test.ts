import { expect, it } from "vitest";
import type { Change } from "../leveldb/database.ts";
import { RunningDigest } from "./digest.ts";
import { encodeTextKey, kinds } from "./record.ts";

const change = (name: string, record?: string): Change => [
  encodeTextKey(kinds.meta, name),
  record === undefined ? undefined : Buffer.from(record),
];
const failOnRead = () => Promise.reject(new Error("the digest read a record"));

it("follows the creation, replacement and deletion of metadata records without reading them", async () => {
  const stored = [change("old", "1")];
  const digest = new RunningDigest(await new RunningDigest(0).sumAfter(stored, failOnRead), stored);
  const sums: number[] = [];
  for (const batch of [[change("new", "2")], [change("old", "3"), change("new")], [change("new"), change("old")]]) {
    const sum = await digest.sumAfter(batch, failOnRead);
    digest.onWritten(batch, sum);
    sums.push(sum);
  }
  expect(new Set(sums).size).toBe(3);
  expect(sums.at(-1)).toBe(0);
});
