import { tryReadFile } from "../base/try.ts";

/** The limit on open file descriptors of this process; Infinity if it is unknown. */
export function fileDescriptorLimit(): number {
  const limits = tryReadFile("/proc/self/limits");
  if (limits === undefined) return limitFromProcessReport();
  return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
}

/** Outside Linux, only the diagnostic report of Node.js has the limit; it takes a few milliseconds. */
function limitFromProcessReport(): number {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  const soft = Number(userLimits?.open_files?.soft);
  return Number.isNaN(soft) ? Number.POSITIVE_INFINITY : soft;
}
