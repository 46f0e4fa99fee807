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

it("an idle thread shrinks its young generation", async () => {
  const script = `
    import { getHeapSpaceStatistics } from "node:v8";
    import { shrinkWhenIdle } from ${JSON.stringify(new URL("unused.ts", import.meta.url).href)};
    const youngBytes = () => getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size;
    for (const kept = []; youngBytes() < ${32 * mebibyte}; ) kept.push({});
    shrinkWhenIdle(100);
    const check = setInterval(() => youngBytes() < ${8 * mebibyte} && clearInterval(check), 100);
  `;
  const flags = ["--conditions=@quorate/source", "--no-memory-reducer", "--max-semi-space-size=32"];
  const { code, stderr } = await runCommand(process.execPath, [...flags, "--input-type=module", "--eval", script]);
  expect(code, stderr).toBe(0);
});
