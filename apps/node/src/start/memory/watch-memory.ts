import type { Logger } from "../../base/log.ts";
import { minimumMemoryBytes } from "@quorate/services/plan";
import { memoryLimitBytes, memoryShortageAdvice } from "../../base/memory-limit.ts";
import { needsSandbox } from "../settings/limits.ts";
import type { StartOptions } from "../settings/options.ts";
import { checkHeapSettings, nodeHeapProfile } from "./heap.ts";
import { collectUnusedBuffers, shrinkWhenIdle } from "./unused.ts";

const mebibyte = 1024 * 1024;

/** Schedules garbage collection for this much memory, and warns if the memory is too small. */
export function watchMemory(options: StartOptions, log: Logger): void {
  const memory = memoryLimitBytes();
  collectUnusedBuffers(memory, undefined, undefined, needsSandbox(options));
  shrinkWhenIdle();
  const warning = checkHeapSettings(nodeHeapProfile);
  if (warning !== undefined) log.warn(warning);
  const { valueBytesMax } = options;
  const minimum = minimumMemoryBytes(valueBytesMax, needsSandbox(options));
  if (memory >= minimum) return;
  const [has, needs] = [memory, minimum].map((bytes) => Math.floor(bytes / mebibyte));
  log.warn(
    `this node has ${has} MiB of memory but needs ${needs} MiB, and may be OOM-killed; ${memoryShortageAdvice(memory, minimum)}`,
  );
}
