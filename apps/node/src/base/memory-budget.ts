const mebibyte = 1024 * 1024;
/** With at least this much memory, all budgets fit simultaneously, so large values get their full share. */
export const ampleMemoryBytes: number = 1024 * mebibyte;

/** The baseline of a node: its source and compiled code, loaded modules and native libraries. */
const programBytes = 52 * mebibyte;
/** Two state machine processes, one of them a spare, and the copies of states that the node exchanges with them. */
const machinesBytes = 136 * mebibyte;

/** Freed memory between live blocks, which the allocator cannot return to the kernel. */
const fragmentationBytes = 14 * mebibyte;
/** Most parts are shares of the memory beyond this much, which a busy node needs for itself. */
const baseBytes = 64 * mebibyte;
/** The share of the smallest supported node. With 1 MiB, full collections take almost half of the CPU time. */
const unusedBytesMin = 4 * mebibyte;

/** The maximum size of the packed register cache, enough for tens of millions of small registers. */
const packedBytesMax = 8 * 1024 * mebibyte;

/**
 * Copies of a large value during a write: network chunks, the message, the payload, the record, the store's batch
 * (which grows by doubling), its memtable, and the frames for two peers.
 */
const copiesPerWrite = 8;
/** Copies during a read: the stored bytes, the record, the message and the socket buffer. */
const copiesPerRead = 4;

/**
 * How a node divides its memory, in bytes. Below 1 GiB, the parts and the reserve add up to at most the available
 * memory.
 */
export interface MemoryBudget {
  /** For memory that the kernel charges to the process, such as socket buffers. */
  readonly reserve: number;
  readonly program: number;
  readonly fragmentation: number;
  readonly machines: number;
  /** One semi-space of V8's young generation, which uses three times this size. */
  readonly young: number;
  /** Small operations in flight. */
  readonly operations: number;
  readonly cachedRegisters: number;
  /** Further cached registers, in packed form. */
  readonly packedRegisters: number;
  readonly cachedPromises: number;
  /** The store holds up to two write buffers. */
  readonly writeBuffer: number;
  /** Acceptor requests queued for the disk, mostly from peers. */
  readonly waiting: number;
  /** Garbage that V8 has not freed yet. */
  readonly unused: number;
  /** Large request values, and the same amount again for responses, each counted once. */
  readonly values: number;
}

export function computeMemoryBudget(memory: number, hasMachines: boolean): MemoryBudget {
  const machines = hasMachines ? machinesBytes : 0;
  const own = memory >= ampleMemoryBytes ? memory : memory - machines;
  const spareShare = (part: number, bytesMax: number): number => clampedShare(own - baseBytes, part, bytesMax);
  const parts = {
    reserve: clampedShare(memory, 1 / 10, Number.POSITIVE_INFINITY),
    program: programBytes,
    fragmentation: fragmentationBytes,
    machines,
    young: mebibyte * Math.min(32, 2 ** Math.floor(Math.log2(Math.max(32, memory / mebibyte) / 32))),
    operations: spareShare(1 / 16, 64 * mebibyte),
    cachedRegisters: spareShare(1 / 20, 48 * mebibyte),
    packedRegisters: Math.min(packedBytesMax, Math.max(0, Math.floor((memory - ampleMemoryBytes) / 8))),
    cachedPromises: spareShare(1 / 32, 32 * mebibyte),
    writeBuffer: spareShare(1 / 32, 32 * mebibyte),
    waiting: clampedShare(own, 1 / 16, 64 * mebibyte),
    unused: Math.max(unusedBytesMin, spareShare(1 / 16, 64 * mebibyte)),
  };
  const most = clampedShare(own, 1 / 16, 256 * mebibyte);
  const left = memory - totalBudgetBytes({ ...parts, values: 0 });
  const values = memory >= ampleMemoryBytes ? most : Math.min(most, left / (copiesPerWrite + copiesPerRead));
  return { ...parts, values: Math.max(mebibyte, Math.floor(values)) };
}

/** The total memory when every part is full. */
export function totalBudgetBytes({ young, writeBuffer, values, ...others }: MemoryBudget): number {
  const once = Object.values(others).reduce((sum, bytes) => sum + bytes, 0);
  return once + 3 * young + 2 * writeBuffer + (copiesPerWrite + copiesPerRead) * values;
}

/** The minimum memory for handling one value of this size at a time. */
export function minimumMemoryBytes(valueBytesMax: number, hasMachines: boolean): number {
  const isTooSmall = (memory: number): boolean => {
    const budget = computeMemoryBudget(memory, hasMachines);
    return totalBudgetBytes({ ...budget, values: Math.max(budget.values, valueBytesMax) }) > memory;
  };
  let memory = 32 * mebibyte;
  while (memory < ampleMemoryBytes && isTooSmall(memory)) memory += 32 * mebibyte;
  return memory;
}

/** Advice for a node that has less than its {@link minimumMemoryBytes}. It names only the flag that is the cause. */
export function memoryShortageAdvice(memory: number, minimum: number): string {
  const raise = "raise the memory limit";
  const machinesMinimum = minimumMemoryBytes(0, true);
  // No permitted value size needs as much memory as state machines do.
  const hasMachines = minimum >= machinesMinimum;
  if (memory >= minimumMemoryBytes(0, hasMachines)) return `${raise} or lower --max-value-bytes`;
  return hasMachines
    ? `${raise} (--machines or --allow-deploy requires at least ${machinesMinimum / mebibyte} MiB)`
    : raise;
}

/** A fraction of the memory, between 1 MiB and `bytesMax`. */
function clampedShare(memory: number, share: number, bytesMax: number): number {
  return Math.max(mebibyte, Math.min(bytesMax, Math.floor(memory * share)));
}
