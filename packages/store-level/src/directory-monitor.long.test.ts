import { execFile } from "node:child_process";
import { cp, mkdir, readFile, rename, rm, symlink, unlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { openLevelStore, type StoreError } from "./index.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, storeOn } from "./level-store.test-support.ts";

const run = promisify(execFile);
const batch = batchOf([["key", registerAt(1, 10)]], 1);

/** Everything that may happen to the directory of a store that is open. */
const happenings: readonly (readonly [what: string, happen: (directory: string) => Promise<void>])[] = [
  ["was deleted", (directory) => rm(directory, { recursive: true })],
  [
    "was deleted and made again",
    async (directory) => {
      await rm(directory, { recursive: true });
      await mkdir(directory);
    },
  ],
  ["was renamed", (directory) => rename(directory, `${directory}.old`)],
  [
    "was exchanged for a copy",
    async (directory) => {
      await cp(directory, `${directory}.copy`, { recursive: true });
      await rename(directory, `${directory}.old`);
      await rename(`${directory}.copy`, directory);
    },
  ],
  ["lost its LOCK", (directory) => unlink(join(directory, "LOCK"))],
  [
    "got another LOCK",
    async (directory) => {
      // Beside the old one, whose inode would be given to the new one at once.
      await writeFile(join(directory, "LOCK.new"), "");
      await rename(join(directory, "LOCK.new"), join(directory, "LOCK"));
    },
  ],
];

describe("a store whose directory", () => {
  it.each(happenings)("%s acknowledges no more", async (_what, happen) => {
    const directory = await scratchDirectory();
    const store = storeOn(directory);
    await store.open();
    await store.write(batch);
    await happen(directory);
    const error = await storeErrorOf(store.write(batch));
    expect([error.code, error.directory]).toEqual(["DISPLACED", directory]);
    expect(await storeErrorOf(store.get(["key"]))).toBe(error);
  });

  it.each([
    ...happenings,
    [
      "was restored in place",
      async (directory: string) => {
        const current = join(directory, "CURRENT");
        await writeFile(current, (await readFile(current, "latin1")).replace(/\d{6}/, "000001"));
      },
    ] as const,
  ])("%s says so by itself", async (_what, happen) => {
    const directory = await scratchDirectory();
    const { failed } = await watched(directory);
    await happen(directory);
    expect((await failed).code).toBe("DISPLACED");
  });

  it("is named by a link says so when the link leads elsewhere", async () => {
    const directory = await scratchDirectory();
    const link = join(dirname(directory), "link");
    await mkdir(directory);
    await mkdir(`${directory}.other`);
    await symlink(directory, link);
    const { failed } = await watched(link);
    await unlink(link);
    await symlink(`${directory}.other`, link);
    expect((await failed).code).toBe("DISPLACED");
  });

  it.skipIf(process.getuid?.() !== 0)("is covered by a mount says so", async () => {
    const directory = await scratchDirectory();
    const { failed } = await watched(directory);
    await run("mount", ["-t", "tmpfs", "none", directory]);
    onTestFinished(async () => void (await run("umount", ["--lazy", directory])));
    expect((await failed).code).toBe("DISPLACED");
  });
});

/** Opens a store, and hears what it says by itself. */
async function watched(directory: string): Promise<{ readonly failed: Promise<StoreError> }> {
  const { promise: failed, resolve: onFailure } = Promise.withResolvers<StoreError>();
  const store = openLevelStore({ directory, onFailure });
  onTestFinished(() => store.close());
  await store.open();
  return { failed };
}
