import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { gatewayHeapProfile } from "../../apps/etcd/src/cli/heap.ts";
import { heapFlags } from "../../apps/node/src/start/memory/heap.ts";

/** Allocates 800 MiB in buffers that, like the entries of the log, outlive the young generation. */
const script = `
  import { GCProfiler } from "node:v8";
  globalThis.kept = Array.from({ length: 300_000 }, () => ({}));
  gc();
  const profiler = new GCProfiler();
  profiler.start();
  for (let count = 0; count < 100; count++) {
    kept[0] = Array.from({ length: 16 }, () => new ArrayBuffer(512 * 1024));
    gc({ type: "minor" });
    gc({ type: "minor" });
    await new Promise(setImmediate);
  }
  console.log(profiler.stop().statistics.filter(({ gcType }) => gcType === "MarkSweepCompact").length);
`;

async function countFullCollections(gibibytes: number): Promise<number> {
  const memory = gibibytes * 2 ** 30;
  const profile = [...heapFlags(memory, "", gatewayHeapProfile), ...gatewayHeapProfile(memory).collectorFlags];
  const flags = [...profile, "--predictable", "--expose-gc", "--input-type=module"];
  const { code, stdout, stderr } = await runCommand(process.execPath, [...flags, "--eval", script]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return Number.parseInt(stdout, 10);
}

it("with ample memory, large values cause less than a third of the full collections", async () => {
  expect(await countFullCollections(4)).toBeLessThan((await countFullCollections(2)) / 3);
});
