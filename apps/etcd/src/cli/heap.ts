import { totalmem } from "node:os";
import { setFlagsFromString } from "node:v8";

/** Adapts V8's garbage collection to a process whose memory is mostly long-lived data. It can restart the program, so call it first. */
export function configureHeap(): void {
  restartWithHeapSizes();
  // After a burst, V8 would allocate short-lived objects in the old generation.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // It would also discard the shapes of a request's objects, and their optimized code, after two idle collections.
  setFlagsFromString("--retain-maps-for-n-gc=1000");
  // By default, the heap grows to four times the live data between full collections.
  setFlagsFromString("--heap-growing-percent=50");
  // V8 otherwise starts a full collection for every 64 MiB of new buffers, however large the heap is, so the
  // time to load a namespace would be quadratic in its size. Node.js 22 lacks this flag.
  if (Number.parseInt(process.versions.node, 10) >= 24)
    setFlagsFromString("--external-memory-accounted-in-global-limit");
  // The copies of large values die young. This starts a minor collection for them before a full one is due.
  if (process.versions.node.startsWith("24.")) setFlagsFromString("--scavenger-max-new-space-capacity-mb=8");
}

/** V8 reads these sizes only at startup. The process keeps its PID, and the user's own sizes take precedence. */
function restartWithHeapSizes(): void {
  const given = [...process.execArgv, process.env["NODE_OPTIONS"]].join(" ").replaceAll("_", "-");
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  // With little memory, V8's defaults are small already.
  if (memoryBytes < 2 * 2 ** 30 || /-(semi-space|heap)-size/.test(given)) return;
  // `execve` is unavailable in the first two cases, and would close the channel to a parent in the third.
  if (process.platform === "win32" || process.permission !== undefined || process.channel !== undefined) return;
  // By default, the young generations of a member's two threads grow to more than 150 MB.
  const flags = ["--max-semi-space-size=16"];
  process.execve?.(
    process.execPath,
    [process.execPath, ...flags, ...process.execArgv, ...process.argv.slice(1)],
    process.env,
  );
}
