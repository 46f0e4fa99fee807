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

/** Marks a TTL in a backup that counts from the time of the backup. Every release reads it as a positive number. */
export const backupTtlPrefix: string = `${ttlTagPrefix}+`;

/**
 * The time that a key of a backup has left, which is not positive once it has expired; undefined if it has no TTL. A clock
 * that is behind that of the backup adds no time. Without the mark, as in a rescued backup, the TTL starts again.
 */
export function ttlLeftInBackup(tag: string | undefined, takenAtMs: number, wallMs: number): number | undefined {
  const ttlMs = parseTtlTag(tag);
  if (ttlMs === undefined || tag?.startsWith(backupTtlPrefix) !== true) return ttlMs;
  return Math.ceil(ttlMs - Math.max(0, wallMs - takenAtMs));
}
