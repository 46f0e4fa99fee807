import { readFileSync } from "node:fs";

/** The value of `sysconf(_SC_CLK_TCK)` on every Linux that Node.js runs on. */
const TICKS_PER_SECOND = 100;

/** The resident memory of these processes and their children. */
export function readMemory(pids: readonly number[], nodes: number) {
  const statuses = readWithChildren(pids, "status");
  // A child that has exited but has not been reaped has no memory fields.
  const fieldMiB = (field: string): number[] =>
    statuses.map((status) => Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status)?.[1] ?? 0) / 1024);
  return {
    /** The mean per node. */
    residentMiB: sum(fieldMiB("VmRSS")) / nodes,
    /** The same without mapped files, which the kernel reclaims under memory pressure. */
    anonymousMiB: sum(fieldMiB("RssAnon")) / nodes,
    /** That of the largest process. */
    largestMiB: Math.max(...fieldMiB("VmRSS")),
  };
}

/** The CPU time of these processes and of their current and former children, in seconds. */
export function totalCpuSeconds(pids: readonly number[]): number {
  // The command name, in parentheses, may contain any character, so split only the fields after it.
  const stats = readWithChildren(pids, "stat").map((stat) => stat.slice(stat.lastIndexOf(")") + 2).split(" "));
  // The fields are utime, stime, cutime and cstime.
  return sum(stats.flatMap((fields) => fields.slice(11, 15).map(Number))) / TICKS_PER_SECOND;
}

/** The bytes that these processes have sent to the disk. */
export function totalWrittenBytes(pids: readonly number[]): number {
  return sum(readWithChildren(pids, "io").map((counters) => Number(/^write_bytes: (\d+)/m.exec(counters)?.[1])));
}

/** Children count, because quorate runs transitions in child processes of the nodes. */
function readWithChildren(pids: readonly number[], file: string): readonly string[] {
  const read = (path: string): string => readFileSync(`/proc/${path}`, "latin1");
  const children = pids.flatMap((pid) => read(`${pid}/task/${pid}/children`).match(/\d+/g) ?? []);
  return [...new Set([...pids, ...children.map(Number)])].map((pid) => read(`${pid}/${file}`));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
