/**
 * The newest format level that this release reads and writes (R26). The level increases whenever stored data changes in
 * a way that an older release would reject or misread. Release 0.1.0 writes level 1.
 */
export const newestLevel = 5;

/**
 * The first format level at which consecutive epochs may have the same members. Release 0.1.0 rejects such an epoch.
 */
export const sameMembersLevel = 2;

/** The first format level that supports transaction locks and commit records in registers. */
export const transactionsLevel = 2;

/** The first format level that supports backup snapshots (R25). Older releases would start rounds too early. */
export const snapshotLevel = 3;

/**
 * The first level at which configurations carry `since` and `joined`, stores truncate their configuration history, and
 * a store may skip epochs (T5). Older releases need every entry to catch up.
 */
export const truncationLevel = 4;

/** The first format level at which members have roles. Older releases would count a witness as a voter (W1). */
export const rolesLevel = 4;

/** Returns the `level` field to store or send. Level 1 is omitted, for compatibility with release 0.1.0. */
export function levelFields(level: number | undefined): { readonly level?: number } {
  return level === undefined || level === 1 ? {} : { level };
}
