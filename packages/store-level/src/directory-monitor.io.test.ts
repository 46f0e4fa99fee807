import { cp, mkdir, readFile, rename, rm, symlink, unlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { checkIntervalMs } from "./directory-monitor.ts";
import { openLevelStore, type StoreError } from "./index.ts";
import { batchOf, registerAt, scratchDirectory, storeErrorOf, createTestStore } from "./level-store.test-support.ts";

const batch = batchOf([["key", registerAt(1, 10)]], 1);

/** The ways in which the directory of an open store can be disrupted. */
const disruptions: readonly (readonly [what: string, happen: (directory: string) => Promise<void>])[] = [
  ["was deleted", (directory) => rm(directory, { recursive: true })],
  [
    "was deleted and recreated",
    async (directory) => {
      await rm(directory, { recursive: true });
      await mkdir(directory);
    },
  ],
  ["was renamed", (directory) => rename(directory, `${directory}.old`)],
  [
    "was replaced with a copy",
    async (directory) => {
      await cp(directory, `${directory}.copy`, { recursive: true });
      await rename(directory, `${directory}.old`);
      await rename(`${directory}.copy`, directory);
    },
  ],
  ["lost its LOCK file", (directory) => unlink(join(directory, "LOCK"))],
  [
    "had its LOCK file replaced",
    async (directory) => {
      // Create the new file while the old one exists, because otherwise it could reuse the old inode.
      await writeFile(join(directory, "LOCK.new"), "");
      await rename(join(directory, "LOCK.new"), join(directory, "LOCK"));
    },
  ],
];

describe("directory monitoring of an open store", () => {
  it.each(disruptions)("rejects writes with DISPLACED after the directory %s", async (_what, disrupt) => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    await store.write(batch);
    await disrupt(directory);
    const error = await storeErrorOf(store.write(batch));
    expect([error.code, error.directory]).toEqual(["DISPLACED", directory]);
    expect(await storeErrorOf(store.get(["key"]))).toBe(error);
  });

  it.each([
    ...disruptions,
    [
      "was restored in place",
      async (directory: string) => {
        const current = join(directory, "CURRENT");
        await writeFile(current, (await readFile(current, "latin1")).replace(/\d{6}/, "000001"));
      },
    ] as const,
  ])("calls onFailure after the directory %s", async (_what, disrupt) => {
    const directory = await scratchDirectory();
    const runCheck = await openMonitoredStore(directory);
    await disrupt(directory);
    expect((await runCheck()).code).toBe("DISPLACED");
  });

  it("calls onFailure after the symbolic link to the directory is retargeted", async () => {
    const directory = await scratchDirectory();
    const link = join(dirname(directory), "link");
    await mkdir(directory);
    await mkdir(`${directory}.other`);
    await symlink(directory, link);
    const runCheck = await openMonitoredStore(link);
    await unlink(link);
    await symlink(`${directory}.other`, link);
    expect((await runCheck()).code).toBe("DISPLACED");
  });
});

/** Opens a store. Returns a function that runs its periodic check and resolves with the error passed to `onFailure`. */
async function openMonitoredStore(directory: string): Promise<() => Promise<StoreError>> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { promise: failed, resolve: onFailure } = Promise.withResolvers<StoreError>();
  const store = openLevelStore({ directory, onFailure });
  onTestFinished(() => store.close());
  await store.open();
  return () => vi.advanceTimersByTimeAsync(checkIntervalMs).then(() => failed);
}
