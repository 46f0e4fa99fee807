import { availableParallelism } from "node:os";
import type { Logger } from "../../base/log.ts";
import { minimumMemoryBytes, ampleMemoryBytes } from "../../base/memory-budget.ts";
import { nodeMemoryBudget } from "../settings/limits.ts";
import { memoryLimitBytes } from "../../base/memory-limit.ts";
import { needsSandbox } from "../settings/limits.ts";
import type { StartOptions } from "../settings/options.ts";
import { controlHeap, releaseMemoryWhenIdle, toleratesPause } from "./idle-release.ts";
import { collectUnusedBuffers, startYoungBufferCollection } from "./unused.ts";

const mebibyte = 1024 * 1024;

/** Schedules garbage collection for this much memory, and warns if the memory is too small. */
export function watchMemory(options: StartOptions, log: Logger): void {
  const memory = memoryLimitBytes();
  if (memory >= ampleMemoryBytes) {
    const heap = toleratesPause(options, availableParallelism()) ? controlHeap() : undefined;
    if (heap !== undefined) releaseMemoryWhenIdle(heap);
    return startYoungBufferCollection();
  }
  collectUnusedBuffers(nodeMemoryBudget(options).unused);
  const { valueBytesMax } = options;
  const minimum = minimumMemoryBytes(valueBytesMax, needsSandbox(options));
  if (memory >= minimum) return;
  const [has, needs, longest] = [memory, minimum, valueBytesMax].map((bytes) => Math.floor(bytes / mebibyte));
  log.warn(
    `this node has ${has} MiB of memory but needs ${needs} MiB for values of ${longest} MiB, and may be OOM-killed; add memory or lower --max-value-bytes`,
  );
}
