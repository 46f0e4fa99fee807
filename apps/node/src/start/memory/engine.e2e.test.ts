import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { heapFlags } from "./heap.ts";

// These tests fail when an upgrade of Node.js changes the behaviour of V8 that the memory settings rely on.

const mebibyte = 1024 ** 2;
const urlOf = (file: string): string => JSON.stringify(new URL(file, import.meta.url).href);

async function evaluate(script: string): Promise<number> {
  const flags = [...heapFlags(8_192 * mebibyte, ""), "--expose-gc", "--input-type=module"];
  const { code, stdout, stderr } = await runCommand(process.execPath, [...flags, "--eval", script]);
  // V8 reports an unknown flag on standard error.
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return Number.parseFloat(stdout);
}

it("a minor collection frees a request whose listeners are isolated", async () => {
  const retainedBytes = await evaluate(`
    import { EventEmitter } from "node:events";
    import { catchListenerErrors } from ${urlOf("../../net/isolate.ts")};
    gc();
    const before = process.memoryUsage().heapUsed;
    for (let count = 0; count < 100; count++) {
      catchListenerErrors(Object.assign(new EventEmitter(), { body: new Array(10_000).fill(0) }), () => {});
      gc({ type: "minor" });
    }
    process.stdout.write(String(process.memoryUsage().heapUsed - before));
  `);
  // The requests add up to 8 MB.
  expect(retainedBytes).toBeLessThan(2 * mebibyte);
});
