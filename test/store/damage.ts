import { closeSync, openSync, readFileSync, readSync, readdirSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { readCurrentManifest } from "../../packages/store-level/src/files/check.ts";
import { readLogPrefix } from "../../packages/store-level/src/files/log-file.ts";
import type { Table } from "../../packages/store-level/src/files/manifest.ts";
import { TableCursor } from "../../packages/store-level/src/files/table-cursor.ts";
import { openTableFile } from "../../packages/store-level/src/files/table-file.ts";
import { isDigested } from "../../packages/store-level/src/records/digest.ts";
import type { Random } from "../chaos/random.ts";

/** One bit of a store's file. */
export interface Bit {
  readonly file: string;
  readonly offset: number;
  readonly bit: number;
}

interface Entry {
  readonly file: string;
  readonly key: string;
  readonly isDigested: boolean;
  readonly sequence: number;
  readonly recordOffset: number;
  readonly recordBytes: number;
}

/** A key is followed by one byte for its type and seven for its sequence number. */
const tagBytes = 8;

export function flipBit(directory: string, { file, offset, bit }: Bit): void {
  const descriptor = openSync(join(directory, file), "r+");
  const byte = Buffer.alloc(1);
  readSync(descriptor, byte, 0, 1, offset);
  writeSync(descriptor, Buffer.of(byte.readUInt8() ^ (1 << bit)), 0, 1, offset);
  closeSync(descriptor);
}

/** Draws any bit of a closed store's tables, logs or manifest, except in a log's last batch: that looks like a crash. */
export function drawBitOfFile(directory: string, random: Random): Bit {
  const sizeOf = (file: string): number =>
    file.endsWith(".log")
      ? (readLogPrefix(readFileSync(join(directory, file))).ends.at(-2) ?? 0)
      : statSync(join(directory, file)).size;
  const files = readdirSync(directory).filter((name) => /\.(ldb|log)$|^MANIFEST/.test(name) && sizeOf(name) > 0);
  const file = random.pick(random.pick([...Map.groupBy(files.toSorted(), (name) => name.replace(/\d+/, "")).values()]));
  return { file, offset: random.below(sizeOf(file)), bit: random.below(8) };
}

/**
 * Draws a bit of the type, sequence number or value of a register or metadata record in the tables of a closed store.
 * LevelDB aborts the process if a compaction meets entries that are equal or out of order, so this creates none.
 */
export async function drawBitOfEntry(directory: string, random: Random): Promise<Bit | undefined> {
  const { tables } = await readCurrentManifest(directory);
  const entries: Entry[] = [];
  for (const table of tables) entries.push(...(await readEntries(directory, table)));
  const versions = Map.groupBy(entries, ({ key }) => key);
  const isAlone = (entry: Entry) =>
    versions.get(entry.key)!.every((each) => each === entry || each.file !== entry.file);
  const candidates = entries.filter((entry) => entry.isDigested && isAlone(entry));
  if (candidates.length === 0) return undefined;
  const { file, key, sequence, recordOffset, recordBytes } = random.pick(candidates);
  if (recordBytes > 0 && random.chance(0.15))
    return { file, offset: recordOffset + random.below(recordBytes), bit: random.below(8) };
  const at = random.pick([0, random.below(8), 8 + random.below(10), 8 + random.below(56), 8 + random.below(56)]);
  const flipped = at < 8 ? undefined : Number(BigInt(sequence) ^ (1n << BigInt(at - 8)));
  if (versions.get(key)!.some((each) => each.sequence === flipped)) return undefined;
  return { file, offset: recordOffset - tagBytes + (at >> 3), bit: at & 7 };
}

async function readEntries(directory: string, table: Table): Promise<Entry[]> {
  const cursor = new TableCursor(0, [table], { open: () => openTableFile(directory, table), chunkBytes: 1024 ** 2 });
  const entries: Entry[] = [];
  while (cursor.step() || (await cursor.refill())) {
    const { key, keyLength, sequence, chunk, recordStart, recordEnd } = cursor;
    entries.push({
      file: table.name,
      key: key.toString("latin1", 0, keyLength),
      isDigested: isDigested(key),
      sequence,
      recordOffset: chunk.offset + recordStart,
      recordBytes: recordEnd - recordStart,
    });
  }
  return entries;
}
