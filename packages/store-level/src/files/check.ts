import { open, readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { FileDamage } from "./damage.ts";
import { type LogContent, readLogFile } from "./log-file.ts";
import { type Manifest, readManifest } from "./manifest.ts";
import { failedOperationsIn } from "../disk-space/failed-write-marker.ts";
import { checkTable } from "./table.ts";

/** The sequence number and the number of operations that precede each batch in a log. */
const batchHeaderBytes = 12;

interface Log {
  readonly file: string;
  readonly content: LogContent;
}

/**
 * Verifies the files of a closed LevelDB database (R19). LevelDB itself silently drops corrupt log records, does not
 * verify tables and ignores missing logs. Reads each file once, sequentially, skipping the tables in `verified`.
 * Resolves with the table names. Throws {@link FileDamage} or ForeignDatabase.
 */
export async function checkDatabaseFiles(
  directory: string,
  verified: ReadonlySet<string> = new Set(),
): Promise<readonly string[]> {
  const manifestFile = await readCurrent(directory);
  const manifest = readManifest(manifestFile, await readStoreFile(directory, manifestFile));
  const names = await readdir(directory);
  const tables = await checkTables(directory, manifest, new Set(names), verified);
  await checkLogs(directory, manifest, names);
  return tables;
}

async function readCurrent(directory: string): Promise<string> {
  const current = (await readStoreFile(directory, "CURRENT")).toString("latin1");
  if (!/^MANIFEST-\d{6,}\n$/.test(current))
    throw new FileDamage("CURRENT", "it does not contain the name of a manifest file");
  return current.trimEnd();
}

async function checkTables(
  directory: string,
  manifest: Manifest,
  names: ReadonlySet<string>,
  verified: ReadonlySet<string>,
): Promise<readonly string[]> {
  const tables: string[] = [];
  // A new buffer for each table would cost more in page faults than the read itself.
  const buffer = Buffer.allocUnsafe([...manifest.tables.values()].reduce((max, size) => Math.max(max, size), 0));
  for (const [number, size] of manifest.tables) {
    const candidates = [fileName(number, "ldb"), fileName(number, "sst")];
    const file = candidates.find((name) => names.has(name));
    if (file === undefined) throw new FileDamage(fileName(number, "ldb"), "the table is missing");
    tables.push(file);
    if (verified.has(file)) continue;
    checkTable(file, await readTable(directory, file, buffer.subarray(0, size)));
  }
  return tables;
}

/** Fills `bytes` with a table, which must have exactly that size. */
async function readTable(directory: string, file: string, bytes: Buffer): Promise<Buffer> {
  const handle = await open(join(directory, file)).catch((error: unknown) => throwReadError(file, error));
  try {
    const { size } = await handle.stat();
    if (size !== bytes.length) throw new FileDamage(file, `expected ${bytes.length} bytes, found ${size}`);
    for (let at = 0; at < size; ) {
      const { bytesRead } = await handle.read(bytes, at, size - at, at);
      if (bytesRead === 0) throw new FileDamage(file, "the file is truncated");
      at += bytesRead;
    }
    return bytes;
  } finally {
    await handle.close();
  }
}

async function checkLogs(directory: string, manifest: Manifest, names: readonly string[]): Promise<void> {
  const numbers = names
    .flatMap((name) => /^(\d{6,})\.log$/.exec(name)?.[1] ?? [])
    .map(Number)
    .filter((number) => number >= manifest.logNumber)
    .toSorted((a, b) => a - b);
  // LevelDB creates a log before its manifest names it, and deletes it only after the manifest names a later one.
  if (manifest.logNumber > 0 && numbers[0] !== manifest.logNumber) {
    throw new FileDamage(fileName(manifest.logNumber, "log"), "the log is missing");
  }
  let previous: Log | undefined;
  let expected: number | undefined;
  for (const number of numbers) {
    const file = fileName(number, "log");
    const content = readLogFile(file, await readStoreFile(directory, file));
    const isUnused = content.records.length === 0 && content.tornAt === undefined;
    // LevelDB starts a log only after the previous one is synced. A restart also starts one, which may be empty.
    if (previous?.content.tornAt !== undefined && !isUnused)
      throw new FileDamage(previous.file, "the file is truncated");
    expected = checkBatches({ file, content }, expected, manifest);
    if (!isUnused) previous = { file, content };
  }
  if (expected !== undefined && expected + failedOperationsIn(names) <= manifest.lastSequence) {
    throw new FileDamage(previous?.file ?? "", "the file is truncated");
  }
}

/** Checks that LevelDB's sequence numbers are consecutive across the logs, and returns the next one. */
function checkBatches({ file, content }: Log, start: number | undefined, manifest: Manifest): number | undefined {
  let expected = start;
  for (const record of content.records) {
    if (record.length < batchHeaderBytes) throw new FileDamage(file, "a write batch is too short");
    const sequence = Number(record.readBigUInt64LE(0));
    const follows = expected === undefined ? sequence <= manifest.lastSequence + 1 : sequence === expected;
    if (!follows) throw new FileDamage(file, `write batches are missing before LevelDB sequence number ${sequence}`);
    expected = sequence + record.readUInt32LE(8);
  }
  return expected;
}

function readStoreFile(directory: string, file: string): Promise<Buffer> {
  return readFile(join(directory, file)).catch((error: unknown) => throwReadError(file, error));
}

function throwReadError(file: string, error: unknown): never {
  throw (error as NodeJS.ErrnoException).code === "ENOENT" ? new FileDamage(file, "the file is missing") : error;
}

function fileName(number: number, extension: string): string {
  return `${String(number).padStart(6, "0")}.${extension}`;
}
