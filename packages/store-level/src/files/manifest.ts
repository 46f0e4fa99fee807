import { ByteReader, DecodeError } from "../records/bytes.ts";
import { FileDamage, ForeignDatabase } from "./damage.ts";
import { encodeVarint } from "./log-batch.ts";
import { type LogFile, readLogPrefix } from "./log-file.ts";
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
  /** Entries that are ignored count as torn. */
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
}

/** An entry of the manifest. */
interface Edit {
  logNumber?: number;
  lastSequence?: number;
  nextFileNumber?: number;
  readonly added: Omit<Table, "name">[];
  readonly removed: number[];
}

const logNumberTag = 2;

const comparator = "leveldb.BytewiseComparator";

/**
 * Replays a manifest file. `names` are the entries of its directory. Throws {@link FileDamage}, or {@link
 * ForeignDatabase} for another key order.
 *
 * After a failed write to the manifest, a running compaction flushes the same memtable again and appends further entries.
 * LevelDB has stopped deleting files by then, so the manifest ends before those entries (R60).
 */
export function readManifest(file: string, bytes: Buffer, names: ReadonlySet<string>): Manifest {
  const { records, ends, isTorn, damage: logDamage } = readLogPrefix(bytes);
  const draft: Draft = {
    logNumber: undefined,
    lastSequence: undefined,
    nextFileNumber: 0,
    tables: new Map(),
  };
  let [end, damage] = [0, logDamage];
  for (const [index, record] of records.entries()) {
    const edit = decodeEditIn(file, record);
    if (repeatsFlush(edit, draft)) {
      damage = `the entry at byte ${end} repeats a flush`;
      break;
    }
    applyEdit(draft, edit);
    end = ends[index] as number;
  }
  const { logNumber, lastSequence, nextFileNumber } = draft;
  if (logNumber === undefined || lastSequence === undefined)
    throw new FileDamage(file, damage ?? "its first entries are missing");
  const tables = [...draft.tables.values()].map((table) => {
    // Early versions of LevelDB used the other extension.
    const oldName = fileName(table.number, "sst");
    return { ...table, name: names.has(oldName) ? oldName : fileName(table.number, "ldb") };
  });
  // If a file is gone, LevelDB has acted on a later entry.
  const isComplete = names.has(fileName(logNumber, "log")) && tables.every(({ name }) => names.has(name));
  if (damage !== undefined && !isComplete) throw new FileDamage(file, damage);
  return {
    logNumber,
    lastSequence,
    nextFileNumber,
    tables,
    file: { name: file, end, isTorn: isTorn || damage !== undefined },
  };
}

/** Only a flush adds a table and removes none, and each memtable has a log of its own. */
function repeatsFlush({ logNumber, added, removed }: Edit, before: Draft): boolean {
  return added.length > 0 && removed.length === 0 && logNumber !== undefined && logNumber === before.logNumber;
}

function applyEdit(draft: Draft, { added, removed, ...numbers }: Edit): void {
  Object.assign(draft, numbers);
  // A table that only moves to another level is removed and added again.
  for (const number of removed) draft.tables.delete(number);
  for (const table of added) draft.tables.set(table.number, table);
}

function decodeEditIn(file: string, record: Buffer): Edit {
  try {
    return decodeEdit(new ByteReader(record));
  } catch (error) {
    if (error instanceof DecodeError) throw new FileDamage(file, `cannot decode a manifest entry: ${error.message}`);
    throw error;
  }
}

function decodeEdit(reader: ByteReader): Edit {
  const edit: Edit = { added: [], removed: [] };
  while (reader.remaining > 0) {
    const tag = reader.varint();
    switch (tag) {
      case 1: {
        const name = reader.lengthPrefixed().toString("latin1");
        if (name !== comparator) throw new ForeignDatabase(`it uses the key comparator ${JSON.stringify(name)}`);
        break;
      }
      case logNumberTag:
        edit.logNumber = reader.varint();
        break;
      case 3:
        edit.nextFileNumber = reader.varint();
        break;
      case 9: // The previous log number, an obsolete field.
        reader.varint();
        break;
      case 4:
        edit.lastSequence = reader.varint();
        break;
      case 5: // Where the next compaction of a level starts.
        reader.varint();
        reader.lengthPrefixed();
        break;
      case 6: // A level and a table.
        reader.varint();
        edit.removed.push(reader.varint());
        break;
      case 7:
        edit.added.push(decodeNewTable(reader));
        break;
      default:
        throw new DecodeError(`unknown tag ${tag}`);
    }
  }
  return edit;
}

function decodeNewTable(reader: ByteReader): Omit<Table, "name"> {
  const [level, number, size] = [reader.varint(), reader.varint(), reader.varint()];
  const smallest = reader.lengthPrefixed();
  reader.lengthPrefixed();
  return { level, number, size, smallest };
}

/** Encodes a manifest entry that makes LevelDB replay the logs from this one on. */
export function encodeLogNumberEdit(logNumber: number): Buffer {
  return Buffer.concat([Buffer.of(logNumberTag), encodeVarint(logNumber)]);
}
