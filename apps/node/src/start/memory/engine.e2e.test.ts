import { runCommand, spawnProcess } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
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

it.each([
  ["--memory-reducer-favors-memory", "Mark-Compact (reduce)"],
  ["--no-memory-reducer-favors-memory", "Mark-Compact"],
])("with %s set after startup, an idle process runs a %s", async (flag, collection) => {
  const script = `require("node:v8").setFlagsFromString("${flag}");
    globalThis.kept = Array.from({ length: 300_000 }, (_, index) => ({ index }));
    setInterval(() => {}, 1_000);`;
  // The saver mode starts the collection at any allocation rate.
  const flags = [
    "--memory-saver-mode",
    "--gc-memory-reducer-start-delay-ms=100",
    "--trace-memory-reducer",
    "--trace-gc",
  ];
  const idle = spawnProcess(process.execPath, [...flags, "--eval", script]);
  onTestFinished(async () => void (await idle.kill()));
  const [, traced] = await idle.waitFor(/Memory reducer: started GC[^]*?(Mark-Compact\D*) \d/);
  expect(traced).toBe(collection);
});
