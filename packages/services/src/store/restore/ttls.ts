import type { BackupEntry } from "@quorate/replica/internal";
import { clusterTime } from "../base/cluster-time.ts";
import { backupTtlPrefix, parseTtlTag, ttlLeftInBackup } from "../kv/ttl-tag.ts";
import { ttlRenewalOf, ttlTag } from "../kv/ttl.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import { keyPrefix } from "../kv/list.ts";

// In a backup, the TTL of a key counts from the time of the backup (R70).

/** When a backup began, on this node's two clocks. */
export interface BackupStart {
  readonly takenAtMs: number;
  readonly monotonicMs: number;
}

/** Whether an entry is a key with a TTL of its own. */
export function hasKeyTtl({ key, tag }: Pick<BackupEntry, "key" | "tag">): boolean {
  return parseTtlTag(tag) !== undefined && key.startsWith(keyPrefix);
}

/** Returns the tag with which a key with a TTL is backed up. A write that this node has not counted gets its whole TTL. */
export async function ttlTagForBackup(
  node: LeaseContext,
  { key, tag }: Pick<BackupEntry, "key" | "tag">,
  revision: string | undefined,
  { takenAtMs, monotonicMs }: BackupStart,
): Promise<string> {
  const leftMs = await node.ttlExpiry.leftMs(key, ttlRenewalOf({ tag, revision: revision ?? "" }));
  // If this node's wall clock is behind the others, the backup will seem older than it is.
  const sinceStartMs = Math.max(node.clock.now() - monotonicMs, clusterTime(node) - takenAtMs);
  return `${backupTtlPrefix}${Math.ceil((leftMs ?? parseTtlTag(tag) ?? 0) + sinceStartMs)}`;
}

/** Returns an entry of a backup with the TTL that it has left; undefined if that has elapsed. */
export function withTtlLeft(entry: BackupEntry, takenAtMs: number, wallMs: number): BackupEntry | undefined {
  const leftMs = hasKeyTtl(entry) ? ttlLeftInBackup(entry.tag, takenAtMs, wallMs) : undefined;
  if (leftMs === undefined) return entry;
  return leftMs > 0 ? { ...entry, tag: ttlTag(leftMs) } : undefined;
}
