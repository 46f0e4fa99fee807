import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

const mebibyte = 1024 ** 2;
/** A script that allocates 60 large values, each of which lives long enough to leave the young generation. */
const busy = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { collectUnusedBuffers } from ${JSON.stringify(new URL("unused.ts", import.meta.url).href)};
  collectUnusedBuffers(${128 * mebibyte});
  const before = process.memoryUsage().arrayBuffers;
  const used = [];
  let most = 0;
  for (let count = 0; count < 60; count++) {
    used.push(Buffer.alloc(${mebibyte}));
    if (used.length > 4) used.shift();
    await sleep(25);
    most = Math.max(most, process.memoryUsage().arrayBuffers - before);
  }
  console.log(most);
`;

it("unreferenced large buffers are collected before they accumulate", async () => {
  const { code, stdout, stderr } = await runCommand(process.execPath, ["--input-type=module", "--eval", busy]);
  expect(code, stderr).toBe(0);
  // The bound covers the allowed garbage, the four live values, and those allocated between two checks.
  expect(Number(stdout)).toBeLessThan(24 * mebibyte);
});
