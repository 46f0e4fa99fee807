import { existsSync, linkSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readCurrentManifest } from "../../packages/store-level/src/files/check.ts";
import { encodeVarint } from "../../packages/store-level/src/files/log-batch.ts";
import { encodeLogRecord, readLogPrefix } from "../../packages/store-level/src/files/log-file.ts";
import { fileName } from "../../packages/store-level/src/files/names.ts";
import { ByteReader } from "../../packages/store-level/src/records/bytes.ts";
import type { Random } from "../chaos/random.ts";

/*
 * The binding cannot fail LevelDB's own system calls, so this builds the files that a failed write to the manifest leaves
 * if the flush runs inside a compaction. failed-manifest.e2e.test.ts causes the same states in LevelDB itself.
 */

/**
 * Makes `image`, a crash image from before a flush of the store in `directory`, look as if that flush had failed to write
 * its manifest entry and had been repeated. No file has been deleted. Returns false if there was no such flush.
 */
export async function failManifestWrite(directory: string, image: string, random: Random): Promise<boolean> {
  const { file, logNumber } = await readCurrentManifest(image);
  const { records, ends } = readLogPrefix(readFileSync(join(directory, file.name)));
  const flush = records[ends.indexOf(file.end) + 1];
  const table = flush && findFlushedTable(flush, logNumber);
  if (flush === undefined || table === undefined || existsSync(join(image, table.name))) return false;
  try {
    linkSync(join(directory, table.name), join(image, table.name));
  } catch (error) {
    // A compaction has already replaced it.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
  const repeated = table.number + 1_000;
  linkSync(join(image, table.name), join(image, fileName(repeated, "ldb")));
  writeFileSync(join(image, fileName(table.logNumber, "log")), "", { flag: "a" });
  const entry = encodeLogRecord(file.end, flush);
  // A write that fails leaves any part of the entry, and a sync that fails leaves all of it.
  const written = random.chance(0.5) ? entry : entry.subarray(0, random.below(entry.length));
  const again = encodeLogRecord(file.end + entry.length, table.renumber(repeated));
  const before = readFileSync(join(image, file.name)).subarray(0, file.end);
  writeFileSync(join(image, file.name), Buffer.concat([before, written, again]));
  return true;
}

/** A flush's entry has the log, the previous log, the next file, the last sequence number and one table, in this order. */
function findFlushedTable(entry: Buffer, previousLog: number) {
  const reader = new ByteReader(entry);
  const readField = (): number => {
    reader.varint();
    return reader.varint();
  };
  const [logNumber, , , lastSequence] = [readField(), readField(), readField(), readField()];
  if (logNumber <= previousLog || reader.remaining === 0 || reader.varint() !== 7) return undefined;
  const [level, number, rest] = [reader.varint(), reader.varint(), reader.rest()];
  const renumber = (to: number): Buffer =>
    Buffer.concat([...[2, logNumber, 9, 0, 3, to + 1, 4, lastSequence, 7, level, to].map(encodeVarint), rest]);
  return { name: fileName(number, "ldb"), number, logNumber, renumber };
}
