import type { BackupSnapshotEntry } from "@quorate/replica";
import type { BackupEntry, BackupResolver } from "@quorate/replica/internal";
import { withoutPeerKeys } from "../auth/peer-keys.ts";
import { clusterTime } from "../base/cluster-time.ts";
import { keyPrefix } from "../kv/list.ts";
import { backupTtlTag, parseTtlTag, ttlLeftInBackup } from "../kv/ttl-tag.ts";
import { ttlTag } from "../kv/ttl.ts";
import { leasePrefix } from "../leases/content.ts";
import { type Countdowns, findExpiryTimes, findExpiryTimesOnNode } from "../leases/expiry-times.ts";
import type { LeaseContext } from "../leases/permissions.ts";

// In a backup, the TTL of a key counts from the time of the backup (R70, R80).

/** When a backup was taken, on this node's two clocks. */
export interface BackupTimes {
  readonly takenAtMs: number;
  /** The same moment on the monotonic clock. */
  readonly monotonicMs: number;
  /** When the snapshot was complete, on the monotonic clock. */
  readonly takenByMs: number;
}

/** An entry of a backup, and the revision of a key with a TTL. That is empty if it is not known. */
export type SettledEntry = readonly [entry: BackupEntry, revision: string];

/** Converts a page of a snapshot, or of stopped stores, to the entries of a backup. */
export function settlePage(page: readonly BackupSnapshotEntry[], resolver: BackupResolver): readonly SettledEntry[] {
  return page.flatMap(({ key, content }): SettledEntry[] => {
    const entry = resolver.settle(key, content);
    if (entry === undefined) return [];
    return [[withoutPeerKeys(entry), hasKeyTtl(entry) ? (resolver.revisionOf(content) ?? "") : ""]];
  });
}

/** Whether an entry is a key with a TTL of its own. */
function hasKeyTtl({ key, tag }: BackupEntry): boolean {
  return parseTtlTag(tag) !== undefined && key.startsWith(keyPrefix);
}

/**
 * Returns a page of a running node's backup with the times at which its keys expire. A lease starts again in a restore,
 * because its holder may have renewed it, so only the keys of one that has expired meanwhile get a time.
 */
export async function withExpiryTimes(
  node: LeaseContext,
  page: readonly SettledEntry[],
  { takenAtMs, monotonicMs, takenByMs }: BackupTimes,
  deadline: number,
): Promise<readonly BackupEntry[]> {
  const { clock, leaseExpiry } = node;
  leaseExpiry.ended.keep();
  const mayHaveLostLease = ({ key, tag }: BackupEntry): boolean =>
    tag !== undefined && key.startsWith(keyPrefix) && !leaseExpiry.tracks(leasePrefix + tag);
  const keys = toSnapshotKeys(page, (entry) => hasKeyTtl(entry) || mayHaveLostLease(entry));
  const ends = keys.length === 0 ? [] : await findExpiryTimesOnNode(node, keys, takenByMs, deadline);
  // If this node's wall clock is behind the others, the backup will seem older than it is.
  const originMs = Math.min(monotonicMs, clock.now() - (clusterTime(node) - takenAtMs));
  const timed = keys.flatMap(({ key, tag }, at) => {
    const endsAtMs = ends[at] as number;
    const keepsLease = parseTtlTag(tag) === undefined && endsAtMs > clock.now();
    return keepsLease ? [] : [[key, endsAtMs - originMs] as const];
  });
  return withTimesLeft(page, new Map(timed));
}

/** Like {@link withExpiryTimes}, for stopped stores. The times count from `takenByMs`. */
export async function withStoredExpiryTimes(
  page: readonly SettledEntry[],
  countdowns: Countdowns,
): Promise<readonly BackupEntry[]> {
  const keys = toSnapshotKeys(page, hasKeyTtl);
  const ends = await findExpiryTimes(keys, countdowns);
  return withTimesLeft(page, new Map(keys.map(({ key }, at) => [key, (ends[at] as number) - countdowns.takenByMs])));
}

function toSnapshotKeys(page: readonly SettledEntry[], selects: (entry: BackupEntry) => boolean) {
  return page.filter(([entry]) => selects(entry)).map(([{ key, tag }, revision]) => ({ key, tag, revision }));
}

function withTimesLeft(page: readonly SettledEntry[], times: ReadonlyMap<string, number>): readonly BackupEntry[] {
  return page.map(([entry]) => {
    const leftMs = times.get(entry.key);
    return leftMs === undefined ? entry : { ...entry, tag: backupTtlTag(leftMs) };
  });
}

/** Returns an entry of a backup with the TTL that it has left; undefined if that has elapsed. */
export function withTtlLeft(entry: BackupEntry, takenAtMs: number, wallMs: number): BackupEntry | undefined {
  const leftMs = hasKeyTtl(entry) ? ttlLeftInBackup(entry.tag, takenAtMs, wallMs) : undefined;
  if (leftMs === undefined) return entry;
  return leftMs > 0 ? { ...entry, tag: ttlTag(leftMs) } : undefined;
}
