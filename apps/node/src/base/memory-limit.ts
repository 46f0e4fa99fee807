import { totalmem } from "node:os";
import { dirname, join } from "node:path";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";
import { minimumMemoryBytes } from "@quorate/services/plan";
import { tryReadFile } from "./try.ts";

const workerLimitKey = "quorate.workerMemoryBytes";

/** The memory from which a node derives its budgets: that of the process, or the share of its worker thread. */
export function memoryLimitBytes(): number {
  return (
    (isMainThread ? undefined : (getEnvironmentData(workerLimitKey) as number | undefined)) ?? processMemoryBytes()
  );
}

/** Sets the {@link memoryLimitBytes} of the worker threads that start after this call. */
export function limitWorkerMemory(bytes: number): void {
  setEnvironmentData(workerLimitKey, bytes);
}

/** The memory that this process may use: its lowest cgroup limit, or else the machine's memory. */
export function processMemoryBytes(): number {
  const limit = process.constrainedMemory();
  // Without a limit, systems report 0 or more than the total.
  return Math.min(limit > 0 ? limit : totalmem(), totalmem(), cgroupMemoryLimit("/"));
}

/**
 * The lowest memory limit of this process's cgroup and its ancestors; Infinity if there is none. Node.js reads only the
 * innermost cgroup, which is often an unlimited service inside a limited container. `root` contains `proc` and `sys`.
 */
export function cgroupMemoryLimit(root: string): number {
  const groups = tryReadFile(join(root, "proc/self/cgroup")) ?? "";
  const limits: number[] = [];
  for (const [, controllers = "", path = ""] of groups.matchAll(/^\d+:(.*?):(.*)$/gm)) {
    const isCgroupV1 = controllers.split(",").includes("memory");
    if (!isCgroupV1 && controllers !== "") continue;
    const top = join(root, isCgroupV1 ? "sys/fs/cgroup/memory" : "sys/fs/cgroup");
    const files = isCgroupV1 ? ["memory.limit_in_bytes"] : ["memory.max", "memory.high"];
    // A container may see its own cgroup as the root, while the path is still the host's.
    for (let group = join("/", path); ; group = dirname(group)) {
      limits.push(...files.map((file) => Number.parseInt(tryReadFile(join(top, group, file)) ?? "", 10)));
      if (group === "/") break;
    }
  }
  return Math.min(...limits.filter((bytes) => bytes > 0), Number.POSITIVE_INFINITY);
}

/** Advice for a node that has less than its {@link minimumMemoryBytes}. It names only the flag that is the cause. */
export function memoryShortageAdvice(memory: number, minimum: number): string {
  const raise = "raise the memory limit";
  const machinesMinimum = minimumMemoryBytes(0, true);
  // No permitted value size needs as much memory as state machines do.
  const hasMachines = minimum >= machinesMinimum;
  if (memory >= minimumMemoryBytes(0, hasMachines)) return `${raise} or lower --max-value-bytes`;
  return hasMachines
    ? `${raise} (--machines or --allow-deploy requires at least ${machinesMinimum / 2 ** 20} MiB)`
    : raise;
}
