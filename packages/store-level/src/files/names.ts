/** Matches LevelDB's tables. */
export const tableFilePattern: RegExp = /^\d{6,}\.(ldb|sst)$/;

/** Matches LevelDB's tables, logs and manifests. */
export const dataFilePattern: RegExp = /^(\d{6,}\.(log|ldb|sst)|MANIFEST-\d{6,})$/;

/** The suffix of a second name, which keeps a log or table when LevelDB deletes it. LevelDB ignores such names. */
export const keptSuffix = ".kept";
export const keptFilePattern: RegExp = /^\d{6,}\.(log\.\d+|ldb|sst)\.kept$/;

/**
 * The suffix of a kept log. It includes the number of the manifest that the open creates, so that the log is not replayed
 * after a program that ignores kept logs has used the store.
 */
export function keptLogSuffix(manifestNumber: number): string {
  return `.${manifestNumber}${keptSuffix}`;
}

/** Returns the number in a manifest's name. */
export function manifestNumberOf(name: string): number {
  return Number.parseInt(name.slice("MANIFEST-".length), 10);
}

export function fileName(number: number, extension: "log" | "ldb" | "sst"): string {
  return `${String(number).padStart(6, "0")}.${extension}`;
}

/** Matches LevelDB's files, including those that its repair leaves behind. */
export const storeFilePattern: RegExp =
  /^(CURRENT|LOCK|LOG|LOG\.old|MANIFEST-\d{6,}|\d{6,}\.(log|ldb|sst|dbtmp)|\d{6,}\..+\.kept|UNWRITTEN-\d+|lost)$/;

/** Matches the other entries allowed in a store's directory, such as damaged stores and the node's own files. */
export const allowedEntryPattern: RegExp = /^(RESERVE|UNWRITTEN-\d+|damaged-.*|quorate-(pass|[a-z]+\.json)(\.new)?)$/;
