// @isolated: replaces functions of LevelDB's binding, and the measurement of free space
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { batchOf, createTestStore, registerAt, scratchDirectory } from "../level-store.test-support.ts";
import { interceptNative } from "../leveldb/binding.test-support.ts";
import { DiskReserve } from "./reserve.ts";

it("holds writes back while it reclaims space on a disk where they could fail", async () => {
  const store = createTestStore(await scratchDirectory());
  await store.open();
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(DiskReserve.prototype, "spaceState", "get").mockReturnValue("low");
  vi.spyOn(DiskReserve.prototype, "isTight", "get").mockReturnValue(true);
  const [started, release] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const events: string[] = [];
  const restore = interceptNative("db_compact_range", async (compact) => {
    restore();
    started.resolve();
    await release.promise;
    await compact();
    events.push("compacted");
  });
  await store.write(batchOf([["key", registerAt(1, 1_000)]], 1));
  await started.promise;
  interceptNative("batch_write", (write) => (events.push("write started"), write()));
  const writing = store.write(batchOf([["key", undefined]], 0));
  await nextTurn();
  release.resolve();
  await writing;
  expect(events).toEqual(["compacted", "write started"]);
});
