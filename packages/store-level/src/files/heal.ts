import { decodeTextKey, kinds } from "../records/record.ts";
import { appendRecords } from "./append.ts";
import type { MisplacedVersion } from "./audit.ts";
import { type DatabaseFiles, type Log, isUsed } from "./check.ts";
import { decodeLogBatch, encodeLogBatch } from "./log-batch.ts";
import { openTableFile } from "./table-file.ts";

/** A record that a compaction left in the wrong place, and whose newest version was rewritten. */
export interface HealedRecord {
  /** The kind of record. The store keeps those of the kind `internal` for itself. */
  readonly kind: "register" | "meta" | "index" | "internal";
  /** The key of the record, which is in hexadecimal for an internal one. */
  readonly key: string;
  /** Whether `get` returned an older version. Otherwise a later compaction could have caused that. */
  readonly wasStale: boolean;
}

/**
 * Rewrites the newest version of each misplaced key (R51), by appending it to the log of the closed database. This must
 * precede the open, which starts compactions that can discard that version. After a crash, the next open finds the
 * remaining keys again.
 */
export async function healMisplacedVersions(directory: string, files: DatabaseFiles): Promise<readonly HealedRecord[]> {
  if (files.misplaced.size === 0) return [];
  const misplaced = new Map(files.misplaced);
  // A version in a log is newer than all those in the tables, and hides them.
  for (const batch of files.logs.flatMap(({ records }) => records)) {
    for (const [key] of decodeLogBatch(batch)) misplaced.delete(key.toString("latin1"));
  }
  const versions = [...misplaced.values()];
  async function* encodeBatches(): AsyncGenerator<Buffer> {
    for (const [index, version] of versions.entries()) {
      yield encodeLogBatch(files.nextSequence + index, [version.key, await readRecord(directory, version)]);
    }
  }
  await appendRecords(directory, files.logs.findLast(isUsed) ?? (files.logs.at(-1) as Log), encodeBatches());
  return versions.map(describe);
}

async function readRecord(directory: string, { record }: MisplacedVersion): Promise<Buffer | undefined> {
  if (record === undefined) return undefined;
  const file = await openTableFile(directory, record.table);
  try {
    return await file.read(Buffer.allocUnsafe(record.length), record.offset);
  } finally {
    await file.close();
  }
}

function describe({ key, isBuried: wasStale }: MisplacedVersion): HealedRecord {
  const kind = (["register", "meta", "index"] as const).find((name) => kinds[name] === key[0]);
  return { kind: kind ?? "internal", key: kind === undefined ? key.toString("hex") : decodeTextKey(key), wasStale };
}
