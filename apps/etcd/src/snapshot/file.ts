import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { Accounts } from "../store/auth/format.ts";
import { defaultQuotaBytes } from "../store/commands.ts";
import { leaseBytes, sizeOf } from "../store/quota.ts";
import { SnapshotError, decodeSnapshot } from "./decode.ts";
import type { Block } from "./format.ts";

/** The summary of a verified snapshot file. */
export interface SnapshotFile {
  readonly path: string;
  readonly checksum: string;
  readonly revision: number;
  readonly accounts: Accounts;
  /** The id of the cluster that was saved, if the file records it. */
  readonly cluster?: string;
  readonly keys: number;
  readonly leases: number;
  /** The size that counts against the quota. */
  readonly sizeBytes: number;
}

/** Reads a whole file, one block at a time. Rejects unless it is intact. */
export async function verifySnapshot(path: string): Promise<SnapshotFile> {
  // A restore reads its input twice, which a pipe does not allow.
  if (!(await stat(path)).isFile()) throw new SnapshotError(`${path} is not a regular file`);
  const totals = { keys: 0, leases: 0, sizeBytes: 0 };
  let first: Block | undefined;
  const checksum = await decodeSnapshot(path, createReadStream(path), (block) => {
    first ??= block;
    totals.keys += block.kvs.length;
    totals.leases += block.leases.length;
    totals.sizeBytes += block.kvs.reduce((sum, kv) => sum + sizeOf(kv), block.leases.length * leaseBytes);
  });
  if (first?.accounts === undefined) throw new SnapshotError(`${path} is corrupt: it has no header`);
  const { revision, accounts, cluster } = first;
  return { path, checksum, revision, accounts, ...(cluster && { cluster }), ...totals };
}

/** Reads a file again. Rejects at the end if it is no longer the one that was verified. */
export async function readBlocks(
  { path, checksum }: SnapshotFile,
  visit: (block: Block) => Promise<void> | void,
): Promise<void> {
  if ((await decodeSnapshot(path, createReadStream(path), visit)) !== checksum)
    throw new SnapshotError("the snapshot changed while it was being read; run the command again");
}

/** Throws unless the data fits in a namespace. */
export function checkQuota({ sizeBytes }: SnapshotFile, quotaBytes: number = defaultQuotaBytes): void {
  if (sizeBytes > quotaBytes)
    throw new SnapshotError(`--quota-backend-bytes must be at least ${sizeBytes} for this snapshot, got ${quotaBytes}`);
}
