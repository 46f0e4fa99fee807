import { performance } from "node:perf_hooks";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import type { StartOptions } from "../settings/options.ts";
import { exposeGc } from "./collect.ts";

const mebibyte = 1024 * 1024;
const pollMs = 5_000;
/** Shorter pauses are part of a workload, which would have to wait for the compiler after each. */
const idleMsMin = 60_000;
/** A node without clients uses a few percent of its event loop. */
const idleUtilizationMax = 0.1;
/** Less than this is not worth a pause. */
const growthBytesMin = 16 * mebibyte;
/** The release blocks the event loop, for 0.2 s at 60 MiB. A larger heap is left to V8, which works incrementally. */
const heapBytesMax = 128 * mebibyte;

/** The parts of the JavaScript engine that {@link releaseMemoryWhenIdle} observes and controls. */
export interface Heap {
  /** The fraction of the time since the previous call in which the event loop was busy. */
  utilization(): number;
  size(): { readonly usedBytes: number; readonly committedBytes: number };
  /** Sets whether V8's own collections in idle time shrink the heap. */
  setShrinking(isEnabled: boolean): void;
  /** Collects all garbage, and returns the free pages to the operating system. */
  release(): void;
}

/**
 * Shrinks the heap after a minute without load. By default V8 does so after 8 seconds. Shrinking discards the optimized
 * code of the request path, which halves the throughput for the next tens of thousands of requests.
 */
export function releaseMemoryWhenIdle(heap: Heap): void {
  let idleMs = 0;
  let isLarge = false;
  let hasReleased = false;
  const startupBytes = heap.size().committedBytes;
  heap.setShrinking(false);
  const poll = (): void => {
    const { usedBytes, committedBytes } = heap.size();
    if (isLarge !== usedBytes > heapBytesMax) {
      isLarge = !isLarge;
      heap.setShrinking(isLarge);
    }
    idleMs = heap.utilization() > idleUtilizationMax ? 0 : idleMs + pollMs;
    // A light load makes the heap grow again, but must not cause a pause every minute.
    hasReleased &&= idleMs > 0;
    if (hasReleased || isLarge || idleMs < idleMsMin || committedBytes - startupBytes < growthBytesMin) return;
    hasReleased = true;
    heap.release();
    // Discard the sample that contains the pause, which would look like the next burst.
    heap.utilization();
  };
  setInterval(poll, pollMs).unref();
}

/** Whether the pause of a release is well below the node's timeouts for rounds and failover. */
export function toleratesPause(
  { requestTimeoutMs, failoverTimeoutMs = 1_000 }: Pick<StartOptions, "requestTimeoutMs" | "failoverTimeoutMs">,
  cores: number,
): boolean {
  // One core may stand for a small CPU quota.
  return cores > 1 && requestTimeoutMs >= 4_000 && failoverTimeoutMs >= 1_000;
}

/** The heap of this process, or undefined if V8 lacks the necessary flag, which only Node.js 24 and 25 have. */
export function controlHeap(): Heap | undefined {
  if (![24, 25].includes(Number.parseInt(process.versions.node, 10))) return undefined;
  const collect = exposeGc();
  let previous = performance.eventLoopUtilization();
  return {
    utilization() {
      const { utilization } = performance.eventLoopUtilization(previous);
      previous = performance.eventLoopUtilization();
      return utilization;
    },
    size() {
      const { used_heap_size: usedBytes, total_heap_size: committedBytes } = getHeapStatistics();
      return { usedBytes, committedBytes };
    },
    setShrinking: (isEnabled) => setFlagsFromString(`--${isEnabled ? "" : "no-"}memory-reducer-favors-memory`),
    release: () => collect({ type: "major", flavor: "last-resort" }),
  };
}
