import { execFileSync } from "node:child_process";
import { hangMs } from "@quorate/harness/wait";
import { planMemory } from "@quorate/services/plan";
import { expect, it } from "vitest";
import { heapFlags } from "../start/memory/heap.ts";

const mebibyte = 2 ** 20;
const importOf = (path: string): string => `(await import(${JSON.stringify(new URL(path, import.meta.url))}))`;
const usable = `${importOf("heap-limit.ts")}.usableHeapBytes()`;

function evaluateMebibytes(expression: string, flags: readonly string[], nodeOptions = ""): number {
  const args = [
    ...flags,
    "--conditions=@quorate/source",
    "--input-type=module",
    "-e",
    `console.log(String(${expression}))`,
  ];
  return (
    Number(
      execFileSync(process.execPath, args, { env: { NODE_OPTIONS: nodeOptions }, encoding: "utf8", timeout: hangMs }),
    ) / mebibyte
  );
}

it.each([
  ["--max-old-space-size=64", []],
  ['"--max_old_space_size=64"', []],
  ["--max-old-space-size=500", ["--max-old-space-size=64"]],
  ["--max-old-space-size=64", ["--max-semi-space-size=32"]],
  ["--max-old-space-size=64", ["--max-semi-space-size=20"]],
  ["", ["--max-heap-size=160", "--max-semi-space-size=32"]],
])("discounts a large young generation with NODE_OPTIONS=%s and the flags %j", (nodeOptions, flags) => {
  expect(evaluateMebibytes(usable, flags, nodeOptions)).toBe(80);
});

it.each([
  [128, 70],
  [512, 252],
  [1_024, 608],
])("counts the whole default heap at %i MiB of memory", (memory, heap) => {
  expect(evaluateMebibytes(usable, heapFlags(memory * mebibyte, ""))).toBe(heap);
});

it.each([false, true])("sizes the value cache for a lowered heap limit (machines: %s)", (allowsDeploy) => {
  const cache = `${importOf("../start/settings/limits.ts")}.nodeMemoryPlan({ machineFiles: [], allowsDeploy: ${allowsDeploy} }).parts.cachedRegisters`;
  const flags = ["--max-old-space-size=64", "--max-semi-space-size=32"];
  // This heap corresponds to 200 MiB of memory.
  expect(evaluateMebibytes(cache, flags) * mebibyte).toBe(
    planMemory({ memoryBytes: 200 * mebibyte }).parts.cachedRegisters,
  );
});

it.each([
  [128, "", 6],
  [512, "", 112],
  [512, "--max-old-space-size=128", 66],
])("at %i MiB with NODE_OPTIONS=%s, gives leases and watches %i MiB", (memory, nodeOptions, budget) => {
  const limit = `process.constrainedMemory = () => ${memory * mebibyte}`;
  const expression = `(${limit}, ${importOf("../start/settings/limits.ts")}.nodeMemoryPlan({ machineFiles: [] }).parts.state)`;
  expect(evaluateMebibytes(expression, heapFlags(memory * mebibyte, nodeOptions), nodeOptions)).toBe(budget);
});
