import { getHeapStatistics } from "node:v8";
import { type Collect, exposeGc } from "./collect.ts";

/** The polling interval. It is short, so that little data arrives between checks. */
const pollMs = 20;

/**
 * Triggers garbage collection when unused buffers exceed about `bytesMax`. V8 sees them as a few small objects and
 * collects late: after a burst of large values they reach half the heap limit.
 */
export function collectUnusedBuffers(bytesMax: number): void {
  const collect = exposeGc();
  const bufferBytes = (): number => process.memoryUsage().arrayBuffers;
  let used = bufferBytes();
  let hasRunMinorGc = false;
  const poll = (): void => {
    const now = bufferBytes();
    used = Math.min(used, now);
    const isTooMuch = now - used > bytesMax;
    // Usually a minor collection, which is cheap, frees them all.
    if (isTooMuch) collect({ type: hasRunMinorGc ? "major" : "minor" });
    if (isTooMuch && hasRunMinorGc) used = bufferBytes();
    hasRunMinorGc = isTooMuch && !hasRunMinorGc;
  };
  setInterval(poll, pollMs).unref();
}

/** Well below the 64 MiB of new buffers at which V8 starts a full collection. */
const youngBytesMax = 16 * 1024 * 1024;
const youngPollMs = 50;

/**
 * Triggers a minor garbage collection when new buffers accumulate. The copies of large values die young, but take
 * so little heap that V8 would free them with a full collection every few values, which costs more than writing them.
 */
export function startYoungBufferCollection(
  collect: Collect = exposeGc(),
  bufferBytes: () => number = () => getHeapStatistics().external_memory,
): void {
  let baseline = bufferBytes();
  const poll = (): void => {
    const now = bufferBytes();
    baseline = Math.min(baseline, now);
    if (now - baseline <= youngBytesMax) return;
    collect({ type: "minor" });
    // Buffers are released in the background, so the next poll lowers the baseline to the amount that survived.
    baseline = now;
  };
  setInterval(poll, youngPollMs).unref();
}
