import { readFileSync } from "node:fs";
import { getHeapStatistics } from "node:v8";
import { gatewayHeapBytes } from "./heap.ts";

const mebibyte = 2 ** 20;
/** The memory that does not depend on the limit: code, idle heaps, a password hash and a checkpoint. */
const fixedMebibytes = { member: 208, standalone: 128 };
const minimumMebibytes = { member: 384, standalone: 256 };
/** The part of a member's fixed memory that its node also accounts for. */
const nodeFixedBytes = 80 * mebibyte;
/** The memory for each byte of the quota, including garbage. */
const dataOverhead = 1.5;
/** The default quota leaves the rest of the memory, and of the heap, for requests and garbage. */
const usableRatio = 0.8;

/** How a process divides its memory between the gateway and the node. */
export interface MemoryBudget {
  readonly totalBytes: number;
  readonly minimumBytes: number;
  /** The limit from which a member's node derives its own budgets. */
  readonly nodeBytes: number;
  readonly connections: number;
  readonly calls: number;
  /** Unanswered requests and unsent responses. */
  readonly bufferedBytes: number;
  /** Writes that wait for the log. */
  readonly queuedBytes: number;
  /** The data that fits even if all other parts are in full use. */
  readonly capacityBytes: number;
}

/** Below the minimum, the parts keep the sizes that they have at the minimum. */
export function divideMemory(totalBytes: number, mode: "member" | "standalone"): MemoryBudget {
  const minimumBytes = minimumMebibytes[mode] * mebibyte;
  const available = Math.max(totalBytes, minimumBytes) - fixedMebibytes[mode] * mebibyte;
  const nodeShare = mode === "member" ? Math.floor(available / 4) : 0;
  const bufferedBytes = Math.min(512 * mebibyte, Math.floor(available / 8));
  const queuedBytes = Math.floor(bufferedBytes / 2);
  // A request exists as network chunks, as a message and as a command.
  const dataBytes = available - nodeShare - 3 * bufferedBytes;
  const capacityBytes = Math.floor(dataBytes / dataOverhead / mebibyte) * mebibyte;
  return {
    totalBytes,
    minimumBytes,
    nodeBytes: nodeFixedBytes + nodeShare,
    connections: Math.min(20_000, Math.floor(available / 262_144)),
    calls: Math.min(100_000, Math.floor(available / 65_536)),
    bufferedBytes,
    queuedBytes,
    capacityBytes,
  };
}

/** Measures how much more data fits in this process, in the units of the quota. It can be negative. */
export function measureSpareBytes({ totalBytes }: MemoryBudget): number {
  const freeHeapBytes = usableRatio * gatewayHeapBytes() - getHeapStatistics().used_heap_size;
  const freeBytes = Math.min(usableRatio * totalBytes - usedMemoryBytes(), freeHeapBytes);
  return Math.floor(freeBytes / dataOverhead);
}

/** On Linux, this omits mapped files such as LevelDB's tables, which the kernel reclaims when memory is short. */
function usedMemoryBytes(): number {
  try {
    const status = process.platform === "linux" ? readFileSync("/proc/self/status", "latin1") : "";
    return Number(/RssAnon:\s*(\d+)/.exec(status)?.[1]) * 1_024 || process.memoryUsage.rss();
  } catch {
    // Both need a free file descriptor.
    const { total_physical_size: heap, external_memory: buffers } = getHeapStatistics();
    return heap + buffers + fixedMebibytes.standalone * mebibyte;
  }
}

/** Returns a warning if the process has less than the minimum. */
export function findMemoryShortage({ totalBytes, minimumBytes }: MemoryBudget): string | undefined {
  const [total, minimum] = [totalBytes, minimumBytes].map((bytes) => `${Math.ceil(bytes / mebibyte)} MiB`);
  return totalBytes < minimumBytes ? `the process has ${total} of memory but needs at least ${minimum}` : undefined;
}
