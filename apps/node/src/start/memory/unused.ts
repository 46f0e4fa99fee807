import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { pollAfterReceiving } from "../../base/received-bytes.ts";
import { ampleMemoryBytes, planMemory } from "@quorate/services/plan";
import { loadPageRelease } from "./free-pages.ts";

/** Runs a garbage collection synchronously. */
type Collect = (options: { readonly type: "minor" | "major" }) => void;

/** Well below the 64 MiB of new buffers at which V8 starts a full collection. */
const youngBytesMax = 16 * 1024 * 1024;

/**
 * Triggers garbage collection when this thread accumulates buffers. The copies of large values take so little heap
 * that V8 frees them late, and with a full collection. A minor one is cheap and usually frees them all. If `memory` is
 * small, a full collection follows for those that survive.
 */
export function collectUnusedBuffers(
  memory: number,
  collect: Collect = exposeGc(),
  bufferBytes: () => number = () => getHeapStatistics().external_memory,
  hasMachines = false,
): void {
  const isSmall = memory < ampleMemoryBytes;
  const bytesMax = isSmall ? planMemory({ memoryBytes: memory, hasSandbox: hasMachines }).parts.garbage : youngBytesMax;
  let releasePages: (() => void) | undefined;
  let baseline = bufferBytes();
  const isExceeded = (): boolean => {
    const now = bufferBytes();
    baseline = Math.min(baseline, now);
    return now - baseline > bytesMax;
  };
  const poll = (): void => {
    if (!isExceeded()) return;
    collect({ type: "minor" });
    // One more turn of the event loop could copy several large values.
    if (isSmall && isExceeded()) {
      collect({ type: "major" });
      (releasePages ??= loadPageRelease())();
    }
    // A large node releases buffers in the background, so the next poll lowers the baseline to the amount that survived.
    baseline = bufferBytes();
  };
  // The interval is short, so that little data arrives between checks.
  setInterval(poll, isSmall ? 20 : 50).unref();
  if (isSmall) pollAfterReceiving(bytesMax / 2, poll);
}

/**
 * Returns this thread's young generation to the kernel when a load has ended. V8 shrinks it only in a collection, which
 * an idle thread would not need for minutes. A minor one takes about a millisecond then, and keeps the optimized code.
 */
export function shrinkWhenIdle(everyMs = 10_000): void {
  const collect = exposeGc();
  setInterval(() => collect({ type: "minor" }), everyMs).unref();
}

/** The flag stays set, because it is shared with other threads that may be about to use it. */
function exposeGc(): Collect {
  setFlagsFromString("--expose-gc");
  return runInNewContext("gc") as Collect;
}
