import {
  type Ballot,
  type ProposerId,
  assert,
  compareBallots,
  formatBallot,
  isZeroBallot,
  maxBallot,
  zeroBallot,
} from "@quorate/synod";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Current } from "../api/change.ts";
import { type Marks, readMarks, writeMarks } from "./marks.ts";

/** The last operation of one origin that this register applied (R17). */
export interface Entry {
  readonly origin: ProposerId;
  /** The highest number applied; lower ones of the origin were applied before it or given up. */
  readonly number: number;
  /** The ballot of the round that applied it. */
  readonly ballot: Ballot;
}

/** What a register shows of itself: the payload with its revision and version, or a tombstone. */
export interface Content {
  /** The ballot of the round that changed the payload last, and the operation's index in its chain. */
  readonly ballot: Ballot;
  readonly index: number;
  /** Changes since creation; 0 for a tombstone. */
  readonly version: number;
  /** Undefined for a tombstone. */
  readonly payload: Uint8Array | undefined;
  /** Written with the payload, and gone with it; not there where none was. */
  readonly tag?: string | undefined;
  /** Left by transactions (R23); not there where none has left any. */
  readonly marks?: Marks;
}

/** What a register holds: its content, and R17's memory of who applied what. Immutable. */
export interface Envelope extends Content {
  readonly entries: readonly Entry[];
  /** Entries up to this ballot may be missing: evicted, or collected with an earlier life of the key. */
  readonly forgotten: Ballot;
}

/** An operation that may have been applied by an earlier attempt (R17). */
export interface Suspect {
  readonly origin: ProposerId;
  readonly number: number;
  /** Below every round that ever carried the operation. */
  readonly birth: Ballot;
}

/** Whether a value contains a suspect: applied by the round of `ballot`, surely not applied, or impossible to tell. */
export type Presence =
  | { readonly kind: "in"; readonly ballot: Ballot }
  | { readonly kind: "not-in" }
  | { readonly kind: "unknown" };

/** How many origins a register remembers. More cost bytes in every register, fewer cost resolved outcomes. */
export const originsMax = 16;

/** The format of everything that a replica keeps in its store. */
export const formatVersion = 2;

/** Of an envelope with marks or a tag, which needs the level of transactions: release 0.1.0 refuses it. */
const markedVersion = 3;
const taggedVersion = 4;
const markedAndTaggedVersion = 5;

/** The content of a register that was never written, nor collected. */
export const emptyEnvelope: Envelope = {
  ballot: zeroBallot,
  index: 0,
  version: 0,
  payload: undefined,
  entries: [],
  forgotten: zeroBallot,
};

/**
 * What a round of `epoch` starts from where its quorum of promises, with `floor` the highest floor among them, found
 * no register: nothing, and a memory that ends where a collection may have taken one away (R14, R17).
 *
 * Say an operation was applied, and its register deleted and collected. Two rounds of one epoch, or of one and the
 * next, share a store whatever set changes between them. The store they share had accepted the operation, and shows
 * no register: so it collected it, at a ballot above the operation's, which is above its birth, and its floor says
 * so. Of what is older than the epoch before, no floor needs to be left. A register that is created here must go on
 * saying it: the retry of such an operation may find it present, without an entry, long after.
 */
export function absentEnvelope({ floor, epoch }: { readonly floor: Ballot; readonly epoch: number }): Envelope {
  const epochBefore: Ballot = { ...zeroBallot, epoch: epoch - 1 };
  return { ...emptyEnvelope, forgotten: maxBallot(floor, epochBefore) };
}

/** R17's test, on what a quorum of promises found: a register's value, or {@link absentEnvelope}. */
export function presenceOf(suspect: Suspect, envelope: Envelope): Presence {
  const notIn: Presence = { kind: "not-in" };
  const entry = envelope.entries.find(({ origin }) => origin === suspect.origin);
  if (entry !== undefined) return entry.number >= suspect.number ? { kind: "in", ballot: entry.ballot } : notIn;
  // Had it been applied and evicted, `forgotten` would be above its birth.
  return compareBallots(envelope.forgotten, suspect.birth) <= 0 ? notIn : { kind: "unknown" };
}

/** Remembers that an origin's operation was applied; if there are too many, forgets the entry of the lowest ballot. */
export function recorded(envelope: Envelope, entry: Entry): Envelope {
  const entries: Entry[] = [];
  for (const each of envelope.entries) {
    if (each.origin !== entry.origin) entries.push(each);
    else assert(each.number < entry.number, "operations from one origin must be applied in sequence order (R17)");
  }
  entries.push(entry);
  if (entries.length <= originsMax) return { ...envelope, entries };
  const evicted = entries.reduce((lowest, each) => (compareBallots(each.ballot, lowest.ballot) < 0 ? each : lowest));
  return {
    ...envelope,
    entries: entries.filter((each) => each !== evicted),
    forgotten: maxBallot(envelope.forgotten, evicted.ballot),
  };
}

/** What a change sees of a register that no transaction holds. A tombstone's revision is never visible. */
export function currentOf(content: Content): Current | undefined {
  const { payload, marks } = content;
  assert(marks?.hold === undefined, "a value locked by a transaction must not be read (R23)");
  return payload && new Seen(content, payload);
}

/** Makes the revision only when it is read: few changes look at it. */
class Seen implements Current {
  readonly #content: Content;
  readonly payload: Uint8Array;

  constructor(content: Content, payload: Uint8Array) {
    this.#content = content;
    this.payload = payload;
  }

  get version(): number {
    return this.#content.version;
  }

  get revision(): string {
    return revisionOf(this.#content);
  }

  get tag(): string | undefined {
    return this.#content.tag;
  }
}

/** The printable revision: it grows strictly over the life of the key, deletion included. */
export function revisionOf({ ballot, index }: Content): string {
  return `${formatBallot(ballot)}.${index}`;
}

/** Reused for every envelope: encoding is synchronous. */
const writer = new ByteWriter();

export function encodeEnvelope(envelope: Envelope): Uint8Array {
  const { payload, tag, entries, forgotten, marks } = envelope;
  // The reset also drops what is left of an envelope whose encoding threw.
  writer.reset();
  writer.number(formatOf(envelope)).ballot(envelope.ballot).number(envelope.index);
  writer.number(envelope.version).number(payload === undefined ? 0 : 1);
  if (payload !== undefined) writer.bytes(payload);
  if (tag !== undefined) writer.text(tag);
  writer.number(entries.length);
  for (const { origin, number, ballot } of entries) writer.id(origin).number(number).ballot(ballot);
  writer.ballot(forgotten);
  if (marks !== undefined) writeMarks(writer, marks);
  return writer.finish();
}

function formatOf({ marks, tag }: Envelope): number {
  if (tag === undefined) return marks === undefined ? formatVersion : markedVersion;
  return marks === undefined ? taggedVersion : markedAndTaggedVersion;
}

/** Whether a transaction has left a hold or a note on the register with these bytes. */
export function hasMarks(bytes: Uint8Array): boolean {
  return bytes[0] === markedVersion || bytes[0] === markedAndTaggedVersion;
}

/** Whether a tag is with the payload of the register with these bytes. */
export function hasTag(bytes: Uint8Array): boolean {
  return bytes[0] === taggedVersion || bytes[0] === markedAndTaggedVersion;
}

/**
 * Whether these bytes are the envelope of a deleted key without marks (R23). False for anything else, so that it is never
 * collected.
 */
export function isTombstone(bytes: Uint8Array): boolean {
  try {
    const reader = new ByteReader(bytes);
    if (reader.number() !== formatVersion) return false;
    // Reads no further than needed: stores ask this about every value written.
    reader.skipFirstBallot();
    reader.number(); // the index
    reader.number(); // the version
    return reader.number() === 0;
  } catch {
    return false;
  }
}

/** The payload is a view on the bytes. Throws on anything {@link encodeEnvelope} does not write. */
export function decodeEnvelope(bytes: Uint8Array): Envelope {
  const reader = new ByteReader(bytes);
  const content = readContent(reader);
  const count = reader.number();
  assert(count <= originsMax, `a value envelope must record at most ${originsMax} origins, got ${count}`);
  const entries: Entry[] = [];
  for (let position = 0; position < count; position++) {
    entries.push({ origin: reader.id() as ProposerId, number: reader.number(), ballot: reader.ballot() });
  }
  const forgotten = reader.ballot();
  const marks = hasMarks(bytes) ? readMarks(reader) : undefined;
  reader.end();
  const envelope = { ...content, entries, forgotten };
  return marks === undefined ? envelope : { ...envelope, marks };
}

/** Decodes only the content and the marks, and not the entries between them. */
export function decodeContent(bytes: Uint8Array): Content {
  // Marks are behind all the rest.
  return hasMarks(bytes) ? decodeEnvelope(bytes) : readContent(new ByteReader(bytes));
}

function readContent(reader: ByteReader): Content {
  const format = reader.number();
  const isKnown = format >= formatVersion && format <= markedAndTaggedVersion;
  assert(
    isKnown,
    `value envelope format must be between ${formatVersion} and ${markedAndTaggedVersion}, got ${format}`,
  );
  const [ballot, index, version] = [reader.ballot(), reader.number(), reader.number()];
  const payload = reader.number() === 1 ? reader.bytes() : undefined;
  assert(!isZeroBallot(ballot) || payload === undefined, "a stored payload must have a revision");
  if (format < taggedVersion) return { ballot, index, version, payload };
  assert(payload !== undefined, "a tagged value must have a payload");
  return { ballot, index, version, payload, tag: reader.text() };
}
