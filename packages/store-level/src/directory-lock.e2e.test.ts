import { mkdir, symlink, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { batchOf, scratchDirectory, storeErrorOf, createTestStore } from "./level-store.test-support.ts";
import { type NodeRunOptions, firstLineOf, lastLineOf, runNode } from "./run-node.test-support.ts";

/**
 * Spawns a process that writes batches in a loop and prints each sequence number. An idle one stops after the first.
 */
function spawnWriter(directory: string, options: NodeRunOptions & { readonly isIdle?: boolean } = {}) {
  return runNode(
    `
    const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
    await store.open();
    for (;;) {
      console.log(await store.write({ registers: [], meta: [], counter: 0, registersTotal: 0 }));
      await new Promise((resolve) => setTimeout(resolve, ${options.isIdle === true ? 1e6 : 5}));
    }`,
    options,
  );
}

describe("a store that another process has open", () => {
  it("cannot be opened even if its LOCK file was deleted", async () => {
    const directory = await scratchDirectory();
    const other = spawnWriter(directory, { isIdle: true });
    expect(await firstLineOf(other)).toBe("1");
    await unlink(join(directory, "LOCK"));
    const error = await storeErrorOf(createTestStore(directory).open());
    expect([error.code, error.directory]).toEqual(["LOCKED", directory]);
  });

  it("cannot be opened through a symbolic link", async () => {
    const directory = await scratchDirectory();
    const link = join(dirname(directory), "link");
    await mkdir(directory);
    await symlink(directory, link);
    const other = spawnWriter(directory);
    expect(await firstLineOf(other)).toBe("1");
    expect((await storeErrorOf(createTestStore(link).open())).code).toBe("LOCKED");
  });

  it("is taken over by the second process without data loss if flock is unavailable and the LOCK file was deleted", async () => {
    const directory = await scratchDirectory();
    const env = { PATH: "" };
    const other = spawnWriter(directory, { env });
    expect(await firstLineOf(other)).toBe("1");
    await unlink(join(directory, "LOCK"));
    const next = runNode(
      `
      console.log((await openLevelStore({ directory: ${JSON.stringify(directory)} }).open()).sequence);`,
      { env },
    );
    const acknowledged = Number(await lastLineOf(other));
    expect(other.stderr()).toContain("DISPLACED");
    // The last batch may have been written and not acknowledged.
    expect(Number(await firstLineOf(next))).toBeGreaterThanOrEqual(acknowledged);
  });

  it("can be opened once that process has been killed", async () => {
    const directory = await scratchDirectory();
    const other = spawnWriter(directory);
    expect(await firstLineOf(other)).toBe("1");
    await other.kill();
    const store = createTestStore(directory);
    await store.open();
    expect(await store.write(batchOf([], 0))).toBeGreaterThan(1);
  });
});
