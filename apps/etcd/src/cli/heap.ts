import { setFlagsFromString } from "node:v8";

/** Adapts V8's garbage collection to a process whose memory is mostly long-lived data. */
export function configureHeap(): void {
  // By default, the heap grows to four times the live data between full collections.
  setFlagsFromString("--heap-growing-percent=50");
  // V8 otherwise starts a full collection for every 64 MiB of new buffers, however large the heap is, so the
  // time to load a namespace would be quadratic in its size. Node.js 22 lacks this flag.
  if (Number.parseInt(process.versions.node, 10) >= 24)
    setFlagsFromString("--external-memory-accounted-in-global-limit");
}
