import { type ReplicaLimits, defaultReplicaLimits } from "@quorate/replica";
import { type TransportLimits, defaultTransportLimits } from "@quorate/transport-grpc";
import type { CrowdLimits } from "../../net/connection-limiter.ts";
import { descriptorsMax } from "../../net/descriptors.ts";
import { type Budget, budgetOf } from "../../base/memory-budget.ts";
import { memoryBytes } from "../../base/memory-limit.ts";
import type { StartOptions } from "./options.ts";

const mebibyte = 1024 * 1024;
const { change, frameBytesMax, pendingOperationsMax, roundMs } = defaultReplicaLimits;

/** How this node divides its memory. */
export function budget({ machineFiles }: Pick<StartOptions, "machineFiles">): Budget {
  return budgetOf(memoryBytes(), machineFiles.length > 0);
}

/** The bounds and the patience of a node's replica. Only patience and the longest value are for the operator to choose. */
export function replicaLimits(options: StartOptions): ReplicaLimits {
  const { requestTimeoutMs, reconfigTimeoutMs, valueBytesMax } = options;
  const { cachedRegisters, packedRegisters, cachedPromises, waiting } = budget(options);
  return {
    ...defaultReplicaLimits,
    change: { ...change, probeMs: Math.min(change.probeMs, reconfigTimeoutMs), reachMs: reconfigTimeoutMs },
    payloadBytesMax: valueBytesMax,
    cachedRegistersBytesMax: cachedRegisters,
    cachedPromisesBytesMax: cachedPromises,
    packedRegistersBytesMax: packedRegisters,
    waitingBytesMax: waiting,
    // A round that is lost to a dead peer leaves time for another, though a busy node waits up to twice as long.
    roundMs: Math.min(roundMs, Math.ceil(requestTimeoutMs / 4)),
  };
}

/** The bounds for large values on their way in and out. */
export function byteBudgets({
  values: bytesMax,
}: Budget): Readonly<Record<"arriving" | "answering", { bytesMax: number; waitingMax: number }>> {
  // The beginning of each request that waits is there already.
  const waitingMax = Math.ceil((16 * bytesMax) / mebibyte);
  return { arriving: { bytesMax, waitingMax }, answering: { bytesMax, waitingMax: pendingOperationsMax } };
}

/** Descriptors that are not for connections: the store's files, children, and the streams to the other nodes. */
const reservedDescriptors = 64;
/** What one connection may cost, its flow control's buffers included. */
const connectionBytes = mebibyte / 4;

/** How many connections the node takes, by the open files and the memory that it may have. */
export function crowdLimits(): CrowdLimits {
  const spare = 16;
  const descriptors = descriptorsMax() - reservedDescriptors - spare;
  return { clients: Math.max(spare, Math.min(descriptors, Math.floor(memoryBytes() / connectionBytes))), spare };
}

/** The bounds and the patience of the peer network. */
export const transportLimits: TransportLimits = {
  ...defaultTransportLimits,
  // Two frames at least: one that is sent, and one behind it.
  queueBytesMax: Math.max(
    2 * frameBytesMax,
    Math.min(defaultTransportLimits.queueBytesMax, Math.floor(memoryBytes() / 16)),
  ),
};
