import { setFlagsFromString } from "node:v8";
import { givenFlags } from "../../base/heap-limit.ts";
import { planMemory } from "@quorate/services/plan";
import { processMemoryBytes } from "../../base/memory-limit.ts";
import { hasInheritedDescriptors } from "./inherited-descriptors.ts";
import { canReplaceProcess, replaceProcess } from "./replace-process.ts";

const mebibyte = 1024 * 1024;
/** The smallest busy node keeps about 45 MiB, and V8 aborts the process at its limit. */
const busyOldMebibytes = 64;
/** With less total memory than this, memory outside the heap takes a larger share. */
const smallMebibytes = 1024;
/** With at least this much memory, a node's heap may grow to `oldMebibytesMin` between full collections. */
const mediumMebibytes = 2048;
const oldMebibytesMin = 96;
/** With at least this much memory, V8's default limit for the old generation leaves enough memory outside the heap. */
const largeMebibytes = 4096;
/** With more memory than this, the memory that the allocator retains is harmless. */
const untunedAllocatorMebibytes = 4096;

const commonFlags = [
  // After a burst, V8 would allocate short-lived objects in the old generation, where they keep their references alive.
  "--no-allocation-site-pretenuring",
  // V8 would discard the shapes of a request's objects after two full collections without such a request, and with
  // them all code that was optimized for it.
  "--retain-maps-for-n-gc=1000",
  // Seconds after a load has ended, V8's memory reducer would discard those shapes anyway, and the next requests would
  // cost half as much again. `shrinkWhenIdle` replaces it. Unlike `--no-memory-reducer`, this works after startup.
  "--memory-reducer-gc-count=0",
  // V8 aborts the process if it discards optimized code while that is in a fast call, such as `Buffer.compare`.
  "--no-turbo-fast-api-calls",
];

/**
 * By default, a function is interpreted or barely compiled until it has run 500 times with unchanged types. V8's middle
 * tier compiles quickly, so starting it earlier makes the first thousands of requests cheaper.
 */
const warmUpFlags = ["--invocation-count-for-maglev=30", "--minimum-invocations-after-ic-update=30"];
const noMaglev = "--no-maglev";

/** The settings of V8 that differ between the programs. They apply to every thread. */
export interface HeapProfile {
  readonly semiSpaceMebibytes: number;
  /** Undefined keeps V8's default. */
  readonly oldMebibytesMax?: number | undefined;
  readonly initialOldMebibytes?: number | undefined;
  /** Flags that V8 also accepts after startup. */
  readonly collectorFlags: readonly string[];
}

type ProfileOf = (memoryBytes: number) => HeapProfile;

/** The profile of `quorate start`, whose heap is small and mostly short-lived. */
export function nodeHeapProfile(memory: number): HeapProfile {
  const mebibytes = Math.floor(memory / mebibyte);
  const oldShare = Math.floor(mebibytes * (mebibytes < smallMebibytes ? 0.4 : 0.5));
  return {
    oldMebibytesMax: mebibytes < largeMebibytes ? Math.max(busyOldMebibytes, oldShare) : undefined,
    semiSpaceMebibytes: planMemory({ memoryBytes: memory }).parts.youngGeneration / 3 / mebibyte,
    // New buffers count toward the old generation's limit. By default that is so close to a node's small heap that
    // every value of 1 MB causes a full collection, which doubles its CPU time.
    initialOldMebibytes: memory >= mediumMebibytes * mebibyte ? oldMebibytesMin : undefined,
    collectorFlags: nodeCollectorFlags(mebibytes),
  };
}

function nodeCollectorFlags(mebibytes: number): string[] {
  // The heap may double between full collections. On a large host, V8 would let it quadruple. Buffers get a limit of
  // their own, twice that of the heap, or else full collections would take a third of the CPU time of 100 kB values.
  if (mebibytes >= largeMebibytes) return ["--heap-growing-percent=100", "--external-memory-accounted-in-global-limit"];
  if (mebibytes >= smallMebibytes) return [];
  // On a busy host, a background thread frees buffers later than new ones arrive.
  const flags = ["--no-concurrent-array-buffer-sweeping", "--heap-growing-percent=30"];
  // V8's middle tier can take 35 MiB to compile the path of a request. Without it, a node only warms up later.
  return mebibytes < smallMebibytes / 2 ? [...flags, noMaglev] : flags;
}

/**
 * Configures V8 and the allocator for the memory of this process. Call it first: sizes are read only at startup, so it
 * re-executes the process with the same PID and arguments, unless that would close an inherited descriptor. Flags on
 * the command line and in NODE_OPTIONS take precedence.
 */
export async function configureHeap(profileOf: ProfileOf): Promise<void> {
  const { flags, variables } = findMissingSettings(profileOf);
  if (flags.length + Object.keys(variables).length > 0 && canReplaceProcess() && !hasInheritedDescriptors()) {
    Object.assign(process.env, variables);
    await replaceProcess([...flags, ...process.execArgv, ...process.argv.slice(1)]);
  }
  const { collectorFlags } = profileOf(processMemoryBytes());
  for (const flag of [...commonFlags, ...collectorFlags, ...(collectorFlags.includes(noMaglev) ? [] : warmUpFlags)]) {
    if (!givenFlags().includes(flag.replaceAll(/^--(no-)?|=.*/g, ""))) setFlagsFromString(flag);
  }
}

/** Returns a warning if memory is small and {@link configureHeap} could not apply the sizes. */
export function checkHeapSettings(profileOf: ProfileOf): string | undefined {
  const { flags, variables } = findMissingSettings(profileOf);
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  if (flags.length > 0) settings.push(`NODE_OPTIONS="${[process.env["NODE_OPTIONS"], ...flags].join(" ").trim()}"`);
  if (settings.length === 0 || processMemoryBytes() >= smallMebibytes * mebibyte) return undefined;
  return `this process cannot re-execute itself to size its heap, and may exceed its memory limit; set ${settings.join(" ")}`;
}

/**
 * Sets whether V8 grows the young generation when objects survive a collection. Code loaded at startup survives and
 * would grow the heap by 30 MB, which V8 does not release on an idle node.
 */
export function setYoungGenerationGrowth(grows: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${grows ? 2 : 1}`);
}

/** The flags for the heap sizes that `userFlags` does not set already. */
export function heapFlags(memory: number, userFlags: string, profileOf: ProfileOf = nodeHeapProfile): string[] {
  const { semiSpaceMebibytes, oldMebibytesMax, initialOldMebibytes } = profileOf(memory);
  const flags: string[] = [];
  if (!/--max[-_]semi[-_]space[-_]size/.test(userFlags)) flags.push(`--max-semi-space-size=${semiSpaceMebibytes}`);
  if (oldMebibytesMax && !/--max[-_](old[-_]space|heap)[-_]size/.test(userFlags)) {
    flags.push(`--max-old-space-size=${oldMebibytesMax}`);
  }
  if (initialOldMebibytes && !/--(max|initial)[-_](semi[-_]space|old[-_]space|heap)[-_]size/.test(userFlags)) {
    flags.push(`--initial-old-space-size=${initialOldMebibytes}`);
  }
  return flags;
}

function findMissingSettings(profileOf: ProfileOf) {
  const memory = processMemoryBytes();
  return { flags: heapFlags(memory, givenFlags(), profileOf), variables: allocatorSettings(memory, process.env) };
}

/**
 * Environment variables that tune glibc's allocator when memory is small. After the first large block is freed, glibc
 * serves such blocks from per-thread arenas that it rarely trims: a few hundred 900 KB values leave 230 MB unused. A
 * fixed threshold returns each large block to the kernel when it is freed. Other C libraries do that anyway, and ignore
 * these variables.
 */
function allocatorSettings(memory: number, environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const tunables = environment["GLIBC_TUNABLES"] ?? "";
  const isSetByUser = environment["MALLOC_MMAP_THRESHOLD_"] !== undefined || /malloc\.mmap_threshold/.test(tunables);
  if (memory >= untunedAllocatorMebibytes * mebibyte || isSetByUser) return {};
  return {
    MALLOC_MMAP_THRESHOLD_: String(mebibyte / 8),
    // Otherwise the heap would grow and shrink every few small allocations.
    MALLOC_TRIM_THRESHOLD_: environment["MALLOC_TRIM_THRESHOLD_"] ?? String(4 * mebibyte),
    // Each thread's arena would keep the most that it has ever used.
    ...(memory < smallMebibytes * mebibyte && { MALLOC_ARENA_MAX: environment["MALLOC_ARENA_MAX"] ?? "1" }),
  };
}
