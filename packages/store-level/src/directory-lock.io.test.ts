// @isolated: reloads modules
import { mkdir } from "node:fs/promises";
import { describe, expect, it, vi } from "vitest";
import { scratchDirectory } from "./level-store.test-support.ts";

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
