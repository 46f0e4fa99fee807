import { readFileSync } from "node:fs";

/** How many files, connections included, the system lets this process have open; Infinity where it does not say. */
export function descriptorsMax(): number {
  try {
    const [, soft = ""] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return soft === "" ? Number.POSITIVE_INFINITY : Number(soft);
  } catch {
    return reported();
  }
}

/** Elsewhere only Node's own report knows; it takes some milliseconds. */
function reported(): number {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  const soft = Number(userLimits?.open_files?.soft);
  return Number.isNaN(soft) ? Number.POSITIVE_INFINITY : soft;
}
