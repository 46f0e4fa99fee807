import { readdirSync, readlinkSync } from "node:fs";
import { tryOrUndefined, tryReadFile } from "../../base/try.ts";

const accessMode = 0o3;
const closeOnExec = 0o2_000_000;
/** What Node.js opens for itself, apart from pipes. */
const ownTarget = /^(anon_inode:|\/dev\/(null|u?random|tty|pts\/))/;

/**
 * Whether re-executing the process would close a descriptor from its parent, such as a lock or a file that only the
 * configuration file names. Call it before the program opens anything. It finds none without Linux's /proc.
 */
export function hasInheritedDescriptors(): boolean {
  const all = (tryOrUndefined(() => readdirSync("/proc/self/fd")) ?? []).map(describeDescriptor);
  return all.some(({ isStandard, target, flags }) => {
    if (isStandard || target === undefined || ownTarget.test(target) || (flags & closeOnExec) === 0) return false;
    // Node.js holds both ends of its own pipes.
    const hasOtherEnd = all.some((other) => other.target === target && ((other.flags ^ flags) & accessMode) !== 0);
    return !(target.startsWith("pipe:") && hasOtherEnd);
  });
}

function describeDescriptor(name: string) {
  const target = tryOrUndefined(() => readlinkSync(`/proc/self/fd/${name}`));
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(tryReadFile(`/proc/self/fdinfo/${name}`) ?? "") ?? [];
  return { isStandard: Number(name) <= 2, target, flags: Number.parseInt(flags, 8) };
}
