import { differences, merged } from "./differences.ts";
import { type BackupFiles, bytesOf, passphraseIn, standard } from "./files.ts";
import type { About, Named } from "./format/about.ts";
import type { Entry } from "./format/block.ts";
import { BackupError } from "./format/problem.ts";
import { type OpenBackup, checkBackup, openBackup } from "./format/reader.ts";

/**
 * Verifies the backup files before anything is changed. Standard input is skipped because it can be read only once.
 * Rejects with a BackupError.
 */
export async function checkFiles({ files, passphraseFile }: BackupFiles): Promise<void> {
  const passphrase = await passphraseIn(passphraseFile);
  const found: About[] = [];
  for (const file of files) if (file !== standard) found.push(await checkBackup(bytesOf(file), passphrase));
  if (found.length === files.length) orderOf(found, files);
}

/** The combined contents of a full backup and its differential backup. */
export interface Together {
  /** The metadata of the later backup. */
  readonly about: About;
  readonly entries: AsyncIterable<readonly Entry[]>;
}

/** Opens the files, given in any order, as one backup. Rejects with a BackupError if they do not belong together. */
export async function openTogether({ files, passphraseFile }: BackupFiles): Promise<Together> {
  const passphrase = await passphraseIn(passphraseFile);
  const opened: OpenBackup[] = [];
  for (const file of files) opened.push(await openBackup(bytesOf(file), passphrase));
  const [whole, later] = orderOf(
    opened.map(({ about }) => about),
    files,
  ).map((index) => opened[index]);
  if (whole === undefined) throw new TypeError("internal error: no backup file was given to open");
  if (later === undefined) return { about: whole.about, entries: whole.entries };
  return { about: later.about, entries: merged(whole.entries, later.entries) };
}

/** Finds one register. Reads the whole backup, so that a corrupt file never yields a value. */
export async function findIn(backup: BackupFiles, key: string): Promise<Entry | undefined> {
  let found: Entry | undefined;
  for await (const page of (await openTogether(backup)).entries) {
    found ??= page.find((entry) => entry.key === key);
  }
  return found;
}

/** Returns the changes in a cluster since an earlier full backup of it. Rejects with a BackupError. */
export async function differencesFrom(
  file: string,
  passphrase: Uint8Array | undefined,
  { cluster, present }: { readonly cluster: string; readonly present: AsyncIterable<readonly Entry[]> },
): Promise<{ readonly since: Named; readonly entries: AsyncIterable<readonly Entry[]> }> {
  const { about, entries } = await openBackup(bytesOf(file), passphrase);
  const next = "pass the latest full backup of this cluster";
  if (about.since !== undefined)
    throw new BackupError("BACKUPS_APART", `${file} is a differential backup, not a full one`, next);
  if (about.cluster !== cluster) {
    throw new BackupError("BACKUPS_APART", `${file} is a backup of cluster ${about.cluster}, not of ${cluster}`, next);
  }
  return { since: { id: about.id, takenAt: about.takenAt }, entries: differences(entries, present) };
}

/**
 * Returns the index of the full backup, then that of the differential backup. Throws if they do not belong together.
 */
function orderOf(found: readonly About[], files: readonly string[]): readonly number[] {
  const wholes = found.flatMap(({ since }, index) => (since === undefined ? [index] : []));
  const [whole = -1] = wholes;
  const others = found.flatMap(({ since }, index) => (since === undefined ? [] : [index]));
  const [later] = others;
  if (wholes.length === 1 && others.length === 0) return [whole];
  const { since } = found[later ?? -1] ?? {};
  const from = since && `backup ${since.id} taken at ${since.takenAt}`;
  if (wholes.length === 0) {
    const what = `${files[later ?? 0]} is a differential backup and requires ${from}`;
    throw new BackupError("BACKUPS_APART", what, "pass the full and the differential backup as FULL,DIFFERENTIAL");
  }
  if (wholes.length === 1 && others.length === 1 && found[whole]?.id === since?.id) return [whole, later ?? -1];
  const what =
    others.length === 1 && wholes.length === 1
      ? `${files[later ?? 0]} is based on ${from}, but ${files[whole]} is a different backup`
      : "the files must be one full backup and at most one differential backup";
  throw new BackupError(
    "BACKUPS_APART",
    what,
    "pass one full backup and, optionally, one differential backup based on it",
  );
}
