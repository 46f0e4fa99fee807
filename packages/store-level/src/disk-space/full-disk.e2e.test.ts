import { execFileSync } from "node:child_process";
import { appendFileSync, statSync, statfsSync, writeFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { AcceptorStore } from "@quorate/synod/store";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "../index.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, createTestStore } from "../level-store.test-support.ts";
import { DiskReserve } from "./reserve.ts";

const mebibyte = 1024 * 1024;

/** Mounts an in-memory file system of this size. */
async function mountSmallDisk(mebibytes: number): Promise<string> {
  const directory = await scratchDirectory();
  await mkdir(directory);
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${mebibytes}m`, "tmpfs", directory]);
  onTestFinished(() => void execFileSync("umount", ["-l", directory]));
  return directory;
}

function isAllowedToMount(): boolean {
  try {
    execFileSync("unshare", ["-m", "true"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

function freeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

/** Fills all free space as another program would, including any that LevelDB frees meanwhile. */
function fillDisk(directory: string, name: string): void {
  const more = Buffer.alloc(64 * 1024, 1);
  const fill = (): void => {
    for (;;) appendFileSync(join(directory, name), more);
  };
  expect(fill).toThrow("ENOSPC");
}

describe.skipIf(!isAllowedToMount())("a store on a small disk", () => {
  it("reports low space before the disk is full, and ample space again after all keys are deleted", async () => {
    const directory = await mountSmallDisk(64);
    const reported: string[] = [];
    const store = openLevelStore({
      directory: join(directory, "store"),
      onRoom: (room) => reported.push(room),
    });
    onTestFinished(() => store.close());
    await store.open();
    const freeSpace = (): string | undefined => store.room?.();
    const keys: string[] = [];
    // Space may be low only briefly during a compaction, which is not reported.
    while (reported.at(-1) !== "low") {
      await eventually(
        "ample space or a report of low space",
        () => freeSpace() === "ample" || reported.at(-1) === "low",
      );
      if (freeSpace() !== "ample") break;
      const key = `key ${keys.length}`;
      await store.write(batchOf([[key, registerAt(keys.length + 1, 60_000)]], keys.length + 1));
      keys.push(key);
    }
    // At least a quarter of the disk is usable for data, even during LevelDB's largest compaction.
    expect(keys.length * 60_000).toBeGreaterThan(15 * mebibyte);
    for (const [index, key] of keys.entries()) {
      expect(freeSpace()).not.toBe("none");
      await store.write(batchOf([[key, undefined]], keys.length - index - 1));
    }
    expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    // The space is reclaimed even though there are no further writes.
    await eventually("a report of ample space", () => freeSpace() === "ample" && reported.at(-1) === "ample");
  });

  it("keeps its space reservation file larger than its data as batches are written", async () => {
    const path = join(await mountSmallDisk(32), "store");
    const store = createTestStore(path);
    onTestFinished(() => store.close());
    await store.open();
    for (let count = 1; count <= 25; count++) {
      await store.write(batchOf([[`key ${count}`, registerAt(count, 200_000)]], count));
      if (count >= 5) expect(ballastBytes(path)).toBeGreaterThan(count * 200_000);
    }
  });

  it("keeps serving reads, writes and deletes after another program fills the disk", async () => {
    const directory = await mountSmallDisk(64);
    const path = join(directory, "store");
    const store = createTestStore(path);
    await store.open();
    const keys = Array.from({ length: 10 }, (_, index) => `key ${index}`);
    for (const [index, key] of keys.entries()) {
      await store.write(batchOf([[key, registerAt(index + 1, 60_000)]], index + 1));
    }
    await eventually(() => expect(ballastBytes(path)).toBeGreaterThanOrEqual(2 * mebibyte));
    fillDisk(directory, "others");
    const reads = [store.get(keys), store.list(undefined, keys.length, 2 ** 30)] as const;
    // This write runs out of space, after which LevelDB would reject all writes unless it were reopened.
    await store.write(batchOf([["key 0", registerAt(1000, 60_000)]], keys.length));
    const acceptedCounters = (registers: Awaited<ReturnType<AcceptorStore["get"]>>) =>
      registers.map((it) => it?.accepted.counter);
    expect(acceptedCounters(await reads[0]).slice(1)).toEqual(keys.slice(1).map((_, index) => index + 2));
    expect((await reads[1]).entries.length).toBe(keys.length);
    expect(acceptedCounters(await store.get(keys.slice(0, 2)))).toEqual([1000, 2]);
    for (const [index, key] of keys.entries()) {
      await store.write(batchOf([[key, undefined]], keys.length - index - 1));
    }
    expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    await store.close();
    const second = createTestStore(path);
    expect(await second.open()).toMatchObject({ sequence: 21, registers: 0 });
  });

  // Each Paxos promise for a key rewrites the key's value.
  it.each([0, 3])(
    "can delete all keys on a full disk after %i Paxos promises were written for each key",
    async (promises) => {
      const directory = await mountSmallDisk(32);
      const path = join(directory, "store");
      const store = createTestStore(path);
      onTestFinished(() => store.close());
      await store.open();
      await eventually(() => expect(ballastBytes(path)).toBeGreaterThan(0));
      const keys: string[] = [];
      while (store.room?.() === "ample") {
        const key = `key ${keys.length}`;
        await store.write(batchOf([[key, registerAt(keys.length + 1, 200_000)]], keys.length + 1));
        keys.push(key);
      }
      fillDisk(directory, "others");
      await eventually(() => expect(store.room?.()).toBe("none"));
      await eventually(() => expect(store.room?.()).toBe("low"));
      for (const [index, key] of keys.entries()) {
        const promised = batchOf([[key, registerAt(index + 1, 200_000)]], keys.length - index);
        for (const batch of [...Array(promises).fill(promised), batchOf([[key, undefined]], keys.length - index - 1)]) {
          await store.write(batch);
          // If `room()` returned "none", the member would reject the next batch.
          expect(store.room?.(), key).not.toBe("none");
        }
      }
      expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    },
  );

  it("keeps its space reservation file while a compaction temporarily uses the free space", async () => {
    const directory = await mountSmallDisk(32);
    const reserve = new DiskReserve(directory);
    reserve.growBallast();
    await eventually(() => expect(ballastBytes(directory)).toBeGreaterThanOrEqual(2 * mebibyte));
    // Simulate the output of a compaction in progress.
    writeFileSync(join(directory, "000005.ldb"), Buffer.alloc(freeBytes(directory) - 2 * mebibyte, 1));
    for (let checks = 0; checks < 10; checks++) {
      reserve.checkSpace();
      expect([reserve.spaceState, ballastBytes(directory) > 0]).toEqual(["low", true]);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  });

  it("recreates its space reservation file as soon as some space is freed", async () => {
    const directory = await mountSmallDisk(64);
    const path = join(directory, "store");
    const store = createTestStore(path);
    await store.open();
    await eventually(() => expect(ballastBytes(path)).toBeGreaterThanOrEqual(3 * mebibyte));
    writeFileSync(join(directory, "some"), Buffer.alloc(2 * mebibyte, 1));
    fillDisk(directory, "others");
    await eventually(() => expect(ballastBytes(path)).toBe(0));
    // Free enough space for either LevelDB or part of the ballast file, but not for both.
    await rm(join(directory, "some"));
    await eventually(() => expect(ballastBytes(path)).toBeGreaterThan(0));
  });

  it("serves reads if another program consumes the released reserve space, and resumes writes once space is freed", async () => {
    const directory = await mountSmallDisk(32);
    const path = join(directory, "store");
    const store = createTestStore(path);
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 200_000)]], 1));
    await eventually(() => expect(ballastBytes(path)).toBeGreaterThanOrEqual(2 * mebibyte));
    fillDisk(directory, "others");
    await eventually(() => expect(ballastBytes(path)).toBe(0));
    fillDisk(directory, "more");
    for (let checks = 0; checks < 10; checks++) {
      // An acceptor that submitted a batch now would block, and stop serving reads too.
      expect(store.room?.()).toBe("none");
      expect(await store.get(["key"])).toEqual([registerAt(1, 200_000)]);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    await rm(join(directory, "others"));
    await eventually(() => expect(store.room?.()).not.toBe("none"));
    await store.write(batchOf([["key", undefined]], 0));
    expect(await store.get(["key"])).toEqual([undefined]);
  });

  it("fails to open with NOSPACE on a completely full disk, and opens once space is freed", async () => {
    const directory = await mountSmallDisk(64);
    const path = join(directory, "store");
    const first = createTestStore(path);
    await first.open();
    await first.write(batchOf([["key", registerAt(1, 100)]], 1));
    await eventually(() => expect(ballastBytes(path)).toBeGreaterThanOrEqual(2 * mebibyte));
    fillDisk(directory, "others");
    // Write without checking for free space first, which real callers must not do.
    expect((await storeErrorOf(writeUntilFull(first))).code).toBe("NOSPACE");
    await first.close();
    fillDisk(directory, "more");
    expect((await storeErrorOf(createTestStore(path).open())).code).toBe("NOSPACE");
    await rm(join(directory, "others"));
    const second = createTestStore(path);
    await second.open();
    expect(await second.get(["key"])).toEqual([registerAt(1, 100)]);
  });
});

function ballastBytes(path: string): number {
  return statSync(join(path, "RESERVE"), { throwIfNoEntry: false })?.size ?? 0;
}

async function writeUntilFull(store: AcceptorStore): Promise<void> {
  // Use a new key each time, because the space of overwritten values is reclaimed.
  for (let registers = 2; ; registers++) {
    await store.write(batchOf([[`large ${registers}`, registerAt(registers, 500_000)]], registers));
  }
}
