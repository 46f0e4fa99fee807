import { type Ballot, assert } from "@quorate/synod";
import type { ByteReader, ByteWriter } from "./bytes.ts";

/** A transaction's lock on a register. Until it is released, no other operation reads or writes the register (R23). */
export interface Hold {
  /** The transaction's id. */
  readonly transaction: string;
  /** The transaction's primary key, whose register decides whether it commits. */
  readonly home: string;
  /** How often the transaction has been aborted. Conflicting operations wait longer for a higher number. */
  readonly attempt: number;
}

/** The update that a committed transaction applies to one of its secondary keys. */
export interface Finish {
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
   * The revision and version to store, if the write is the last of a group's writes to the key. Without them, the round
   * that applies the write assigns them. Requires `assignedLevel`.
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

/** The first format level at which a commit record may assign revisions and versions (R26). */
export const assignedLevel = 4;

/** A transaction's commit record. It stays on the primary key until all other keys are updated. */
export interface Note {
  /** The transaction's id. */
  readonly transaction: string;
  /** The updates of the other keys. */
  readonly rest: readonly Finish[];
}

/** The transaction state stored in a register. */
export interface Marks {
  /** The lock, if any. */
  readonly hold: Hold | undefined;
  /** The commit record, if any. */
  readonly note: Note | undefined;
}

/** Builds the transaction state, or returns undefined if there is neither a lock nor a commit record. */
export function marksOf(hold: Hold | undefined, note: Note | undefined): Marks | undefined {
  return hold === undefined && note === undefined ? undefined : { hold, note };
}

const finishes = ["keep", "delete", "write", "write with a tag"] as const;

/** Added to the code of an update that is followed by an assigned revision and version. */
const assignedFlag = finishes.length;

export function writeMarks(writer: ByteWriter, { hold, note }: Marks): void {
  writer.number(hold === undefined ? 0 : 1);
  if (hold !== undefined) writer.text(hold.transaction).text(hold.home).number(hold.attempt);
  writer.number(note === undefined ? 0 : 1);
  if (note === undefined) return;
  writer.text(note.transaction).number(note.rest.length);
  for (const { key, write } of note.rest) {
    const assigned = write?.assigned;
    writer.text(key).number(finishes.indexOf(finishOf(write)) + (assigned === undefined ? 0 : assignedFlag));
    if (write?.payload !== undefined) writer.bytes(write.payload);
    if (write?.tag !== undefined) writer.text(write.tag);
    if (assigned !== undefined) writer.ballot(assigned.ballot).number(assigned.index).number(assigned.version);
  }
}

function finishOf(write: Write | undefined): (typeof finishes)[number] {
  if (write === undefined) return "keep";
  if (write.payload === undefined) return "delete";
  return write.tag === undefined ? "write" : "write with a tag";
}

/** Decodes the transaction state. Payloads are views of the reader's buffer. */
export function readMarks(reader: ByteReader): Marks {
  const hold =
    reader.number() === 0 ? undefined : { transaction: reader.text(), home: reader.text(), attempt: reader.number() };
  const note = reader.number() === 0 ? undefined : readNote(reader);
  const marks = marksOf(hold, note);
  assert(marks !== undefined, "a register in this format must have a transaction lock or a commit record");
  return marks;
}

function readNote(reader: ByteReader): Note {
  const transaction = reader.text();
  const rest: Finish[] = [];
  for (let left = reader.number(); left > 0; left--) {
    const key = reader.text();
    const code = reader.number();
    const isAssigned = code > assignedFlag;
    const finish = finishes[isAssigned ? code - assignedFlag : code];
    assert(finish !== undefined, "a commit record must keep, delete or write each key");
    const write = finish === "keep" ? undefined : readWrite(reader, finish);
    const assigned = isAssigned && { ballot: reader.ballot(), index: reader.number(), version: reader.number() };
    rest.push({ key, write: write && assigned ? { ...write, assigned } : write });
  }
  return { transaction, rest };
}

function readWrite(reader: ByteReader, finish: (typeof finishes)[number]): Write {
  if (finish === "delete") return { payload: undefined };
  const payload = reader.bytes();
  return finish === "write" ? { payload } : { payload, tag: reader.text() };
}
