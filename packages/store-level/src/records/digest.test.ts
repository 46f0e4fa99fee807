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
  const digest = new RunningDigest(await new RunningDigest(0).apply(stored, failOnRead), stored);
  const sums: number[] = [];
  for (const batch of [[change("new", "2")], [change("old", "3"), change("new")], [change("new"), change("old")]]) {
    sums.push(await digest.apply(batch, failOnRead));
    digest.onWritten();
  }
  expect(new Set(sums).size).toBe(3);
  expect(sums.at(-1)).toBe(0);
});

const register = (name: string, record: string): Change => [encodeTextKey(kinds.register, name), Buffer.from(record)];
const readNothing = (keys: readonly Buffer[]) => Promise.resolve(keys.map(() => undefined));
const digestOf = (records: readonly Change[]) => new RunningDigest(0).apply(records, readNothing);

it.each([
  ["is remembered", "k"],
  ["is too long to be remembered", "k".repeat(3_000)],
])("counts only the last change in a batch of a key that %s", async (_, key) => {
  const stored = register(key, "0");
  const digest = new RunningDigest(await digestOf([stored]));
  const batch: Change[] = [register(key, "1"), [stored[0], undefined], register("other", "2"), register(key, "3")];
  const read = (keys: readonly Buffer[]) =>
    Promise.resolve(keys.map((each) => (each.equals(stored[0]) ? stored[1] : undefined)));
  expect(await digest.apply(batch, read)).toBe(await digestOf(batch.slice(2)));
});

it("ignores a get that returns the record that a batch is replacing", async () => {
  const [key, old] = register("k", "0");
  const digest = new RunningDigest(await digestOf([[key, old]]));
  digest.onRead([key], [old]);
  await digest.apply([register("k", "1")], failOnRead);
  digest.onRead([key], [old]);
  digest.onWritten();
  expect(await digest.apply([register("k", "2")], failOnRead)).toBe(await digestOf([register("k", "2")]));
});

it.each([
  ["during a batch of other keys", true],
  ["after the key's own batch", false],
])("carries a false result of a get into the digest %s", async (_, isDuringBatch) => {
  const [key] = register("k", "0");
  const digest = new RunningDigest(0);
  await digest.apply([register("k", "0")], readNothing);
  digest.onWritten();
  if (isDuringBatch) await digest.apply([[register("other", "")[0], undefined]], readNothing);
  digest.onRead([key], [undefined]);
  digest.onWritten();
  expect(await digest.apply([[key, undefined]], failOnRead)).toBe(await digestOf([register("k", "0")]));
});
