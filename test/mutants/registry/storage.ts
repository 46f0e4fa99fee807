import { type Mutant, byTest } from "../mutant.ts";

const source = "packages/store-level/src";

type Row = readonly [name: string, breaks: string, file: string, from: string, to: string, killer: Mutant["killer"]];

function mutantsOf(rule: string, rows: readonly Row[]): readonly Mutant[] {
  return rows.map(([name, breaks, file, from, to, killer]) => {
    return { name, rule, breaks, rewrites: [{ file: `${source}/${file}`, from, to }], killer };
  });
}

const inFile = (file: string) => (test: string) => byTest(`${source}/${file}.io.test.ts`, test);
const overlap = inFile("leveldb/database")("never writes while LevelDB lists a snapshot");
const memory = inFile("snapshot-memory")("keep the data of only three snapshots");
const heal = inFile("files/heal");
const digest = inFile("records/digest");
const runningDigest = (test: string) => byTest(`${source}/records/digest.test.ts`, test);
const scrub = inFile("files/scrubber");
const manifest = inFile("files/manifest");
const kept = inFile("files/kept-logs");

const snapshots = mutantsOf("R51", [
  [
    "get-beside-write",
    "a get holds a snapshot of LevelDB during a write",
    "leveldb/database.ts",
    "this.#lock.read(() => this.#level.getMany(keys as Buffer[]))",
    "this.#level.getMany(keys as Buffer[])",
    overlap,
  ],
  [
    "write-beside-get",
    "a write starts while a get holds a snapshot of LevelDB",
    "leveldb/read-write-lock.ts",
    "this.#isWriting || (isWrite && this.#reads > 0)",
    "this.#isWriting",
    overlap,
  ],
  [
    "iterator-beside-write",
    "an iterator is created during a write",
    "leveldb/database.ts",
    "return this.#lock.read(async () => {",
    "return Promise.resolve().then(async () => {",
    overlap,
  ],
  [
    "iterator-keeps-snapshot",
    "an iterator holds a snapshot of LevelDB until it is closed",
    "leveldb/database.ts",
    "{ ...options, snapshot, keyEncoding",
    "{ ...options, keyEncoding",
    overlap,
  ],
  [
    "snapshot-keeps-full-memtable",
    "every snapshot keeps the memtables that exist when it is taken",
    "snapshot.ts",
    "    await emptyMemtables(engine);\n  }",
    "  }",
    memory,
  ],
  [
    "snapshot-memtable-grows",
    "the memtable that a snapshot keeps is filled afterwards",
    "snapshot.ts",
    "  if (!keepsMemtables) await emptyMemtables(engine);\n  return view;",
    "  return view;",
    memory,
  ],
  [
    "snapshot-flushes-overlap",
    "the flushes of several snapshots block all threads of the pool",
    "snapshot.ts",
    "await Promise.all(snapshotFlushes.splice(0));",
    "",
    inFile("snapshot-memory")("block at most two threads"),
  ],
  [
    "buried-version-unhealed",
    "a key whose newest version lies below an older one is not healed",
    "files/audit.ts",
    "cursor.rank <= this.#rank &&",
    "cursor.rank === this.#rank &&",
    heal("is healed and reported once"),
  ],
  [
    "split-versions-unhealed",
    "a key whose versions span two tables of a level is not healed",
    "files/audit.ts",
    "cursor.rank <= this.#rank &&",
    "cursor.rank < this.#rank &&",
    heal("is healed and reported once"),
  ],
  [
    "healing-reverts-log",
    "healing overwrites a newer version that is still in the log",
    "files/heal.ts",
    'misplaced.delete(key.toString("latin1"));',
    "void key;",
    heal("keeps a later write of the key"),
  ],
  [
    "healing-after-torn-batch",
    "healing appends to a log without removing the rest of a torn batch",
    "files/append.ts",
    "  await file.truncate(end);\n  await file.sync();\n  let at = end;",
    "  let at = (await file.stat()).size;",
    heal("continues a log that ends in a torn batch"),
  ],
  [
    "rescue-unhealed",
    "a rescue opens its copy without healing it",
    "copy.ts",
    "path: scratch, files,",
    "path: scratch, files: { ...files, misplaced: new Map() },",
    heal("is healed in a copy for a rescue"),
  ],
]);

const digests = mutantsOf("R52", [
  [
    "digest-ignored-at-open",
    "a store opens although a compaction has dropped a register",
    "files/check.ts",
    "if (audit.mismatch !== undefined && !isReplayed) throw audit.mismatch;",
    "",
    digest("turns a register into a deletion"),
  ],
  [
    "digest-ignored-while-open",
    "the background check does not compare the digest",
    "files/scrubber.ts",
    "if (mismatch !== undefined) throw mismatch;",
    "",
    scrub("detects a register that is missing from tables with valid checksums"),
  ],
  [
    "digest-omits-keys",
    "a register that has moved to another key leaves the digest unchanged",
    "records/digest.ts",
    "at < keyLength; at++",
    "at < 0; at++",
    digest("renames a record that has no previous version"),
  ],
  [
    "digest-omits-records",
    "a register that has reverted leaves the digest unchanged",
    "records/digest.ts",
    "Math.max(start, end - 4); at < end",
    "end; at < end",
    digest("makes a register older than its previous version"),
  ],
  [
    "digest-omits-metadata",
    "a lost metadata record leaves the digest unchanged",
    "records/digest.ts",
    " || key[0] === kinds.meta",
    "",
    digest("turns a metadata record into a deletion"),
  ],
  [
    "digest-assumes-new-keys",
    "a write of a key whose hash is forgotten does not subtract the old record",
    "records/digest.ts",
    "if (previous === undefined) unknown.add(at);",
    "",
    digest("follows writes of keys that were read"),
  ],
  [
    "digest-subtracts-twice",
    "a batch that changes a forgotten key twice subtracts the stored record twice",
    "records/digest.ts",
    "if (earlier.has(name))",
    "if (false)",
    runningDigest("counts only the last change in a batch"),
  ],
  [
    "digest-trusts-overtaken-get",
    "a get during a batch restores the hash of the record that the batch replaces",
    "records/digest.ts",
    "!this.#isBeingWritten(key)",
    "true",
    runningDigest("ignores a get that returns the record"),
  ],
  [
    "digest-ignores-overlapping-get",
    "a later write hides the damage that a get met during a batch of other keys",
    "records/digest.ts",
    "!this.#isBeingWritten(key)",
    "this.#writing === undefined",
    runningDigest("carries a false result of a get into the digest"),
  ],
  [
    "digest-assumes-new-metadata",
    "a write of a metadata record does not subtract the one that the store was opened with",
    "level-store.ts",
    "sum, encodeMeta(codec, [...head.meta]))",
    "sum)",
    digest("from an earlier session"),
  ],
  [
    "digest-survives-erase",
    "an erased store continues its digest",
    "level-store.ts",
    "      opened.digest = new RunningDigest(0);\n",
    "",
    digest("starts over when the store is erased"),
  ],
  [
    "outdated-digest-compared",
    "a store whose last batch has no digest is reported as corrupt",
    "files/audit.ts",
    " && this.#digest.sequence >= this.#lastBatch",
    "",
    digest("is computed again after a batch without a digest"),
  ],
  [
    "future-entry-counted",
    "an entry that reads skip, because of its damaged sequence number, counts toward the digest",
    "files/audit.ts",
    "cursor.sequence > this.#sequenceMax",
    "false",
    digest("into the future"),
  ],
  [
    "scrubber-loses-tables",
    "a compaction ends every background check",
    "files/live-audit.ts",
    "hasSpace() && (await keepTables(path, tables))",
    "false",
    scrub("finishes a pass although a compaction"),
  ],
]);

const logs = mutantsOf("R53", [
  [
    "overlooked-store-replaced",
    "LevelDB replaces a store whose file CURRENT it fails to find",
    "leveldb/database.ts",
    "createIfMissing: isNew,",
    "createIfMissing: true,",
    inFile("engine")("in which LevelDB overlooks the file"),
  ],
  [
    "skipped-log-unnoticed",
    "a store opens without the log that LevelDB could not read",
    "engine.ts",
    "if (files && !(await hasRecoveredLogs(path, database, files))) throw unreadLogError(directory);",
    "",
    kept("the open fails and a later one finds every write"),
  ],
  [
    "skipped-first-log-unnoticed",
    "only the last of two logs is compared with the open database",
    "files/kept-logs.ts",
    "const log of logs.toReversed()",
    "const log of logs.slice(-1)",
    kept("the first of two"),
  ],
  [
    "skipped-log-deleted",
    "LevelDB deletes the only copy of a log that it could not read",
    "engine.ts",
    "  await keepLogs(path, checked);\n",
    "",
    kept("the open fails and a later one finds every write"),
  ],
  [
    "obsolete-log-replayed",
    "a kept log is replayed over later writes",
    "files/names.ts",
    "`.${manifestNumber}${keptSuffix}`",
    '".0.kept"',
    kept("is not replayed over the writes of a program that ignores it"),
  ],
  [
    "older-log-replayed-alone",
    "the older of two kept logs is replayed without the newer",
    "files/check.ts",
    "nextSequence !== undefined && reachesManifest(nextSequence)",
    "nextSequence !== undefined",
    kept("is harmless after a crash that followed a complete recovery"),
  ],
  [
    "skipped-healing-unnoticed",
    "a store opens without the batches that heal it",
    "files/kept-logs.ts",
    "if (lastSequence < nextSequence - 1) return false;",
    "",
    kept("includes the batches that heal the store"),
  ],
]);

const tornFiles = mutantsOf("R60", [
  [
    "repeated-flush-replayed",
    "a memtable that was flushed twice after a failed write to the manifest is in two live tables",
    "files/manifest.ts",
    "if (repeatsFlush(edit, draft)) {",
    "if (false) {",
    manifest("is complete"),
  ],
  [
    "failed-manifest-write-is-damage",
    "a store does not open if an entry of its manifest follows a torn one",
    "files/manifest.ts",
    "damage !== undefined && !isComplete",
    "logDamage !== undefined",
    manifest("is torn"),
  ],
  [
    "value-taken-for-batch",
    "a torn batch is reported as damage if its value contains a log",
    "files/torn-batch.ts",
    "return begins(payload, distance);",
    "return true;",
    inFile("files/check")("if its start is missing"),
  ],
  [
    "plausible-value-taken-for-batch",
    "a torn batch is reported as damage if its value contains a log with the next sequence numbers",
    "files/torn-batch.ts",
    "enclosing !== undefined && ",
    "false && ",
    inFile("files/check")("if it is cut short"),
  ],
  [
    "damaged-length-hides-batches",
    "a damaged length makes the following batches look like part of a torn one",
    "files/torn-batch.ts",
    " && lacksOperations(enclosing)",
    "",
    inFile("files/check")("is not confused with a flipped bit"),
  ],
]);

const compactions = mutantsOf("R18", [
  [
    "write-beside-tight-compaction",
    "a write can fail for lack of space during a requested compaction, which crashes LevelDB",
    "level-store.ts",
    "if (!reserve.isTight) return await compact();",
    "return await compact();",
    inFile("disk-space/tight-disk")("holds writes back while it reclaims space"),
  ],
]);

/** Mutants of the rules that protect a store from LevelDB's faults. */
export const storage: readonly Mutant[] = [...snapshots, ...digests, ...logs, ...tornFiles, ...compactions];
