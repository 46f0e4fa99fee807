// Derives every limit of a node from its memory. It has no imports, because a process loads it before it sizes its heap.

const mebibyte = 1024 * 1024;

/** The baseline of a node: its source and compiled code, loaded modules and native libraries. */
const programBytes = 50 * mebibyte;
/** The part of that which is on the JavaScript heap. */
const programHeapBytes = 28 * mebibyte;
/** Two state machine processes, one of them a spare, and the copies of states that the node exchanges with them. */
const sandboxBytes = 136 * mebibyte;
/** The measured memory of a client's connection with one open stream. */
export const connectionBytes: number = 48 * 1024;
/** The approximate memory of a new stream, on the heap and in the allocator. */
const streamBytes = 16 * 1024;
/** The memory of one backup: the pages that are read ahead, and a block of the file with its compressed copies. */
const backupBytes = 12 * mebibyte;
/** Their memory is set aside although it is rarely used, and more of them would only share the disk. */
const backupsMax = 3;
/** With less memory than this, a node trades speed for memory. */
export const ampleMemoryBytes: number = 1024 * mebibyte;

/**
 * The parts that share what the fixed ones leave. Each has its size on the smallest node, which is also its weight, and
 * its largest useful size, in MiB.
 */
const sharedParts = {
  /** Buffers that V8 has not freed yet. With less, full collections take almost half of the CPU time. */
  garbage: [4, 64],
  /** Freed memory between live blocks, which the allocator cannot return to the kernel. */
  fragmentation: [3, 64],
  cachedRegisters: [2, 48],
  cachedPromises: [1, 32],
  /** The comparisons of lists, and the overwritten values that their views still need. */
  lists: [2, 64],
  /** The store holds up to two write buffers. */
  writeBuffers: [4, 64],
  /** Acceptor requests that are queued for the disk, mostly from peers. */
  acceptorQueue: [4, 64],
  /** Half for the frames that are queued for all peers together, and half for those that are arriving. */
  peerQueues: [8, 512],
  /** Request messages, from their first byte until their response. It holds the largest one. */
  receiving: [5, 512],
  control: [1, 64],
  keys: [5, 128],
  machines: [2, 128],
  largeKeys: [4, 2048],
  largeMachines: [1, 1024],
  /** Registers that are read before their size is known. */
  unmeasured: [2, 256],
  /** Responses that the clients have not read. */
  sending: [2, 512],
  /** The same for the events of watches, from before they are read from the store. */
  watchEvents: [2, 512],
} as const;

/** The parts that are on the JavaScript heap. */
const heapParts = [
  "cachedRegisters",
  "cachedPromises",
  "lists",
  "acceptorQueue",
  "control",
  "keys",
  "machines",
] as const;
/** The parts that only the replication of registers uses. */
const voterParts = ["lists", "writeBuffers", "acceptorQueue", "peerQueues", "unmeasured"] as const;
/** By default, the heap is at least 40% of the memory. */
const memoryPerHeapByte = 2.5;
/** The limits that follow from `stateBytes` add up to this many times as much. */
const statePerLimit = 3 / 2;
const stateBytesMin = 6 * mebibyte;

type SharedPart = keyof typeof sharedParts;
type FixedPart =
  "kernel" | "program" | "sandbox" | "youngGeneration" | "packedRegisters" | "connections" | "state" | "backups";

const weights = sum(Object.values(sharedParts).map(([weight]) => weight));

/** What a node has. */
export interface Resources {
  readonly memoryBytes: number;
  /** The limit of the JavaScript heap. Default: the memory. */
  readonly heapBytes?: number;
  /** Whether the node starts processes that run state machines. */
  readonly hasSandbox?: boolean;
}

/** How a node divides its memory, in bytes. */
export interface MemoryPlan {
  readonly memoryBytes: number;
  /** From {@link minimumMemoryBytes} on, these add up to at most the memory. */
  readonly parts: Readonly<Record<FixedPart | SharedPart, number>>;
  /** The limit from which those of leases, locks, watches and waiting calls follow. See heap.ts. */
  readonly stateBytes: number;
  /** The most that the stored values of one request may total. Such a request runs alone in its lane. */
  readonly requestValuesBytes: number;
  /** The backups that the node serves at a time. */
  readonly backups: number;
  /** The new streams of all connections in one turn of the event loop. */
  readonly streams: number;
  /** The flow control window of a call that is relayed to a voter. */
  readonly relayWindowBytes: number;
  /** The windows of all such calls that are paused. A node that relays is no voter, so they take a voter's parts. */
  readonly relayedBytes: number;
}

/** Divides the memory of a node. */
export function planMemory({ memoryBytes, heapBytes = memoryBytes, hasSandbox = false }: Resources): MemoryPlan {
  const { parts, spareBytes, requestValuesBytes, backups } = divide(memoryBytes, hasSandbox);
  // A lowered heap limit shrinks what is on the heap. The sandbox uses none of it.
  const forHeap = divide(memoryPerHeapByte * heapBytes, false).parts;
  for (const name of heapParts) parts[name] = Math.min(parts[name], forHeap[name]);
  parts.state = Math.floor(Math.min(parts.state, Math.max(stateBytesMin, (heapBytes - programHeapBytes) / 2)));
  const totalBytes = sum(Object.values(parts));
  if (totalBytes > memoryBytes && memoryBytes >= minimumMemoryBytes(0, hasSandbox))
    throw new Error(`internal error: the memory plan needs ${totalBytes} of ${memoryBytes} bytes`);
  const stateBytes = Math.floor(parts.state / statePerLimit);
  const streams = Math.floor(Math.min(2 ** 20, spareBytes / 6 / streamBytes));
  const relayWindowBytes = memoryBytes < ampleMemoryBytes ? mebibyte / 16 : mebibyte;
  const relayedBytes = sum(voterParts.map((name) => parts[name]));
  return { memoryBytes, parts, stateBytes, requestValuesBytes, backups, streams, relayWindowBytes, relayedBytes };
}

/** The least memory of a node. */
export function minimumMemoryBytes(valueBytesMax: number, hasSandbox: boolean): number {
  return ((hasSandbox ? 320 : 128) + (valueBytesMax > mebibyte ? 32 : 0)) * mebibyte;
}

function divide(memory: number, hasSandbox: boolean) {
  // The smallest node needs part of the young generation's share for its state.
  const semiSpace =
    mebibyte * (memory < 160 * mebibyte ? 2 : Math.min(32, 2 ** Math.floor(Math.log2(memory / mebibyte / 32))));
  const fixed = {
    // The kernel charges socket buffers and page tables to the process.
    kernel: Math.floor(memory / 16),
    program: programBytes,
    sandbox: hasSandbox ? sandboxBytes : 0,
    youngGeneration: 3 * semiSpace,
    packedRegisters: Math.min(8 * ampleMemoryBytes, Math.max(0, Math.floor((memory - ampleMemoryBytes) / 8))),
  };
  // The smallest node has memory for 128 connections. A node below its minimum gets the same limits.
  const leastBytes = weights * mebibyte + 128 * connectionBytes + stateBytesMin;
  const spareBytes = Math.max(leastBytes, memory - sum(Object.values(fixed)));
  // Connections and state may each take a third of what a larger node has beyond that.
  const thirdBytes = (spareBytes - leastBytes) / 3;
  const affordable = 128 + thirdBytes / connectionBytes;
  const state = stateBytesMin + thirdBytes;
  const connections = connectionBytes * Math.floor(Math.min(affordable, memory / (mebibyte / 4)));
  const requestValuesBytes = Math.floor(spareBytes / 8);
  const backups = Math.min(backupsMax, Math.max(1, Math.floor(requestValuesBytes / backupBytes)));
  // The smallest nodes cannot set a whole backup aside. Theirs also uses what the other parts leave free.
  const surplusBytes = spareBytes - connections - state - weights * mebibyte;
  const backupsBytes = Math.floor(Math.min(backups * backupBytes, surplusBytes / 2));
  const unit = (spareBytes - connections - state - backupsBytes) / weights;
  const shares = Object.entries(sharedParts).map(([name, [weight, mebibytesMax]]) => [
    name,
    Math.floor(Math.min(weight * unit, mebibytesMax * mebibyte)),
  ]);
  return {
    parts: {
      ...fixed,
      connections,
      state,
      backups: backupsBytes,
      ...(Object.fromEntries(shares) as Record<SharedPart, number>),
    },
    spareBytes,
    requestValuesBytes,
    backups,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
