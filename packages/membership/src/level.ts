/**
 * The newest level of formats that this build reads and writes (R26). It rises with every change that an older build
 * could not read in a store, or would take for a mistake. Release 0.1.0 writes level 1.
 */
export const newestLevel = 4;

/** The first level at which an epoch may have the members of the one before it. Release 0.1.0 refuses it for ever. */
export const sameMembersLevel = 2;

/** The first level at which registers may have marks of transactions. Release 0.1.0 cannot read them. */
export const transactionsLevel = 2;

/** The first level at which a configuration may be a cut (R25). Who does not know it would begin rounds too early. */
export const cutLevel = 3;

/**
 * The first level at which configurations carry `since` and `joined`, stores truncate their chain, and a store may skip
 * epochs (T5). Older releases need every link to catch up.
 */
export const truncationLevel = 4;

/** A level as it is stored and sent: the first one is left out, as release 0.1.0 does. */
export function levelFields(level: number | undefined): { readonly level?: number } {
  return level === undefined || level === 1 ? {} : { level };
}
