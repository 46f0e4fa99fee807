import { readdirSync, readlinkSync } from "node:fs";
import { tryOrUndefined, tryReadFile } from "../../base/try.ts";

const accessMode = 0o3;
const closeOnExec = 0o2_000_000;
/**
 * Node.js sets close-on-exec on inherited descriptors up to this one, and on higher ones only if they follow it without a
 * gap. Its own descriptors fill the free numbers up to it, so those of a preloaded module are higher.
 */
const descriptorMax = 16;
/** What Node.js opens for itself, apart from pipes. */
const ownTarget = /^(anon_inode:|\/dev\/(null|u?random|tty|pts\/))/;

/**
 * Whether re-executing the process would close a descriptor from its parent, such as a lock or a file that only the
 * configuration file names. It finds none without Linux's /proc.
 */
export function hasInheritedDescriptors(): boolean {
  const all = (tryOrUndefined(() => readdirSync("/proc/self/fd")) ?? []).map(describeDescriptor);
  return all.some(({ number, target, flags }) => {
    if (number <= 2 || number > descriptorMax) return false;
    if (target === undefined || ownTarget.test(target) || (flags & closeOnExec) === 0) return false;
    // Node.js holds both ends of its own pipes.
    const hasOtherEnd = all.some((other) => other.target === target && ((other.flags ^ flags) & accessMode) !== 0);
    return !(target.startsWith("pipe:") && hasOtherEnd);
  });
}

function describeDescriptor(name: string) {
  const target = tryOrUndefined(() => readlinkSync(`/proc/self/fd/${name}`));
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(tryReadFile(`/proc/self/fdinfo/${name}`) ?? "") ?? [];
  return { number: Number(name), target, flags: Number.parseInt(flags, 8) };
}
