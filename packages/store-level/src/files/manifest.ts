import { ByteReader, DecodeError } from "../records/bytes.ts";
import { FileDamage, ForeignDatabase } from "./damage.ts";
import { encodeVarint } from "./log-batch.ts";
import type { LogFile } from "./log-file.ts";
import { fileName } from "./names.ts";

/** The live files according to LevelDB's manifest. */
export interface Manifest {
  /** The oldest log that still holds data not in any table; 0 in a database that was just created. */
  readonly logNumber: number;
  /** LevelDB's last durable sequence number when the manifest was written. */
  readonly lastSequence: number;
  /** The number of the manifest that the next open creates. */
  readonly nextFileNumber: number;
  readonly tables: readonly Table[];
  /** Whether a compaction has rewritten any table since LevelDB last opened the database. */
  readonly hasCompaction: boolean;
  readonly file: Pick<LogFile, "name" | "end" | "isTorn">;
}

/** A live table. */
export interface Table {
  readonly name: string;
  readonly number: number;
  readonly level: number;
  readonly size: number;
  /** Its first key, followed by that entry's type and sequence number. */
  readonly smallest: Buffer;
}

interface Draft {
  logNumber: number | undefined;
  lastSequence: number | undefined;
  nextFileNumber: number;
  readonly tables: Map<number, Omit<Table, "name">>;
  /** A table that only moves to another level is removed and added again. */
  readonly removed: Set<number>;
}

const logNumberTag = 2;

const comparator = "leveldb.BytewiseComparator";

/**
 * Replays a manifest file. `names` are the entries of its directory. Throws {@link FileDamage}, or {@link
 * ForeignDatabase} for another key order.
 */
export function readManifest({ name: file, records, end, isTorn }: LogFile, names: ReadonlySet<string>): Manifest {
  const draft: Draft = {
    logNumber: undefined,
    lastSequence: undefined,
    nextFileNumber: 0,
    tables: new Map(),
    removed: new Set(),
  };
  for (const record of records) {
    try {
      applyEdit(draft, new ByteReader(record));
    } catch (error) {
      if (error instanceof DecodeError) throw new FileDamage(file, `cannot decode a manifest entry: ${error.message}`);
      throw error;
    }
  }
  const { logNumber, lastSequence, nextFileNumber } = draft;
  if (logNumber === undefined || lastSequence === undefined)
    throw new FileDamage(file, "its first entries are missing");
  const tables = [...draft.tables.values()].map((table) => {
    // Early versions of LevelDB used the other extension.
    const oldName = fileName(table.number, "sst");
    return { ...table, name: names.has(oldName) ? oldName : fileName(table.number, "ldb") };
  });
  return {
    logNumber,
    lastSequence,
    nextFileNumber,
    tables,
    hasCompaction: draft.removed.size > 0,
    file: { name: file, end, isTorn },
  };
}

function applyEdit(draft: Draft, reader: ByteReader): void {
  while (reader.remaining > 0) {
    const tag = reader.varint();
    switch (tag) {
      case 1: {
        const name = reader.lengthPrefixed().toString("latin1");
        if (name !== comparator) throw new ForeignDatabase(`it uses the key comparator ${JSON.stringify(name)}`);
        break;
      }
      case logNumberTag:
        draft.logNumber = reader.varint();
        break;
      case 3:
        draft.nextFileNumber = reader.varint();
        break;
      case 9: // The previous log number, an obsolete field.
        reader.varint();
        break;
      case 4:
        draft.lastSequence = reader.varint();
        break;
      case 5: // Where the next compaction of a level starts.
        reader.varint();
        reader.lengthPrefixed();
        break;
      case 6:
        applyRemovedTable(draft, reader);
        break;
      case 7:
        applyNewTable(draft, reader);
        break;
      default:
        throw new DecodeError(`unknown tag ${tag}`);
    }
  }
}

function applyRemovedTable(draft: Draft, reader: ByteReader): void {
  const [, number] = [reader.varint(), reader.varint()];
  draft.tables.delete(number);
  draft.removed.add(number);
}

function applyNewTable(draft: Draft, reader: ByteReader): void {
  const [level, number, size] = [reader.varint(), reader.varint(), reader.varint()];
  draft.removed.delete(number);
  draft.tables.set(number, { level, number, size, smallest: reader.lengthPrefixed() });
  reader.lengthPrefixed();
}

/** Encodes a manifest entry that makes LevelDB replay the logs from this one on. */
export function encodeLogNumberEdit(logNumber: number): Buffer {
  return Buffer.concat([Buffer.of(logNumberTag), encodeVarint(logNumber)]);
}
