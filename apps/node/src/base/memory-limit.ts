import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { dirname, join } from "node:path";

/** Memory that this process may use: the least limit of its container, pod or service, else what the machine has. */
export function memoryBytes(): number {
  const limit = process.constrainedMemory();
  // Without a limit systems say 0, or more than there is.
  return Math.min(limit > 0 ? limit : totalmem(), totalmem(), groupLimit("/"));
}

/**
 * What Linux allows the control group of this process and every group around it; Infinity where nothing is said. Node
 * looks at the innermost group alone, which is often a service without a limit in a container that has one. `root` is
 * the folder of `proc` and `sys`.
 */
export function groupLimit(root: string): number {
  const groups = read(join(root, "proc/self/cgroup")) ?? "";
  const limits: number[] = [];
  for (const [, controllers = "", path = ""] of groups.matchAll(/^\d+:(.*?):(.*)$/gm)) {
    const isFirst = controllers.split(",").includes("memory");
    if (!isFirst && controllers !== "") continue;
    const top = join(root, isFirst ? "sys/fs/cgroup/memory" : "sys/fs/cgroup");
    const files = isFirst ? ["memory.limit_in_bytes"] : ["memory.max", "memory.high"];
    // A container may see its own group at the top, and the path that leads there from outside.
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
