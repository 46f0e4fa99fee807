import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { resourceLimits } from "node:worker_threads";

const mebibyte = 1024 * 1024;

/**
 * The heap limit from which budgets are derived. V8's limit includes the young generation, which holds no long-lived
 * data and does not shrink with `--max-old-space-size`. It therefore counts only up to `youngRatioMax` of the old
 * generation. A node's default sizes are within the default ratio.
 */
export function usableHeapBytes(youngRatioMax: number = 1 / 4): number {
  const limit = getHeapStatistics().heap_size_limit;
  return Math.min(limit, Math.floor((1 + youngRatioMax) * oldGenerationBytes(limit)));
}

/** The flags of this process in ascending precedence, spelt with hyphens. */
export function givenFlags(): string {
  return [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ").replaceAll("_", "-");
}

/** V8 does not report this limit, so it is derived from the settings. Without any, it is most of the heap. */
function oldGenerationBytes(heapLimit: number): number {
  const percentage = numericFlag("max-old-space-size-percentage");
  if (percentage) return (Math.min(totalmem(), process.constrainedMemory() || totalmem()) * percentage) / 100;
  const old = numericFlag("max-old-space-size");
  if (old) return old * mebibyte;
  const semiSpace = numericFlag("max-semi-space-size");
  // The young generation is three semi-spaces, each rounded up to a power of two.
  const young = semiSpace ? 3 * 2 ** Math.ceil(Math.log2(semiSpace)) * mebibyte : 0;
  if (young > 0 && young < heapLimit) return heapLimit - young;
  return (resourceLimits.maxOldGenerationSizeMb ?? 0) * mebibyte || heapLimit;
}

/** Returns 0 if the flag is not set. */
function numericFlag(name: string): number {
  const matches = [...givenFlags().matchAll(new RegExp(`--${name}[= ]"?([\\d.]+)`, "g"))];
  return Number(matches.at(-1)?.[1] ?? 0);
}
