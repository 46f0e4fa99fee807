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
  ["runs by default", "", true],
  ["does not run in a node, whose optimized code it would discard", "await configureHeap(nodeHeapProfile);", false],
])("the memory reducer %s", async (_, configure, runs) => {
  // In this mode, the reducer does not wait until the process is idle. The IPC channel prevents a re-execution.
  const flags = ["--trace-memory-reducer", "--memory-saver-mode", "--expose-gc", "--conditions=@quorate/source"];
  flags.push("--gc-memory-reducer-start-delay-ms=1000", "--memory-reducer-delay-ms=1000");
  const script = `
    import { configureHeap, nodeHeapProfile } from ${urlOf("heap.ts")};
    ${configure}
    console.log("configured");
    globalThis.kept = Array.from({ length: 500_000 }, () => ({}));
    gc();
    process.on("message", () => process.exit());
  `;
  const child = spawnProcess(process.execPath, [...flags, "--input-type=module", "--eval", script], {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  onTestFinished(async () => void (await child.kill()));
  await child.waitFor(/configured[^]*Memory reducer: \w+ alloc/);
  child.child.send("exit");
  await child.waitForExit();
  expect(/configured[^]*Memory reducer: started GC/.test(child.stdout())).toBe(runs);
});
