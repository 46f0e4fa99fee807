import type { ReplicaLimits } from "../api/replica.ts";

const defaultBytesMax = 32 * 1024 * 1024;

/** How `ReplicaLimits.listViewsBytesMax` is divided. */
const shares = { savedValues: 0.5, openLists: 0.25, comparisons: 0.25 };

/** With less, a comparison could not even track the writes in flight. */
const comparisonsBytesMin = 64 * 1024;

/** The bytes that one user of the lists' memory holds, and may hold. */
export class MemoryShare {
  readonly bytesMax: number;
  bytes = 0;

  constructor(limits: Pick<ReplicaLimits, "listViewsBytesMax">, user: keyof typeof shares) {
    const bytes = shares[user] * (limits.listViewsBytesMax ?? defaultBytesMax);
    this.bytesMax = user === "comparisons" ? Math.max(comparisonsBytesMin, bytes) : bytes;
  }

  get free(): number {
    return this.bytesMax - this.bytes;
  }

  /**
   * Returns what one list is charged for its bounds. A user with thousands of permissions may exceed a small share, and
   * must still be able to list.
   */
  chargeFor(bytes: number): number {
    return Math.min(bytes, this.bytesMax / 4);
  }
}
