import { differences, merged } from "./differences.ts";
import { type BackupFiles, bytesOf, passphraseIn, standard } from "./files.ts";
import type { About, Named } from "./format/about.ts";
import type { Entry } from "./format/block.ts";
import { BackupError } from "./format/problem.ts";
import { type OpenBackup, checkBackup, openBackup } from "./format/reader.ts";

/**
 * Reads the files to their ends, so that what is wrong with them is known before anything is changed. Standard input can be
 * read only once, and is not looked at. Rejects with a BackupError.
 */
export async function checkFiles({ files, passphraseFile }: BackupFiles): Promise<void> {
  const passphrase = await passphraseIn(passphraseFile);
  const found: About[] = [];
  for (const file of files) if (file !== standard) found.push(await checkBackup(bytesOf(file), passphrase));
  if (found.length === files.length) orderOf(found, files);
}

/** What the files have together. */
export interface Together {
  /** Of the later one. */
  readonly about: About;
  readonly entries: AsyncIterable<readonly Entry[]>;
}

/** Opens the files, in whatever order they are named, as one backup. Rejects with a BackupError if they are none. */
export async function openTogether({ files, passphraseFile }: BackupFiles): Promise<Together> {
  const passphrase = await passphraseIn(passphraseFile);
  const opened: OpenBackup[] = [];
  for (const file of files) opened.push(await openBackup(bytesOf(file), passphrase));
  const [whole, later] = orderOf(
    opened.map(({ about }) => about),
    files,
  ).map((index) => opened[index]);
  if (whole === undefined) throw new TypeError("a backup has at least one file");
  if (later === undefined) return { about: whole.about, entries: whole.entries };
  return { about: later.about, entries: merged(whole.entries, later.entries) };
}

/** One register of a backup, which is read to its end: what is damaged gives nothing. */
export async function findIn(backup: BackupFiles, key: string): Promise<Entry | undefined> {
  let found: Entry | undefined;
  for await (const page of (await openTogether(backup)).entries) {
    found ??= page.find((entry) => entry.key === key);
  }
  return found;
}

/** What a cluster has that an earlier backup of it has not, and the other way round. Rejects with a BackupError. */
export async function differencesFrom(
  file: string,
  passphrase: Uint8Array | undefined,
  { cluster, present }: { readonly cluster: string; readonly present: AsyncIterable<readonly Entry[]> },
): Promise<{ readonly since: Named; readonly entries: AsyncIterable<readonly Entry[]> }> {
  const { about, entries } = await openBackup(bytesOf(file), passphrase);
  const next = "name the last whole backup of this cluster";
  if (about.since !== undefined) throw new BackupError("BACKUPS_APART", `${file} is not a whole backup itself`, next);
  if (about.cluster !== cluster) {
    throw new BackupError("BACKUPS_APART", `${file} is of the cluster ${about.cluster}, and not of ${cluster}`, next);
  }
  return { since: { id: about.id, takenAt: about.takenAt }, entries: differences(entries, present) };
}

/** Which of the backups is whole, and which one has the differences from it. Throws if they do not belong together. */
function orderOf(found: readonly About[], files: readonly string[]): readonly number[] {
  const wholes = found.flatMap(({ since }, index) => (since === undefined ? [index] : []));
  const [whole = -1] = wholes;
  const others = found.flatMap(({ since }, index) => (since === undefined ? [] : [index]));
  const [later] = others;
  if (wholes.length === 1 && others.length === 0) return [whole];
  const { since } = found[later ?? -1] ?? {};
  const from = since && `the backup ${since.id} of ${since.takenAt}`;
  if (wholes.length === 0) {
    const what = `${files[later ?? 0]} has only what differs from ${from}`;
    throw new BackupError("BACKUPS_APART", what, "name both files, separated by a comma");
  }
  if (wholes.length === 1 && others.length === 1 && found[whole]?.id === since?.id) return [whole, later ?? -1];
  const what =
    others.length === 1 && wholes.length === 1
      ? `${files[later ?? 0]} has what differs from ${from}, and ${files[whole]} is another one`
      : "these are more backups than belong together";
  throw new BackupError("BACKUPS_APART", what, "name a whole backup, and at most one that was made --since it");
}
