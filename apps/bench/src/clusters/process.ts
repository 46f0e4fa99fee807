import { readFile } from "node:fs/promises";

const MEBIBYTE = 1024 ** 2;
/** The value of `sysconf(_SC_CLK_TCK)` on every Linux that Node.js runs on. */
const TICKS_PER_SECOND = 100;

/** The resident memory of a process, in MiB. */
export interface Memory {
  readonly residentMiB: number;
  /** The file-backed part: page cache, which the kernel reclaims under memory pressure. */
  readonly mappedMiB: number;
}

/** The resident memory of a process. Linux only: it reads /proc. */
export async function readMemoryUsage(pid: number): Promise<Memory> {
  const status = await readFile(`/proc/${pid}/status`, "latin1");
  const readFieldMiB = (field: string): number => {
    const kibibytes = Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status)?.[1]);
    if (!Number.isFinite(kibibytes)) throw new Error(`/proc/${pid}/status has no ${field} field`);
    return (kibibytes * 1024) / MEBIBYTE;
  };
  return { residentMiB: readFieldMiB("VmRSS"), mappedMiB: readFieldMiB("RssFile") };
}

/** The total CPU time of these processes since they started, in seconds. */
export async function totalCpuSeconds(pids: readonly number[]): Promise<number> {
  const all = await Promise.all(pids.map(readCpuSeconds));
  return all.reduce((sum, one) => sum + one, 0);
}

/** These processes and the children of their main threads. */
export async function withChildren(pids: readonly number[]): Promise<readonly number[]> {
  const lists = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/task/${pid}/children`, "latin1")));
  return [...pids, ...lists.flatMap((list) => list.match(/\d+/g) ?? []).map(Number)];
}

async function readCpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, "latin1");
  // The command name, in parentheses, may contain any character, so split only the fields after it.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}
