import { ClassicLevel } from "classic-level";
import { ReadWriteLock } from "./read-write-lock.ts";

/** A key and its new record, or undefined to delete the key. */
export type Change = readonly [key: Buffer, record: Buffer | undefined];

export interface KeyRange {
  readonly gt?: Buffer;
  readonly gte?: Buffer;
  readonly lt?: Buffer;
}

export interface IteratorOptions extends KeyRange {
  readonly reverse?: boolean;
  /** If false, the records are empty. */
  readonly values?: boolean;
}

/**
 * A view of the database as of its creation. It keeps its memtables in memory and its tables on disk until it is
 * closed.
 */
export interface DatabaseIterator<Key> {
  /** Resolves with at most `count` further entries, and with none only at the end of the range. */
  nextv(count: number): Promise<readonly (readonly [key: Key, record: Buffer])[]>;
  /** Moves to the first key that is not below `key`. Unlike the other methods, this reads on the calling thread. */
  seek(key: Buffer): void;
  close(): Promise<void>;
}

/** How an iterator returns its keys. Range bounds are always bytes. */
export interface KeyDecoder<Key> {
  readonly name: string;
  readonly format: "utf8" | "buffer";
  readonly encode: (key: Buffer) => Buffer;
  readonly decode: (key: never) => Key;
}

export const keysAsBytes: KeyDecoder<Buffer> = {
  name: "quorate-bytes",
  format: "buffer",
  encode: (key) => key,
  decode: (key: Buffer) => key,
};

export interface DatabaseSizes {
  readonly writeBufferBytes: number;
  readonly tableBytesMax: number;
}

/** Bounds outside the range of all store keys. */
export const belowAllKeys: Buffer = Buffer.of(0);
export const aboveAllKeys: Buffer = Buffer.of(0xff);
/** Unlike those two, this key is never written, so no table covers it. */
const beyondAllKeys = Buffer.of(0xff, 0xff);

/**
 * The number of tables that LevelDB keeps open and memory-mapped. Their cached pages count toward the process's memory.
 */
const openFilesMax = 256;

/** The number of bytes that an iterator returns per call. */
const readAheadBytes = 256 * 1024;

const levels = [0, 1, 2, 3, 4, 5, 6];

/**
 * The only access to LevelDB. It **never writes while LevelDB lists a snapshot** (R51), because a compaction in version
 * 1.20 would then keep several versions of a key, and a later one could move the newest below an older one. The binding
 * lists a snapshot for every get and iterator. So gets run between writes, and iterators are created between writes and
 * release their snapshot at once. See docs/internals/rules/storage.md.
 */
export class Database {
  readonly #level: ClassicLevel<Buffer, Buffer>;
  readonly #lock = new ReadWriteLock();

  private constructor(level: ClassicLevel<Buffer, Buffer>) {
    this.#level = level;
  }

  /**
   * Creates the database only if `isNew`. LevelDB takes any error in looking for the file CURRENT to mean that there is
   * no database, and creating one would delete all tables.
   */
  static async open(
    path: string,
    { writeBufferBytes, tableBytesMax }: DatabaseSizes,
    isNew: boolean,
  ): Promise<Database> {
    const level = new ClassicLevel<Buffer, Buffer>(path, {
      createIfMissing: isNew,
      keyEncoding: "buffer",
      valueEncoding: "buffer",
      // Records of this size compress poorly, and the file checks then need no decompressor.
      compression: false,
      writeBufferSize: writeBufferBytes,
      maxFileSize: tableBytesMax,
      maxOpenFiles: openFilesMax,
    });
    await level.open();
    return new Database(level);
  }

  /**
   * Whether another process holds the lock. The probe changes nothing: LevelDB takes the lock first, and then refuses to
   * open an existing database.
   */
  static async isLocked(path: string): Promise<boolean> {
    const probe = new ClassicLevel(path, { createIfMissing: false, errorIfExists: true });
    try {
      await probe.open();
    } catch (error) {
      return isLockedError(error);
    }
    await probe.close();
    return false;
  }

  /** Rebuilds a closed database from whatever is readable, and silently discards the rest. */
  static repair(path: string): Promise<void> {
    return ClassicLevel.repair(path);
  }

  get(keys: readonly Buffer[]): Promise<readonly (Buffer | undefined)[]> {
    return this.#lock.read(() => this.#level.getMany(keys as Buffer[]));
  }

  /** Writes the changes atomically, and syncs them. */
  write(changes: readonly Change[]): Promise<void> {
    // A chained batch is ten times cheaper to pass to LevelDB than an array of operations.
    const batch = this.#level.batch();
    for (const [key, record] of changes) {
      if (record === undefined) batch.del(key);
      else batch.put(key, record);
    }
    return this.#lock.write(() => batch.write({ sync: true }));
  }

  async openIterator<Key>(options: IteratorOptions, keys: KeyDecoder<Key>): Promise<DatabaseIterator<Key>> {
    return (await this.openIterators(1, options, keys))[0] as DatabaseIterator<Key>;
  }

  /** Opens iterators that all have the same view. */
  openIterators<Key>(
    count: number,
    options: IteratorOptions,
    keys: KeyDecoder<Key>,
  ): Promise<readonly DatabaseIterator<Key>[]> {
    return this.#lock.read(async () => {
      // LevelDB's iterator copies the snapshot's sequence number and references the memtables and tables, so it does
      // not need the snapshot again. abstract-level does not know that, and would reject reads once it is closed.
      const snapshot = Object.assign(this.#level.snapshot(), { ref() {}, unref() {} });
      const all = { ...options, snapshot, keyEncoding: keys, highWaterMarkBytes: readAheadBytes };
      try {
        return Array.from({ length: count }, () => this.#level.iterator(all as never) as DatabaseIterator<Key>);
      } finally {
        await snapshot.close();
      }
    });
  }

  /** Flushes the memtable, and compacts the tables that overlap a range. Only the next write reports an error. */
  compactRange(start: Buffer, end: Buffer): Promise<void> {
    return this.#level.compactRange(start, end);
  }

  /** Writes the memtable to a table. It also waits for any compaction that is running. */
  flush(): Promise<void> {
    return this.compactRange(beyondAllKeys, beyondAllKeys);
  }

  /** Returns the approximate size of the tables' entries below a key. */
  bytesBelow(key: Buffer): Promise<number> {
    return this.#level.approximateSize(belowAllKeys, key);
  }

  /** The number of live tables. */
  get tablesInUse(): number {
    return levels.reduce(
      (sum, level) => sum + Number(this.#level.getProperty(`leveldb.num-files-at-level${level}`)),
      0,
    );
  }

  /** Finishes the gets and writes that were requested, and closes the database and its iterators. */
  close(): Promise<void> {
    return this.#lock.write(() => this.#level.close());
  }
}

/** Whether LevelDB failed to open because the directory is locked. */
export function isLockedError(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && "code" in cause && cause.code === "LEVEL_LOCKED";
}
