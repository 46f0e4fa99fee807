import { readFileSync } from "node:fs";

/** The limit on open file descriptors of this process; Infinity if it is unknown. */
export function descriptorsMax(): number {
  try {
    const [, soft = ""] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return soft === "" ? Number.POSITIVE_INFINITY : Number(soft);
  } catch {
    return limitFromProcessReport();
  }
}

/** Outside Linux, only the diagnostic report of Node.js has the limit; it takes a few milliseconds. */
function limitFromProcessReport(): number {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  const soft = Number(userLimits?.open_files?.soft);
  return Number.isNaN(soft) ? Number.POSITIVE_INFINITY : soft;
}
