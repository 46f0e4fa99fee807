import { setFlagsFromString } from "node:v8";
import { allocatorSettings } from "./allocator.ts";
import { computeMemoryBudget } from "../../base/memory-budget.ts";
import { memoryLimitBytes } from "../../base/memory-limit.ts";
import { replaceProcess } from "./replace-process.ts";

const mebibyte = 1024 * 1024;
/** With less total memory than this, memory outside the heap takes a larger share. */
const smallMebibytes = 1024;
/** With at least this much memory, the heap may grow to `oldMebibytesMin` between full collections. */
const mediumMebibytes = 2048;
const oldMebibytesMin = 96;
/**
 * With more total memory than this, V8's default limit for the old generation leaves enough memory outside the heap.
 */
const largeMebibytes = 4096;

const collectorFlags = [
  // After a burst, V8 would allocate short-lived objects in the old generation, where they keep their references alive.
  "--no-allocation-site-pretenuring",
  // V8 would discard the shapes of a request's objects after two full collections without such a request, and with
  // them all code that was optimized for it.
  "--retain-maps-for-n-gc=1000",
];

/**
 * Re-executes this process (same PID, arguments and descriptors) with heap and allocator settings for its memory,
 * because V8 accepts these flags only at startup. Settings from the command line or NODE_OPTIONS take precedence. Does
 * nothing on Windows or under `--permission`.
 */
export async function configureHeapSize(): Promise<void> {
  const memory = memoryLimitBytes();
  const flags = heapFlags(memory, `${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"] ?? ""}`);
  const settings = allocatorSettings(memory, process.env);
  if ((flags.length === 0 && Object.keys(settings).length === 0) || !canReplaceProcess()) return;
  Object.assign(process.env, settings);
  await replaceProcess([...flags, ...process.execArgv, ...process.argv.slice(1)]);
}

/**
 * Sets whether V8 grows the young generation when objects survive a collection. Code loaded at startup survives and
 * would grow the heap by 30 MB, which V8 does not release on an idle node.
 */
export function setYoungGenerationGrowth(grows: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${grows ? 2 : 1}`);
}

/** The V8 flags for this much memory that `userFlags` does not set already. */
export function heapFlags(memory: number, userFlags: string): string[] {
  const mebibytes = Math.floor(memory / mebibyte);
  const flags: string[] = [];
  if (!/--max[-_]semi[-_]space[-_]size/.test(userFlags)) {
    const { young } = computeMemoryBudget(memory, false);
    flags.push(`--max-semi-space-size=${young / mebibyte}`, ...collectorFlags);
    // The heap may double between full collections. On a large host, V8 would let it quadruple.
    if (mebibytes >= largeMebibytes) flags.push("--heap-growing-percent=100");
  }
  if (mebibytes < largeMebibytes && !/--max[-_](old[-_]space|heap)[-_]size/.test(userFlags)) {
    flags.push(`--max-old-space-size=${Math.floor(mebibytes * (mebibytes < smallMebibytes ? 0.4 : 0.5))}`);
  }
  if (mebibytes >= mediumMebibytes && !/--(max|initial)[-_](semi[-_]space|old[-_]space|heap)[-_]size/.test(userFlags)) {
    // New buffers count toward the old generation's limit. By default that is so close to a node's small heap that
    // every value of 1 MB causes a full collection, which doubles its CPU time.
    flags.push(`--initial-old-space-size=${oldMebibytesMin}`);
  }
  return flags;
}

/** Where `execve` is unsupported, the function exists but throws. */
function canReplaceProcess(): boolean {
  const isAllowed = process.permission === undefined || process.permission.has("child");
  return process.platform !== "win32" && isAllowed;
}
