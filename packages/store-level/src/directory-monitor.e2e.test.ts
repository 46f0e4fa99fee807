import { runCommand } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { openLevelStore, type StoreError } from "./index.ts";
import { scratchDirectory } from "./level-store.test-support.ts";

it.skipIf(process.getuid?.() !== 0)(
  "a store calls onFailure after a file system is mounted over its directory",
  async () => {
    const directory = await scratchDirectory();
    const { promise: failed, resolve: onFailure } = Promise.withResolvers<StoreError>();
    const store = openLevelStore({ directory, onFailure });
    onTestFinished(() => store.close());
    await store.open();
    expect(await runCommand("mount", ["-t", "tmpfs", "none", directory])).toMatchObject({ code: 0 });
    onTestFinished(async () => void (await runCommand("umount", ["--lazy", directory])));
    expect((await failed).code).toBe("DISPLACED");
  },
);
