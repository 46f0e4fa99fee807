import { copyFile, mkdir, readFile, readdir, realpath, rename, rm, stat, symlink } from "node:fs/promises";
import { join } from "node:path";
import type { Register, StoreHead, StorePage } from "@quorate/synod/store";
import { type DirectoryLock, lockDirectory } from "./directory-lock.ts";
import { isHeldByProcess, lockedError, toFileCheckError } from "./directory.ts";
import { Engine } from "./engine.ts";
import { StoreError } from "./error.ts";
import { toStoreError } from "./failure.ts";
import { checkDatabaseFiles } from "./files/check.ts";
import type { HealedRecord } from "./files/heal.ts";
import { Database } from "./leveldb/database.ts";
import { forEachEntry } from "./leveldb/scan.ts";
import { type OpenedStore, decodeRegisterOrThrow } from "./records/head.ts";
import { allRegisters, assertPageLimits, rangeAbove, readPage } from "./records/page.ts";
import { decodeTextKey, encodeTextKey, kinds } from "./records/record.ts";
import { tryDecode, salvageHead } from "./records/salvage.ts";
import { directoryMode } from "./permissions.ts";
import { dataFilePattern, keptLogSuffix, manifestNumberOf } from "./files/names.ts";

const mebibyte = 1024 * 1024;
const sizes = { writeBufferBytes: 4 * mebibyte, tableBytesMax: 16 * mebibyte };
const zeroBallot: Register["accepted"] = { epoch: 0, counter: 0, proposer: "" as Register["accepted"]["proposer"] };
/** The placeholder listed for an unreadable register. */
const unreadableRegister: Register = { promised: zeroBallot, accepted: zeroBallot, value: undefined };

/** A read-only view of the store of a stopped node. */
export interface StoreCopy {
  /** The store's sequence number, counts and metadata records. */
  readonly head: StoreHead;
  /**
   * The corruption found in the store, if any. Readable registers are still listed, and unreadable ones have no value.
   */
  readonly damage: StoreError | undefined;
  /** The records that were healed in the copy. Default: none. */
  readonly healed?: readonly HealedRecord[];
  /** Lists registers, like `AcceptorStore.list`. */
  list(after: string | undefined, entriesMax: number, bytesMax: number): Promise<StorePage>;
  /** Reads records of the index, like `AcceptorStore.getIndex`. An unreadable one is undefined. */
  getIndex(keys: readonly string[]): Promise<readonly (string | undefined)[]>;
  /** Removes the scratch directory and unlocks the store's directory. */
  close(): Promise<void>;
}

interface Source {
  readonly directory: string;
  /** The real path of the directory. */
  readonly path: string;
  readonly scratch: string;
}

/** A database that was opened in the scratch folder. */
interface ScratchDatabase extends OpenedStore {
  readonly database: Database;
  readonly damage?: StoreError;
  readonly healed: readonly HealedRecord[];
  readonly close: () => Promise<void>;
}

/**
 * Opens a store for reading without modifying its directory. LevelDB writes whenever it opens a database, so this opens
 * `scratch` instead, with copies of the logs and links to the tables. `scratch` must not exist yet.
 *
 * The store stays locked until the copy is closed. Rejects with a {@link StoreError}, whose code is LOCKED if the store
 * is in use.
 */
export async function openStoreCopy(directory: string, scratch: string): Promise<StoreCopy> {
  const lock = await lockExistingDirectory(directory).catch((error: unknown) => {
    throw toStoreError(directory, error);
  });
  const removeScratch = (): Promise<void> => rm(scratch, { recursive: true, force: true });
  try {
    if (await isHeldByProcess(lock.path)) throw lockedError(directory, undefined);
    if (!(await readdir(lock.path)).some((name) => name === "CURRENT" || dataFilePattern.test(name))) {
      throw new StoreError(directory, { code: "FOREIGN", what: "The directory does not contain a store" });
    }
    const source = { directory, path: lock.path, scratch };
    const opened = await openIntact(source).catch(async (error: unknown) => {
      if (!(error instanceof StoreError) || !["CORRUPT", "INCOMPLETE"].includes(error.code)) throw error;
      await removeScratch();
      return await openDamaged(source, error);
    });
    return toStoreCopy(directory, opened, async () => {
      await opened.close();
      await removeScratch();
      lock.release();
    });
  } catch (error) {
    await removeScratch().catch(() => undefined);
    lock.release();
    throw toStoreError(directory, error);
  }
}

async function lockExistingDirectory(directory: string): Promise<DirectoryLock> {
  const found = await stat(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT" && error.code !== "ENOTDIR") throw error;
    return undefined;
  });
  if (found?.isDirectory() !== true) {
    const what = found === undefined ? "The directory does not exist" : "The path is a file, not a directory";
    throw new StoreError(directory, { code: "FOREIGN", what });
  }
  return await lockDirectory(directory, await realpath(directory));
}

async function openIntact({ directory, path, scratch }: Source): Promise<ScratchDatabase> {
  const files = await checkDatabaseFiles(path).catch((error: unknown) => {
    throw toFileCheckError(directory, error);
  });
  await populateScratch(
    path,
    scratch,
    files.manifest.tables.map(({ name }) => name),
  );
  let healed: readonly HealedRecord[] = [];
  const engine = await Engine.open({ directory, path: scratch, files, sizes, onHealed: (all) => (healed = all) });
  const { database, codec, head } = engine;
  try {
    // Intact files can contain records that were corrupted before they were written.
    await forEachEntry(database, allRegisters, Number.POSITIVE_INFINITY, ([key, record]) =>
      decodeRegisterOrThrow(directory, codec, decodeTextKey(key), record),
    );
  } catch (error) {
    await engine.close();
    throw error;
  }
  return { database, codec, head, healed, close: () => engine.close() };
}

/** Lets LevelDB recover what it can read. Each record's checksum then decides whether it is valid. */
async function openDamaged({ directory, path, scratch }: Source, damage: StoreError): Promise<ScratchDatabase> {
  const tables = (await readdir(path)).filter((name) => /\.(ldb|sst)$/.test(name));
  await populateScratch(path, scratch, tables);
  await restoreLogNames(scratch);
  await Database.repair(scratch);
  const database = await Database.open(scratch, sizes, false);
  try {
    return { database, ...(await salvageHead(database, directory)), damage, healed: [], close: () => database.close() };
  } catch (error) {
    await database.close();
    throw error;
  }
}

/** LevelDB's repair would ignore the logs that the last open kept (R53). */
async function restoreLogNames(scratch: string): Promise<void> {
  const current = await readFile(join(scratch, "CURRENT"), "latin1").catch(() => "");
  const suffix = keptLogSuffix(manifestNumberOf(current));
  for (const name of await readdir(scratch)) {
    if (name.endsWith(suffix)) await rename(join(scratch, name), join(scratch, name.slice(0, -suffix.length)));
  }
}

function toStoreCopy(
  directory: string,
  { head, database, codec, damage, healed }: ScratchDatabase,
  close: () => Promise<void>,
): StoreCopy {
  const decode = (key: string, record: Buffer): Register => {
    if (damage === undefined) return decodeRegisterOrThrow(directory, codec, key, record);
    return tryDecode(() => codec.decodeRegister(key, record)) ?? unreadableRegister;
  };
  return {
    head,
    damage,
    healed,
    list: async (after, entriesMax, bytesMax) => {
      return await readPage(database, rangeAbove(after, undefined), assertPageLimits(entriesMax, bytesMax), decode);
    },
    getIndex: async (keys) => {
      const encoded = keys.map((key) => encodeTextKey(kinds.index, key));
      const records = await database.get(encoded);
      return records.map(
        (record, at) => record && tryDecode(() => codec.decodeIndexRecord(encoded[at] as Buffer, record)),
      );
    },
    close,
  };
}

/** Links the tables, which are immutable, and copies the logs, which are small. */
async function populateScratch(path: string, scratch: string, tables: readonly string[]): Promise<void> {
  await mkdir(scratch, { mode: directoryMode });
  for (const name of await readdir(path)) {
    if (/^(CURRENT|MANIFEST-\d{6,}|\d{6,}\.log(\.\d+\.kept)?|UNWRITTEN-\d+)$/.test(name))
      await copyFile(join(path, name), join(scratch, name));
  }
  for (const name of tables) {
    const [from, to] = [join(path, name), join(scratch, name)];
    // On Windows, creating links requires administrator rights.
    await symlink(from, to).catch(() => copyFile(from, to));
  }
}
