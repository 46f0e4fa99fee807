import { assert } from "@quorate/synod";
import type { ByteReader, ByteWriter } from "./bytes.ts";

/** What belongs to a transaction until that has ended: nobody else changes or shows the register meanwhile (R23). */
export interface Hold {
  readonly transaction: string;
  /** The key whose register decides about the transaction. */
  readonly home: string;
  /** How often the transaction was tried before: whoever meets the hold waits the longer. */
  readonly attempt: number;
}

/** What a transaction does to one of its keys once it is decided. */
export interface Finish {
  readonly key: string;
  /** Undefined where the key was only read. */
  readonly write: Write | undefined;
}

/** A new payload; undefined deletes the key. */
export interface Write {
  readonly payload: Uint8Array | undefined;
  readonly tag?: string | undefined;
}

/** A decided transaction, on its home, until all its other keys are finished. */
export interface Note {
  readonly transaction: string;
  readonly rest: readonly Finish[];
}

/** What transactions have left on a register beside its content. */
export interface Marks {
  readonly hold: Hold | undefined;
  readonly note: Note | undefined;
}

/** Undefined for none, which a register without marks has. */
export function marksOf(hold: Hold | undefined, note: Note | undefined): Marks | undefined {
  return hold === undefined && note === undefined ? undefined : { hold, note };
}

const finishes = ["keep", "delete", "write", "write with a tag"] as const;

export function writeMarks(writer: ByteWriter, { hold, note }: Marks): void {
  writer.number(hold === undefined ? 0 : 1);
  if (hold !== undefined) writer.text(hold.transaction).text(hold.home).number(hold.attempt);
  writer.number(note === undefined ? 0 : 1);
  if (note === undefined) return;
  writer.text(note.transaction).number(note.rest.length);
  for (const { key, write } of note.rest) {
    writer.text(key).number(finishes.indexOf(finishOf(write)));
    if (write?.payload !== undefined) writer.bytes(write.payload);
    if (write?.tag !== undefined) writer.text(write.tag);
  }
}

function finishOf(write: Write | undefined): (typeof finishes)[number] {
  if (write === undefined) return "keep";
  if (write.payload === undefined) return "delete";
  return write.tag === undefined ? "write" : "write with a tag";
}

/** Payloads are views on what is read. */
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
    const finish = finishes[reader.number()];
    assert(finish !== undefined, "a commit record must keep, delete or write each key");
    rest.push({ key, write: finish === "keep" ? undefined : readWrite(reader, finish) });
  }
  return { transaction, rest };
}

function readWrite(reader: ByteReader, finish: (typeof finishes)[number]): Write {
  if (finish === "delete") return { payload: undefined };
  const payload = reader.bytes();
  return finish === "write" ? { payload } : { payload, tag: reader.text() };
}
