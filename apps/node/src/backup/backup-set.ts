import { isRereadable } from "../base/pipes.ts";
import { computeDifferential, applyDifferential } from "./differential.ts";
import { type BackupFiles, pathOf, readChunks, readPassphrase } from "./files.ts";
import type { BackupMetadata, BackupIdentity } from "./format/metadata.ts";
import type { Entry } from "./format/block.ts";
import { BackupError } from "./format/backup-error.ts";
import { type OpenBackup, verifyBackup, openBackup } from "./format/reader.ts";

const passphrases = new WeakMap<BackupFiles, Promise<Uint8Array | undefined>>();

/** Reads the passphrase only once, because its file may be a pipe. */
function passphraseOf(backup: BackupFiles): Promise<Uint8Array | undefined> {
  return passphrases.getOrInsertComputed(backup, () => readPassphrase(backup.passphraseFile));
}

/**
 * Verifies the backup files before anything is changed. Pipes are skipped because they can be read only once.
 * Rejects with a BackupError.
 */
export async function verifyBackupFiles(backup: BackupFiles): Promise<void> {
  const [{ files }, passphrase] = [backup, await passphraseOf(backup)];
  const found: NamedBackup[] = [];
  for (const file of files)
    if (await isRereadable(pathOf(file)))
      found.push({ file, metadata: await verifyBackup(readChunks(file), passphrase) });
  if (found.length === files.length) orderBackups(found);
}

/** The combined contents of a full backup and its differential backup. */
export interface MergedBackup {
  /** The metadata of the later backup. */
  readonly metadata: BackupMetadata;
  readonly entries: AsyncIterable<readonly Entry[]>;
}

/** Opens the files, given in any order, as one backup. Rejects with a BackupError if they do not belong together. */
export async function openMergedBackup(backup: BackupFiles): Promise<MergedBackup> {
  const [{ files }, passphrase] = [backup, await passphraseOf(backup)];
  const opened: (NamedBackup & OpenBackup)[] = [];
  for (const file of files) opened.push({ file, ...(await openBackup(readChunks(file), passphrase)) });
  const [full, differential] = orderBackups(opened);
  if (differential === undefined) return { metadata: full.metadata, entries: full.entries };
  return { metadata: differential.metadata, entries: applyDifferential(full.entries, differential.entries) };
}

/** Returns the changes in a cluster since an earlier full backup of it. Rejects with a BackupError. */
export async function diffAgainstFullBackup(
  file: string,
  passphrase: Uint8Array | undefined,
  { cluster, present }: { readonly cluster: string; readonly present: AsyncIterable<readonly Entry[]> },
  signal: AbortSignal,
): Promise<{ readonly since: BackupIdentity; readonly entries: AsyncIterable<readonly Entry[]> }> {
  const { metadata, entries } = await openBackup(readChunks(file, { signal }), passphrase);
  const next = "pass the latest full backup of this cluster";
  if (metadata.since !== undefined) throw mismatchError(`${file} is a differential backup, not a full one`, next);
  if (metadata.cluster !== cluster) {
    throw mismatchError(`${file} is a backup of cluster ${metadata.cluster}, not of ${cluster}`, next);
  }
  return { since: { id: metadata.id, takenAt: metadata.takenAt }, entries: computeDifferential(entries, present) };
}

type NamedBackup = { readonly file: string; readonly metadata: BackupMetadata };

/** Returns the full backup, then the differential backup. Throws if they do not belong together. */
function orderBackups<Backup extends NamedBackup>(found: readonly Backup[]): readonly [Backup, Backup?] {
  const [full, ...otherFull] = found.filter(({ metadata }) => metadata.since === undefined);
  const [differential, ...otherDifferential] = found.filter(({ metadata }) => metadata.since !== undefined);
  const since = differential?.metadata.since;
  const from = since && `backup ${since.id} taken at ${since.takenAt}`;
  if (full === undefined) {
    const what = `${differential?.file} is a differential backup and requires ${from}`;
    throw mismatchError(what, "pass the full and the differential backup as FULL,DIFFERENTIAL");
  }
  const next = "pass one full backup and, optionally, one differential backup based on it";
  if (otherFull.length > 0 || otherDifferential.length > 0) {
    throw mismatchError("the files must be one full backup and at most one differential backup", next);
  }
  if (differential === undefined) return [full];
  if (full.metadata.id === since?.id) return [full, differential];
  throw mismatchError(`${differential.file} is based on ${from}, but ${full.file} is a different backup`, next);
}

function mismatchError(what: string, next: string): BackupError {
  return new BackupError("BACKUPS_APART", what, next);
}
