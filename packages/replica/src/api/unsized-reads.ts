import type { ReplicaLimits } from "./replica.ts";

/** The limits from which {@link unsizedReadsMax} follows. */
export type ReadLimits = Pick<ReplicaLimits, "waitingBytesMax" | "payloadBytesMax">;

/**
 * How many registers or pages a task may read at once if their sizes are unknown: up to `countMax`, and as many of the
 * largest as fit into the memory for queued requests.
 */
export function unsizedReadsMax({ waitingBytesMax = Infinity, payloadBytesMax }: ReadLimits, countMax: number): number {
  return Math.max(1, Math.min(countMax, Math.floor(waitingBytesMax / payloadBytesMax)));
}
