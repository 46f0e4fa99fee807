import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

const hasGlibc = "glibcVersionRuntime" in (process.report.getReport() as { header: object }).header;

/** Frees all but every 64th of 64 MiB of blocks, and prints how much more memory the release returns. */
const fragmenting = `
  import { loadPageRelease } from ${JSON.stringify(new URL("free-pages.ts", import.meta.url).href)};
  const release = loadPageRelease();
  let blocks = Array.from({ length: 4_096 }, () => Buffer.allocUnsafeSlow(16_384).fill(1));
  blocks = blocks.filter((_, index) => index % 64 === 63);
  gc();
  const before = process.memoryUsage.rss();
  release();
  console.log((before - process.memoryUsage.rss()) / 2 ** 20);
`;

it.runIf(hasGlibc)("free pages between live blocks return to the kernel, without a warning", async () => {
  const flags = ["--expose-gc", "--no-concurrent-array-buffer-sweeping", "--input-type=module"];
  const { code, stdout, stderr } = await runCommand(process.execPath, [...flags, "--eval", fragmenting]);
  expect([code, stderr]).toEqual([0, ""]);
  expect(Number(stdout)).toBeGreaterThan(32);
});
