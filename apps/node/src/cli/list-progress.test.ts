import { expect, it } from "vitest";
import { withListProgress } from "./list-progress.ts";
import type { Shell } from "./shell.ts";

it("shows how many keys have been compared, and erases that line before the first entry", async () => {
  const written: string[] = [];
  let nowMs = 0;
  const stderr = { isTTY: true, write: (text: string) => written.push(text) };
  const shell = { stderr, now: () => (nowMs += 1_000) } as unknown as Shell;
  const entries = withListProgress(shell, async function* ({ onProgress }) {
    onProgress?.(5_000);
    yield* ["a", "b"];
  });
  for await (const entry of entries) written.push(entry);
  const erased = expect.not.stringContaining("snapshot");
  expect(written).toEqual([expect.stringContaining("taking a snapshot: 5000 keys compared"), erased, "a", "b"]);
});
