import { describe, expect, it } from "vitest";
import { firstLineOf, runNode } from "../run-node.test-support.ts";
import { batches, createStoreWithTables } from "./page.test-support.ts";

/** Lists a store in a process that is out of file descriptors, and frees some after `freedAfterMs` if that is set. */
async function listWithoutDescriptors(
  directory: string,
  bytesMax: number,
  freedAfterMs: number | undefined,
): Promise<string> {
  const run = runNode(
    `
    import { closeSync, openSync } from "node:fs";
    const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
    await store.open();
    // LevelDB has the last table open, and goes on there.
    await store.get(["${batches + 10}/9"]);
    const taken = [];
    try {
      for (;;) taken.push(openSync("/dev/null"));
    } catch {}
    const freedAfterMs = ${freedAfterMs};
    if (freedAfterMs !== undefined) setTimeout(() => taken.forEach((descriptor) => closeSync(descriptor)), freedAfterMs);
    let after, count = 0;
    try {
      for (let last = false; !last; ) {
        const page = await store.list(after, 1000, ${bytesMax});
        count += page.entries.length;
        after = page.entries.at(-1)?.[0];
        last = page.last;
      }
      console.log(count);
    } catch (error) {
      console.log(error.code);
    }
    process.exit();`,
    { descriptorsMax: 64 },
  );
  return await firstLineOf(run);
}

describe("listing while the process is out of file descriptors", () => {
  it.each([
    ["one page", 100_000_000],
    ["several size-limited pages", 500_000],
  ])("returns all keys once descriptors are available again: %s", async (_what, bytesMax) => {
    expect(await listWithoutDescriptors(await createStoreWithTables(), bytesMax, 300)).toBe(String(10 * batches));
  });

  it("fails rather than omitting keys if no descriptor becomes available", async () => {
    expect(await listWithoutDescriptors(await createStoreWithTables(), 500_000, undefined)).toBe("FAILED");
  });
});
