import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { batchOf, createTestStore, registerAt, requireDefined, scratchDirectory } from "../level-store.test-support.ts";
import { Compactor } from "./compactor.ts";

function dataBytes(directory: string): number {
  return readdirSync(directory)
    .filter((name) => /\.(ldb|log)$/.test(name))
    .reduce((sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

it("frees the disk space of deleted and shrunk values as soon as no snapshot needs them", async () => {
  const directory = await scratchDirectory();
  const store = createTestStore(directory);
  await store.open();
  const keys = Array.from({ length: 200 }, (_, index) => `key/${1_000 + index}`);
  const large = keys.map((key) => [key, registerAt(1, 100_000)] as const);
  const small = keys.map((key, index) => [key, index < 100 ? undefined : registerAt(2, 10)] as const);
  await store.write(batchOf(large, 200));
  const snapshot = requireDefined(store.snapshot?.());
  await store.write(batchOf(small, 100));
  const run = vi.spyOn(Compactor.prototype, "run");
  onTestFinished(() => run.mockRestore());
  await eventually(async () => expect(run).toHaveResolved());
  expect(dataBytes(directory)).toBeGreaterThan(20_000_000);

  await snapshot.close();
  await eventually(async () => expect(dataBytes(directory)).toBeLessThan(100_000));
  await store.close();
  const reopened = createTestStore(directory);
  expect((await reopened.open()).sequence).toBe(2);
  expect((await reopened.list(undefined, 1_000, 1_000_000)).entries).toEqual(small.slice(100));
});
