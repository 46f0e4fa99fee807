import { failoverLimits } from "@quorate/membership/internal";
import { type ReplicaLimits, defaultReplicaLimits } from "@quorate/replica";
import type { ServicesOptions } from "@quorate/services/internal";
import { isPriorityRegister, payloadLimits } from "@quorate/services/values";
import { type TransportLimits, defaultTransportLimits } from "@quorate/transport-grpc";
import type { ConnectionLimits } from "../../net/connection-limiter.ts";
import { fileDescriptorLimit } from "../../net/descriptors.ts";
import { usableHeapBytes } from "../../base/heap-limit.ts";
import { type MemoryBudget, computeMemoryBudget } from "../../base/memory-budget.ts";
import { memoryLimitBytes } from "../../base/memory-limit.ts";
import type { StartOptions } from "./options.ts";

const mebibyte = 1024 * 1024;
const { change, frameBytesMax, pendingOperationsMax, roundMs } = defaultReplicaLimits;

/** By default, the heap is at least 40% of the memory, or large enough for the largest caches. */
const memoryPerHeapByte = 2.5;
/** The heap of the smallest nodes. Its part above half of their memory is a margin for garbage. */
const smallestHeapBytes = 80 * mebibyte;

type CodeOptions = Pick<StartOptions, "machineFiles" | "allowsDeploy">;

/** Whether the node needs memory for the processes that run state machines. */
export function needsSandbox({ machineFiles, allowsDeploy }: CodeOptions): boolean {
  return allowsDeploy === true || machineFiles.length > 0;
}

/** How this node divides its memory. A lowered heap limit shrinks the caches and queues that are on the heap. */
export function nodeMemoryBudget(options: CodeOptions): MemoryBudget {
  const memory = memoryLimitBytes();
  const budget = computeMemoryBudget(memory, needsSandbox(options));
  // The processes for state machines use none of this heap.
  const forHeap = computeMemoryBudget(memoryPerHeapByte * usableHeapBytes(), false);
  const onHeap = (part: keyof MemoryBudget): number => Math.min(budget[part], forHeap[part]);
  return {
    ...budget,
    cachedRegisters: onHeap("cachedRegisters"),
    cachedPromises: onHeap("cachedPromises"),
    operations: onHeap("operations"),
    waiting: onHeap("waiting"),
  };
}

/** The heap for leases, locks, watches and waiting calls. */
export function heapBudgetBytes(): number {
  const [heap, memory] = [usableHeapBytes(), memoryLimitBytes()];
  return Math.floor(Math.min(heap, heap <= smallestHeapBytes ? memory / 2 : memory) / 2);
}

/** The limits and timeouts of the replica. The operator chooses only the timeouts and the maximum value size. */
export function replicaLimits(options: StartOptions): ReplicaLimits {
  const { requestTimeoutMs, reconfigTimeoutMs, valueBytesMax } = options;
  const { cachedRegisters, packedRegisters, cachedPromises, operations, waiting } = nodeMemoryBudget(options);
  return {
    ...defaultReplicaLimits,
    change: { ...change, probeMs: Math.min(change.probeMs, reconfigTimeoutMs), reachMs: reconfigTimeoutMs },
    ...payloadLimits(valueBytesMax),
    hasPriority: isPriorityRegister,
    cachedRegistersBytesMax: cachedRegisters,
    cachedPromisesBytesMax: cachedPromises,
    packedRegistersBytesMax: packedRegisters,
    volatilePromisesBytesMax: Math.min(4 * mebibyte, Math.floor(cachedPromises / 4)),
    waitingBytesMax: waiting,
    windowEntriesMax: windowEntriesMax(operations),
    // A round that times out on a dead peer must leave time for a retry, although a busy node waits up to twice as
    // long.
    roundMs: Math.min(roundMs, Math.ceil(requestTimeoutMs / 4)),
    ...(options.failoverTimeoutMs !== undefined && { failover: failoverLimits(options.failoverTimeoutMs) }),
  };
}

/**
 * The size of the windows over the index of pending work: 4,096 entries from about 1 GiB of memory on. All windows
 * together hold about 20 times this number.
 */
function windowEntriesMax(operationsBytes: number): number {
  return Math.max(128, Math.min(4_096, Math.floor(operationsBytes / (15 * 1024))));
}

/** The memory budgets for requests and responses. */
export function byteBudgets({ values: bytesMax, operations }: MemoryBudget): NonNullable<ServicesOptions["budgets"]> {
  // Each queued request already occupies memory with its first bytes.
  const waitingMax = Math.ceil((16 * bytesMax) / mebibyte);
  return {
    arriving: { bytesMax, waitingMax },
    answering: { bytesMax, waitingMax: pendingOperationsMax },
    queuedBytesMax: operations,
    registerBytesMax: bytesMax / 2,
  };
}

/** File descriptors reserved for the store, child processes and peer streams. */
const reservedDescriptors = 64;
/** The memory estimate for one connection, including its flow control buffers. */
const connectionBytes = mebibyte / 4;

/** Derives the connection limits from the open file limit and the available memory. */
export function connectionLimits(): ConnectionLimits {
  const spare = 16;
  const descriptors = fileDescriptorLimit() - reservedDescriptors - spare;
  return { clients: Math.max(spare, Math.min(descriptors, Math.floor(memoryLimitBytes() / connectionBytes))), spare };
}

/** The limits and timeouts of the peer transport. */
export const transportLimits: TransportLimits = {
  ...defaultTransportLimits,
  // At least two frames: one being sent, and one queued.
  queueBytesMax: Math.max(
    2 * frameBytesMax,
    Math.min(defaultTransportLimits.queueBytesMax, Math.floor(memoryLimitBytes() / 16)),
  ),
};
