import { once } from "node:events";
import { mkdir, symlink, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import {
  batchOf,
  type NodeRun,
  type NodeRunOptions,
  runNode,
  scratchDirectory,
  storeErrorOf,
  createTestStore,
} from "./level-store.test-support.ts";

const index = new URL("./index.ts", import.meta.url).href;

/**
 * Spawns a process that writes batches in a loop and prints each sequence number. An idle one stops after the first.
 */
function spawnWriter(directory: string, options: NodeRunOptions & { readonly isIdle?: boolean } = {}): NodeRun {
  return runNode(
    `
    import { openLevelStore } from ${JSON.stringify(index)};
    const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
    await store.open();
    for (;;) {
      console.log(await store.write({ registers: [], meta: [], counter: 0, registersTotal: 0 }));
      await new Promise((resolve) => setTimeout(resolve, ${options.isIdle === true ? 1e6 : 5}));
    }`,
    options,
  );
}

describe("a store that another process has open", { timeout: 30_000 }, () => {
  it("cannot be opened even if its LOCK file was deleted", async () => {
    const directory = await scratchDirectory();
    const other = spawnWriter(directory, { isIdle: true });
    expect((await other.lines.next()).value, other.errors()).toBe("1");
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
    expect((await other.lines.next()).value, other.errors()).toBe("1");
    expect((await storeErrorOf(createTestStore(link).open())).code).toBe("LOCKED");
  });

  it("is taken over by the second process without data loss if flock is unavailable and the LOCK file was deleted", async () => {
    const directory = await scratchDirectory();
    const env = { PATH: "" };
    const other = spawnWriter(directory, { env });
    expect((await other.lines.next()).value, other.errors()).toBe("1");
    await unlink(join(directory, "LOCK"));
    const next = runNode(
      `
      import { openLevelStore } from ${JSON.stringify(index)};
      console.log((await openLevelStore({ directory: ${JSON.stringify(directory)} }).open()).sequence);`,
      { env },
    );
    let acknowledged = 1;
    for await (const line of { [Symbol.asyncIterator]: () => other.lines }) acknowledged = Number(line);
    if (other.child.exitCode === null) await once(other.child, "exit");
    expect(other.errors()).toContain("DISPLACED");
    // The last batch may have been written and not acknowledged.
    expect(Number((await next.lines.next()).value), next.errors()).toBeGreaterThanOrEqual(acknowledged);
  });

  it("can be opened once that process has been killed", async () => {
    const directory = await scratchDirectory();
    const other = spawnWriter(directory);
    expect((await other.lines.next()).value, other.errors()).toBe("1");
    other.child.kill("SIGKILL");
    await once(other.child, "exit");
    const store = createTestStore(directory);
    await store.open();
    expect(await store.write(batchOf([], 0))).toBeGreaterThan(1);
  });
});

describe("a store that this process has open", () => {
  it("cannot be locked by a second instance of the module, as after a hot reload", async () => {
    const directory = await scratchDirectory();
    await mkdir(directory);
    const { lockDirectory } = await import("./directory-lock.ts");
    const directoryLock = await lockDirectory(directory, directory);
    vi.resetModules();
    const { lockDirectory: lockWithReloadedModule } = await import("./directory-lock.ts");
    expect(lockWithReloadedModule).not.toBe(lockDirectory);
    await expect(lockWithReloadedModule(directory, directory)).rejects.toThrow(
      /^The store is already open in this process\..*\nNext: use the open store, or close it first\.$/s,
    );
    directoryLock.release();
    (await lockWithReloadedModule(directory, directory)).release();
  });
});
