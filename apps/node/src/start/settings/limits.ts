import { failoverLimits } from "@quorate/membership/internal";
import { type ReplicaLimits, defaultReplicaLimits } from "@quorate/replica";
import { type MemoryPlan, ampleMemoryBytes, connectionBytes, planMemory } from "@quorate/services/plan";
import { isPriorityRegister, payloadLimits } from "@quorate/services/values";
import { type TransportLimits, defaultTransportLimits } from "@quorate/transport-grpc";
import type { ConnectionLimits } from "../../net/connection-limiter.ts";
import { fileDescriptorLimit } from "../../net/descriptors.ts";
import { usableHeapBytes } from "../../base/heap-limit.ts";
import { memoryLimitBytes } from "../../base/memory-limit.ts";
import type { StartOptions } from "./options.ts";

const mebibyte = 1024 * 1024;
const { change, frameBytesMax, roundMs } = defaultReplicaLimits;

type CodeOptions = Pick<StartOptions, "machineFiles" | "allowsDeploy">;

/** Whether the node needs memory for the processes that run state machines. */
export function needsSandbox({ machineFiles, allowsDeploy }: CodeOptions): boolean {
  return allowsDeploy === true || machineFiles.length > 0;
}

/** How this node divides its memory. */
export function nodeMemoryPlan(options: CodeOptions): MemoryPlan {
  return planMemory({
    memoryBytes: memoryLimitBytes(),
    heapBytes: usableHeapBytes(),
    hasSandbox: needsSandbox(options),
  });
}

/** The directory of the node's LevelDB store, and its share of the memory. */
export function levelStoreOptions(options: StartOptions): { directory: string; writeBufferBytesMax: number } {
  const { writeBuffers } = nodeMemoryPlan(options).parts;
  return { directory: options.dataDirectory, writeBufferBytesMax: Math.floor(writeBuffers / 2) };
}

/** The limits and timeouts of the replica. The operator chooses only the timeouts and the maximum value size. */
export function replicaLimits(options: StartOptions): ReplicaLimits {
  const { requestTimeoutMs, reconfigTimeoutMs, valueBytesMax } = options;
  const { cachedRegisters, packedRegisters, cachedPromises, lists, keys, acceptorQueue } =
    nodeMemoryPlan(options).parts;
  return {
    ...defaultReplicaLimits,
    change: { ...change, probeMs: Math.min(change.probeMs, reconfigTimeoutMs), reachMs: reconfigTimeoutMs },
    ...payloadLimits(valueBytesMax),
    hasPriority: isPriorityRegister,
    cachedRegistersBytesMax: cachedRegisters,
    cachedPromisesBytesMax: cachedPromises,
    packedRegistersBytesMax: packedRegisters,
    volatilePromisesBytesMax: Math.min(4 * mebibyte, Math.floor(cachedPromises / 4)),
    listViewsBytesMax: lists,
    waitingBytesMax: acceptorQueue,
    windowEntriesMax: windowEntriesMax(keys),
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
function windowEntriesMax(laneBytes: number): number {
  return Math.max(128, Math.min(4_096, Math.floor(laneBytes / (18 * 1024))));
}

/** File descriptors reserved for the store, child processes and peer streams. */
const reservedDescriptors = 64;

/** Derives the connection limits from the open file limit and the available memory. */
export function connectionLimits({ parts, memoryBytes }: MemoryPlan): ConnectionLimits {
  const spare = 16;
  const descriptors = fileDescriptorLimit() - reservedDescriptors - spare;
  const clients = Math.max(spare, Math.min(descriptors, parts.connections / connectionBytes));
  // Half of the kernel's part is left for its page tables and for what it receives.
  const isLimited = process.platform === "linux" && memoryBytes < ampleMemoryBytes;
  return {
    clients,
    spare,
    unsentBytes: isLimited ? Math.max(16_384, Math.floor(parts.kernel / 2 / clients)) : undefined,
  };
}

/** The limits and timeouts of the peer transport. */
export function transportLimits({ parts }: MemoryPlan): TransportLimits {
  const queuesBytesMax = Math.floor(parts.peerQueues / 2);
  // At least two frames: one being sent, and one queued.
  const queueBytesMax = Math.max(2 * frameBytesMax, Math.min(defaultTransportLimits.queueBytesMax, queuesBytesMax));
  return { ...defaultTransportLimits, queueBytesMax, queuesBytesMax };
}
