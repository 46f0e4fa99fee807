import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { dirname, join } from "node:path";

/** The memory that this process may use: its lowest cgroup limit, or else the machine's memory. */
export function memoryBytes(): number {
  const limit = process.constrainedMemory();
  // Without a limit, systems report 0 or more than the total.
  return Math.min(limit > 0 ? limit : totalmem(), totalmem(), groupLimit("/"));
}

/**
 * The lowest memory limit of this process's cgroup and its ancestors; Infinity if there is none. Node.js reads only the
 * innermost cgroup, which is often an unlimited service inside a limited container. `root` contains `proc` and `sys`.
 */
export function groupLimit(root: string): number {
  const groups = read(join(root, "proc/self/cgroup")) ?? "";
  const limits: number[] = [];
  for (const [, controllers = "", path = ""] of groups.matchAll(/^\d+:(.*?):(.*)$/gm)) {
    const isFirst = controllers.split(",").includes("memory");
    if (!isFirst && controllers !== "") continue;
    const top = join(root, isFirst ? "sys/fs/cgroup/memory" : "sys/fs/cgroup");
    const files = isFirst ? ["memory.limit_in_bytes"] : ["memory.max", "memory.high"];
    // A container may see its own cgroup as the root, while the path is still the host's.
    for (let group = join("/", path); ; group = dirname(group)) {
      limits.push(...files.map((file) => Number.parseInt(read(join(top, group, file)) ?? "", 10)));
      if (group === "/") break;
    }
  }
  return Math.min(...limits.filter((bytes) => bytes > 0), Number.POSITIVE_INFINITY);
}

function read(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}
