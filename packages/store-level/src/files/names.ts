/** Matches LevelDB's tables. */
export const tableFilePattern: RegExp = /^\d{6,}\.(ldb|sst)$/;

/** Matches LevelDB's tables, logs and manifests. */
export const dataFilePattern: RegExp = /^(\d{6,}\.(log|ldb|sst)|MANIFEST-\d{6,})$/;
