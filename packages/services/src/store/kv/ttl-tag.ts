// The CLI reads the TTLs of a backup through this file, so it imports nothing.

/**
 * The prefix of a metadata tag that holds a TTL. No lease id contains a colon, and clients recognize a
 * key with a TTL by the leading tilde.
 */
export const ttlTagPrefix = "~ttl:";

/** Parses the TTL in a register's metadata tag; undefined for any other tag, such as a lease id. */
export function parseTtlTag(tag: string | undefined): number | undefined {
  return tag?.startsWith(ttlTagPrefix) === true ? Number.parseInt(tag.slice(ttlTagPrefix.length), 10) : undefined;
}

/** The tag of a key in a backup that expires this long after the time of the backup. Every release reads it. */
export function backupTtlTag(leftMs: number): string {
  return `${ttlTagPrefix}+${Math.max(1, Math.ceil(leftMs))}`;
}

/**
 * The time that a key of a backup has left, which is not positive once it has expired; undefined if it has no TTL. A clock
 * that is behind that of the backup adds no time. Without "+", the file records no expiry, and the TTL starts again.
 */
export function ttlLeftInBackup(tag: string | undefined, takenAtMs: number, wallMs: number): number | undefined {
  const ttlMs = parseTtlTag(tag);
  if (ttlMs === undefined || tag?.startsWith(`${ttlTagPrefix}+`) !== true) return ttlMs;
  return Math.ceil(ttlMs - Math.max(0, wallMs - takenAtMs));
}
