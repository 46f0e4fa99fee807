import type { Logger } from "../../base/log.ts";
import { leastMemory, plentyBytes } from "../../base/memory-budget.ts";
import { budget } from "../settings/limits.ts";
import { memoryBytes } from "../../base/memory-limit.ts";
import type { StartOptions } from "../settings/options.ts";
import { freeUnused } from "./unused.ts";

const mebibyte = 1024 * 1024;

/** Keeps a node within little memory, and says so where that is too little. */
export function watchMemory(options: StartOptions, log: Logger): void {
  const memory = memoryBytes();
  if (memory >= plentyBytes) return;
  freeUnused(budget(options).unused);
  const { machineFiles, valueBytesMax } = options;
  const least = leastMemory(valueBytesMax, machineFiles.length > 0);
  if (memory >= least) return;
  const [has, needs, longest] = [memory, least, valueBytesMax].map((bytes) => Math.floor(bytes / mebibyte));
  log.warn(
    `this node has ${has} MiB of memory and needs ${needs} MiB for values of ${longest} MiB; the system may end it when several come at once`,
  );
}
