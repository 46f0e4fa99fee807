/** Matches LevelDB's tables. */
export const tableFilePattern: RegExp = /^\d{6,}\.(ldb|sst)$/;

/** Matches LevelDB's tables, logs and manifests. */
export const dataFilePattern: RegExp = /^(\d{6,}\.(log|ldb|sst)|MANIFEST-\d{6,})$/;

/** The suffix of a second name, which keeps a log or table when LevelDB deletes it. LevelDB ignores such names. */
export const keptSuffix = ".kept";
export const keptFilePattern: RegExp = /^\d{6,}\.(log|ldb|sst)\.kept$/;

export function fileName(number: number, extension: "log" | "ldb" | "sst"): string {
  return `${String(number).padStart(6, "0")}.${extension}`;
}
