import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Short enough that little data arrives between checks. */
const lookMs = 20;

/**
 * Triggers garbage collection when unused buffers exceed about `bytesMax`. V8 sees them as a few small objects and
 * collects late: after a burst of large values they reach half the heap limit.
 */
export function freeUnused(bytesMax: number): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: { readonly type: "minor" | "major" }) => void;
  setFlagsFromString("--no-expose-gc");
  const held = (): number => process.memoryUsage().arrayBuffers;
  let used = held();
  let isYoungFree = false;
  const look = (): void => {
    const now = held();
    used = Math.min(used, now);
    const isTooMuch = now - used > bytesMax;
    // Usually a minor collection, which is cheap, frees them all.
    if (isTooMuch) collect({ type: isYoungFree ? "major" : "minor" });
    if (isTooMuch && isYoungFree) used = held();
    isYoungFree = isTooMuch && !isYoungFree;
  };
  setInterval(look, lookMs).unref();
}
