import { execFileSync } from "node:child_process";
import { appendFileSync, statSync, statfsSync, writeFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { AcceptorStore } from "@quorate/replica";
import { describe, expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "../index.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, storeOn } from "../level-store.test-support.ts";
import { Reserve } from "./reserve.ts";

const mebibyte = 1024 * 1024;

/** A file system of this size in memory. */
async function smallDisk(mebibytes: number): Promise<string> {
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

/** Fills what is left, as another program would, and what LevelDB leaves meanwhile. */
function fillUp(directory: string, name: string): void {
  const more = Buffer.alloc(64 * 1024, 1);
  const fill = (): void => {
    for (;;) appendFileSync(join(directory, name), more);
  };
  expect(fill).toThrow("ENOSPC");
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 50));
}

// They fill disks, which takes long on a busy machine.
describe.skipIf(!isAllowedToMount())("a store on a small disk", { timeout: 60_000 }, () => {
  it("says that room is short before it is, and has it again when everything was deleted", async () => {
    const directory = await smallDisk(64);
    const told: string[] = [];
    const store = openLevelStore({ directory: join(directory, "store"), onRoom: (room) => told.push(room) });
    onTestFinished(() => store.close());
    await store.open();
    const room = (): string | undefined => store.room?.();
    const keys: string[] = [];
    // Room may be short for a moment only, while LevelDB writes tables anew: that is not told.
    while (told.at(-1) !== "low") {
      await until(() => room() === "ample" || told.at(-1) === "low");
      if (room() !== "ample") break;
      const key = `key ${keys.length}`;
      await store.write(batchOf([[key, registerAt(keys.length + 1, 60_000)]], keys.length + 1));
      keys.push(key);
    }
    // A quarter of the disk is the user's, even if LevelDB was just then writing as many tables anew as it ever does.
    expect(keys.length * 60_000).toBeGreaterThan(15 * mebibyte);
    for (const [index, key] of keys.entries()) {
      expect(room()).not.toBe("none");
      await store.write(batchOf([[key, undefined]], keys.length - index - 1));
    }
    expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    // Nobody writes any more, and the room comes back all the same.
    await until(() => room() === "ample" && told.at(-1) === "ample");
  });

  it("has kept as much room as it takes whenever a batch is written", async () => {
    const path = join(await smallDisk(32), "store");
    const store = storeOn(path);
    onTestFinished(() => store.close());
    await store.open();
    for (let count = 1; count <= 25; count++) {
      await store.write(batchOf([[`key ${count}`, registerAt(count, 200_000)]], count));
      if (count >= 5) expect(ballastBytes(path)).toBeGreaterThan(count * 200_000);
    }
  });

  it("outlasts others that take the last byte", async () => {
    const directory = await smallDisk(64);
    const path = join(directory, "store");
    const store = storeOn(path);
    await store.open();
    const keys = Array.from({ length: 10 }, (_, index) => `key ${index}`);
    for (const [index, key] of keys.entries()) {
      await store.write(batchOf([[key, registerAt(index + 1, 60_000)]], index + 1));
    }
    await until(() => ballastBytes(path) >= 2 * mebibyte);
    fillUp(directory, "others");
    const reads = [store.get(keys), store.list(undefined, keys.length, 2 ** 30)] as const;
    // LevelDB finds no room for it, and would take nothing more.
    await store.write(batchOf([["key 0", registerAt(1000, 60_000)]], keys.length));
    const counters = (registers: Awaited<ReturnType<AcceptorStore["get"]>>) =>
      registers.map((it) => it?.accepted.counter);
    expect(counters(await reads[0]).slice(1)).toEqual(keys.slice(1).map((_, index) => index + 2));
    expect((await reads[1]).entries.length).toBe(keys.length);
    expect(counters(await store.get(keys.slice(0, 2)))).toEqual([1000, 2]);
    for (const [index, key] of keys.entries()) {
      await store.write(batchOf([[key, undefined]], keys.length - index - 1));
    }
    expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    await store.close();
    const second = storeOn(path);
    expect(await second.open()).toMatchObject({ sequence: 21, registers: 0 });
  });

  // Every promise for a key writes its value again.
  it.each([0, 3])(
    "deletes all it holds, after %i promises each, though others took the last byte",
    async (promises) => {
      const directory = await smallDisk(32);
      const path = join(directory, "store");
      const store = storeOn(path);
      onTestFinished(() => store.close());
      await store.open();
      await until(() => ballastBytes(path) > 0);
      const keys: string[] = [];
      while (store.room?.() === "ample") {
        const key = `key ${keys.length}`;
        await store.write(batchOf([[key, registerAt(keys.length + 1, 200_000)]], keys.length + 1));
        keys.push(key);
      }
      fillUp(directory, "others");
      await until(() => store.room?.() === "none");
      await until(() => store.room?.() === "low");
      for (const [index, key] of keys.entries()) {
        const promised = batchOf([[key, registerAt(index + 1, 200_000)]], keys.length - index);
        for (const batch of [...Array(promises).fill(promised), batchOf([[key, undefined]], keys.length - index - 1)]) {
          await store.write(batch);
          // With none its member would refuse the next one.
          expect(store.room?.(), key).not.toBe("none");
        }
      }
      expect(await store.get(keys)).toEqual(keys.map(() => undefined));
    },
  );

  it("keeps its ballast while LevelDB needs the rest for a moment", async () => {
    const directory = await smallDisk(32);
    const reserve = new Reserve(directory);
    reserve.fill();
    await until(() => ballastBytes(directory) >= 2 * mebibyte);
    // A merge, seen in the middle of it.
    writeFileSync(join(directory, "000005.ldb"), Buffer.alloc(freeBytes(directory) - 2 * mebibyte, 1));
    for (let looks = 0; looks < 10; looks++) {
      reserve.look();
      expect([reserve.room, ballastBytes(directory) > 0]).toEqual(["low", true]);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  });

  it("takes its ballast again before it takes data", async () => {
    const directory = await smallDisk(64);
    const path = join(directory, "store");
    const store = storeOn(path);
    await store.open();
    await until(() => ballastBytes(path) >= 3 * mebibyte);
    writeFileSync(join(directory, "some"), Buffer.alloc(2 * mebibyte, 1));
    fillUp(directory, "others");
    await until(() => ballastBytes(path) === 0);
    // Enough for LevelDB and for some of the ballast, too little for both.
    await rm(join(directory, "some"));
    await until(() => ballastBytes(path) > 0);
  });

  it("answers reads when others took what it gave back, and writes when they are gone", async () => {
    const directory = await smallDisk(32);
    const path = join(directory, "store");
    const store = storeOn(path);
    await store.open();
    await store.write(batchOf([["key", registerAt(1, 200_000)]], 1));
    await until(() => ballastBytes(path) >= 2 * mebibyte);
    fillUp(directory, "others");
    await until(() => ballastBytes(path) === 0);
    fillUp(directory, "more");
    for (let looks = 0; looks < 10; looks++) {
      // An acceptor that took a batch now would answer nothing any more, reads neither.
      expect(store.room?.()).toBe("none");
      expect(await store.get(["key"])).toEqual([registerAt(1, 200_000)]);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    await rm(join(directory, "others"));
    await until(() => store.room?.() !== "none");
    await store.write(batchOf([["key", undefined]], 0));
    expect(await store.get(["key"])).toEqual([undefined]);
  });

  it("that nobody left any room opens again when there is some", async () => {
    const directory = await smallDisk(64);
    const path = join(directory, "store");
    const first = storeOn(path);
    await first.open();
    await first.write(batchOf([["key", registerAt(1, 100)]], 1));
    await until(() => ballastBytes(path) >= 2 * mebibyte);
    fillUp(directory, "others");
    // Without asking for room, as nobody should.
    expect((await storeErrorOf(writeUntilFull(first))).code).toBe("NOSPACE");
    await first.close();
    fillUp(directory, "more");
    expect((await storeErrorOf(storeOn(path).open())).code).toBe("NOSPACE");
    await rm(join(directory, "others"));
    const second = storeOn(path);
    await second.open();
    expect(await second.get(["key"])).toEqual([registerAt(1, 100)]);
  });
});

function ballastBytes(path: string): number {
  return statSync(join(path, "RESERVE"), { throwIfNoEntry: false })?.size ?? 0;
}

async function writeUntilFull(store: AcceptorStore): Promise<void> {
  // One after the other: the room of what is overwritten comes back.
  for (let registers = 2; ; registers++) {
    await store.write(batchOf([[`large ${registers}`, registerAt(registers, 500_000)]], registers));
  }
}
