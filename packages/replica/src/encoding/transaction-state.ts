import { type Ballot, assert } from "@quorate/synod";
import type { ByteReader, ByteWriter } from "./bytes.ts";

/** A transaction's lock on a register. Until it is released, no other operation reads or writes the register (R23). */
export interface Lock {
  /** The transaction's id. */
  readonly transaction: string;
  /** The transaction's primary key, whose register decides whether it commits. */
  readonly primaryKey: string;
  /** How often the transaction has been aborted. Conflicting operations wait longer for a higher number. */
  readonly attempt: number;
}

/** The update that a committed transaction applies to one of its secondary keys. */
export interface SecondaryUpdate {
  /** The key to update and unlock. */
  readonly key: string;
  /** The write, or undefined if the key was only read. */
  readonly write: Write | undefined;
}

/** A transaction's write to one key. */
export interface Write {
  /** The new value, or undefined to delete the key. */
  readonly payload: Uint8Array | undefined;
  /** The metadata to store with the payload. */
  readonly tag?: string | undefined;
  /**
   * The revision and version to store, if this is the last write to the key in a group commit. Without them, the round
   * that applies the write assigns them. Requires the `groupCommit` feature.
   */
  readonly assigned?: (Position & { readonly version: number }) | undefined;
}

/** The position of an operation in a register's history. The position of a write is its revision. */
export interface Position {
  /** The ballot of the operation's round. */
  readonly ballot: Ballot;
  /** The operation's index in that round. */
  readonly index: number;
}

/** A transaction's commit record. It stays on the primary key until all other keys are updated. */
export interface CommitRecord {
  /** The transaction's id. */
  readonly transaction: string;
  /** The updates of the other keys. */
  readonly secondaryUpdates: readonly SecondaryUpdate[];
}

/** The transaction state stored in a register. */
export interface TransactionState {
  /** The lock, if any. */
  readonly lock: Lock | undefined;
  /** The commit record, if any. */
  readonly commitRecord: CommitRecord | undefined;
}

/** Builds the transaction state, or returns undefined if there is neither a lock nor a commit record. */
export function transactionStateOf(
  lock: Lock | undefined,
  commitRecord: CommitRecord | undefined,
): TransactionState | undefined {
  return lock === undefined && commitRecord === undefined ? undefined : { lock, commitRecord };
}

const updateKinds = ["keep", "delete", "write", "write with a tag"] as const;

/** Added to the code of an update that is followed by an assigned revision and version. */
const assignedFlag = updateKinds.length;

export function writeTransactionState(writer: ByteWriter, { lock, commitRecord }: TransactionState): void {
  writer.number(lock === undefined ? 0 : 1);
  if (lock !== undefined) writer.text(lock.transaction).text(lock.primaryKey).number(lock.attempt);
  writer.number(commitRecord === undefined ? 0 : 1);
  if (commitRecord === undefined) return;
  writer.text(commitRecord.transaction).number(commitRecord.secondaryUpdates.length);
  for (const { key, write } of commitRecord.secondaryUpdates) {
    const assigned = write?.assigned;
    writer.text(key).number(updateKinds.indexOf(updateKindOf(write)) + (assigned === undefined ? 0 : assignedFlag));
    if (write?.payload !== undefined) writer.bytes(write.payload);
    if (write?.tag !== undefined) writer.text(write.tag);
    if (assigned !== undefined) writer.ballot(assigned.ballot).number(assigned.index).number(assigned.version);
  }
}

function updateKindOf(write: Write | undefined): (typeof updateKinds)[number] {
  if (write === undefined) return "keep";
  if (write.payload === undefined) return "delete";
  return write.tag === undefined ? "write" : "write with a tag";
}

/** Decodes the transaction state. Payloads are views of the reader's buffer. */
export function readTransactionState(reader: ByteReader): TransactionState {
  const lock =
    reader.number() === 0
      ? undefined
      : { transaction: reader.text(), primaryKey: reader.text(), attempt: reader.number() };
  const commitRecord = reader.number() === 0 ? undefined : readCommitRecord(reader);
  const state = transactionStateOf(lock, commitRecord);
  assert(state !== undefined, "a register in this format must have a transaction lock or a commit record");
  return state;
}

function readCommitRecord(reader: ByteReader): CommitRecord {
  const transaction = reader.text();
  const secondaryUpdates: SecondaryUpdate[] = [];
  for (let left = reader.number(); left > 0; left--) {
    const key = reader.text();
    const code = reader.number();
    const isAssigned = code > assignedFlag;
    const updateKind = updateKinds[isAssigned ? code - assignedFlag : code];
    assert(updateKind !== undefined, "a commit record must keep, delete or write each key");
    const write = updateKind === "keep" ? undefined : decodeWrite(reader, updateKind);
    const assigned = isAssigned && { ballot: reader.ballot(), index: reader.number(), version: reader.number() };
    secondaryUpdates.push({ key, write: write && assigned ? { ...write, assigned } : write });
  }
  return { transaction, secondaryUpdates };
}

function decodeWrite(reader: ByteReader, updateKind: (typeof updateKinds)[number]): Write {
  if (updateKind === "delete") return { payload: undefined };
  const payload = reader.bytes();
  return updateKind === "write" ? { payload } : { payload, tag: reader.text() };
}
