import { ClassicLevel } from "classic-level";
import type { Register } from "@quorate/synod/store";
import { openLevelStore } from "../index.ts";
import { batchOf, registerAt, requireDefined } from "../level-store.test-support.ts";
import { RecordCodec, batchRecordKey, decodeFormat, encodeTextKey, formatKey, kinds } from "../records/record.ts";

const mebibyte = 1024 ** 2;

/** The key whose versions are misplaced, and its two versions. The newer one fills a table. */
export const victim = "m";
export const oldVersion: Register = registerAt(1, 10);
export const newVersion: Register = registerAt(2, mebibyte);

export interface Misplacement {
  readonly isDeleted: boolean;
  readonly isBuried: boolean;
}

/** Writes to a store without a digest, and beside LevelDB's snapshots. */
export class EarlierRelease {
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly #codec: RecordCodec;

  private constructor(level: ClassicLevel<Buffer, Buffer>, codec: RecordCodec) {
    this.level = level;
    this.#codec = codec;
  }

  /** Lets the current release write a batch, and adds one of its own. */
  static async open(directory: string): Promise<EarlierRelease> {
    const store = openLevelStore({ directory });
    await store.open();
    const sequence = (await store.write(batchOf([], 0))) + 1;
    await store.close();
    const options = { keyEncoding: "buffer", valueEncoding: "buffer", compression: false, maxFileSize: mebibyte };
    const level = new ClassicLevel<Buffer, Buffer>(directory, options);
    const codec = new RecordCodec(decodeFormat(requireDefined(await level.get(formatKey))).binding);
    await level.put(batchRecordKey(sequence), codec.encodeBatchRecord({ sequence, registers: 0, counter: 0 }));
    const release = new EarlierRelease(level, codec);
    await release.compact("");
    return release;
  }

  async write(name: string, register: Register | undefined): Promise<void> {
    const key = encodeTextKey(kinds.register, name);
    await (register ? this.level.put(key, this.#codec.encodeRegister(key, register)) : this.level.del(key));
  }

  async has(name: string, register: Register): Promise<boolean> {
    const key = encodeTextKey(kinds.register, name);
    return (await this.level.get(key))?.equals(this.#codec.encodeRegister(key, register)) === true;
  }

  /** Flushes the memtable, and compacts the tables that cover a key. */
  compact(name: string): Promise<void> {
    const key = encodeTextKey(kinds.register, name);
    return this.level.compactRange(key, key);
  }

  /**
   * Leaves the newest version of {@link victim} at the end of one table, and the oldest at the start of the next. To bury
   * it, moves the first of those tables to the level below.
   */
  async misplace({ isDeleted, isBuried }: Misplacement): Promise<void> {
    for (const names of [["a"], ["z"], ["a", victim, "z"]]) {
      for (const name of names) await this.write(name, oldVersion);
      await this.compact("");
    }
    const snapshot = this.level.snapshot();
    await this.write(victim, newVersion);
    if (isDeleted) await this.write(victim, undefined);
    await this.compact(victim);
    // While the snapshot is open, this keeps a deletion too.
    if (isBuried) await this.compact("a");
    await snapshot.close();
  }
}
