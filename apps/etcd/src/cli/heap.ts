import { type HeapProfile, ampleMemoryBytes, usableHeapBytes } from "@quorate/node/memory";

/**
 * With `largeMemoryBytes`, each thread's heap may grow to this size between full collections. Buffers count toward a
 * limit that follows the heap's, so a small heap would be collected after every few large values.
 */
const oldMebibytesMin = 96;
const largeMemoryBytes = 4 * 2 ** 30;

/** The settings of V8 for a process whose memory is mostly long-lived data. */
export function gatewayHeapProfile(memoryBytes: number): HeapProfile {
  // By default, the young generations of a member's two threads grow to more than 150 MB.
  const semiSpaceMebibytes = Math.min(16, 2 ** Math.max(0, Math.floor(Math.log2(memoryBytes / (96 * 2 ** 20)))));
  const collectorFlags = [
    // By default, the heap grows to four times the live data between full collections.
    "--heap-growing-percent=50",
    // V8 otherwise starts a full collection for every 64 MiB of new buffers, however large the heap is, so the
    // time to load a namespace would be quadratic in its size.
    "--external-memory-accounted-in-global-limit",
    // On a busy host, a background thread frees buffers later than new ones arrive.
    ...(memoryBytes < ampleMemoryBytes ? ["--no-concurrent-array-buffer-sweeping"] : []),
  ];
  // The old generation keeps V8's limit. With a lower one, a large existing namespace might not load.
  const initialOldMebibytes = memoryBytes >= largeMemoryBytes ? oldMebibytesMin : undefined;
  return { semiSpaceMebibytes, initialOldMebibytes, collectorFlags };
}

/** The heap limit for the gateway's data. By default, the young generation is at most 1/16 of the old one. */
export function gatewayHeapBytes(): number {
  return usableHeapBytes(1 / 16);
}
