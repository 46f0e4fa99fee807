import type { NodeId } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";

/**
 * A consistent snapshot of all registers in the cluster, used for backups (R25). It contains every write acknowledged
 * before it was requested, and no write that started after it was returned. It is causally consistent, and contains
 * each transaction entirely or not at all.
 */
export interface BackupSnapshot {
  /** The epoch of the configuration that created the snapshot. */
  readonly epoch: number;
  /** The format level of the contents (R26). */
  readonly level: number;
  /** The majority of members from whose stores the snapshot is read. */
  readonly members: readonly NodeId[];
  /** The approximate number of registers. */
  readonly registers: number;
  /**
   * Yields every register that has an accepted value, including tombstones, in {@link compareKeys} order and in pages
   * of bounded size. It may be called more than once. Rejects with an {@link OperationError} if a member has lost its
   * snapshot; take a new snapshot in that case.
   */
  pages(): AsyncIterable<readonly BackupSnapshotEntry[]>;
  /** Releases the members' snapshots. They are also released automatically after a period without reads. */
  close(): Promise<void>;
}

/** One register of a {@link BackupSnapshot}. Do not modify its bytes. */
export interface BackupSnapshotEntry {
  /** The stored key, including its namespace prefix. */
  readonly key: string;
  /** The highest ballot at which a member had accepted a value. */
  readonly ballot: Ballot;
  /**
   * The accepted value: an encoded envelope, including any transaction lock or commit record (R23). If that value belongs
   * to a transaction that was never chosen, this is the value that the transaction replaced (M11).
   */
  readonly content: Uint8Array;
}
