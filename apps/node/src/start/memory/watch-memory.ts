import type { Logger } from "../../base/log.ts";
import { leastMemory, plentyBytes } from "../../base/memory-budget.ts";
import { budget } from "../settings/limits.ts";
import { memoryBytes } from "../../base/memory-limit.ts";
import type { StartOptions } from "../settings/options.ts";
import { freeUnused, freeYoungBuffers } from "./unused.ts";

const mebibyte = 1024 * 1024;

/** Schedules the garbage collection of buffers for this much memory, and warns if the memory is too small. */
export function watchMemory(options: StartOptions, log: Logger): void {
  const memory = memoryBytes();
  if (memory >= plentyBytes) return freeYoungBuffers();
  freeUnused(budget(options).unused);
  const { machineFiles, valueBytesMax } = options;
  const least = leastMemory(valueBytesMax, machineFiles.length > 0);
  if (memory >= least) return;
  const [has, needs, longest] = [memory, least, valueBytesMax].map((bytes) => Math.floor(bytes / mebibyte));
  log.warn(
    `this node has ${has} MiB of memory but needs ${needs} MiB for values of ${longest} MiB, and may be OOM-killed; add memory or lower --max-value-bytes`,
  );
}
