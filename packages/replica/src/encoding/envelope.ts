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
import { readVarint } from "@quorate/varint";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Current } from "../api/change.ts";
import {
  type TransactionState,
  type Position,
  readTransactionState,
  writeTransactionState,
} from "./transaction-state.ts";
import { copyForCaller } from "./slab.ts";

/** The last operation from one process that was applied to a register. It is used to detect duplicates (R17). */
export interface AppliedEntry {
  /** The process that submitted the operation. */
  readonly origin: ProposerId;
  /**
   * The highest operation number applied. That process's lower-numbered operations were applied earlier or abandoned.
   */
  readonly number: number;
  /** The ballot of the round that applied it. */
  readonly ballot: Ballot;
}

/** Identifies the last transaction that wrote a register, so that watches can deliver its writes together (R32). */
export interface Stamp {
  /** The transaction's id. */
  readonly transaction: string;
  /** The revision that the transaction's write replaced. Its ballot is zero if the register had none. */
  readonly previous: Pick<Content, "ballot" | "index">;
}

/** The visible content of a register: a payload with its revision and version, or a tombstone. */
export interface Content {
  /** The ballot of the round that last changed the payload. With `index`, it forms the revision. */
  readonly ballot: Ballot;
  /** The position of that change among the operations of its round. */
  readonly index: number;
  /** The number of writes since the key was created, or 0 for a tombstone. */
  readonly version: number;
  /** The value, or undefined for a tombstone. */
  readonly payload: Uint8Array | undefined;
  /** The metadata stored with the payload, if any. The next write replaces it. */
  readonly tag?: string | undefined;
  /** The last transaction that wrote the register. Later single-key writes and deletes keep it. */
  readonly stamp?: Stamp | undefined;
  /** The transaction lock and commit record, if any (R23). */
  readonly transactionState?: TransactionState;
}

/**
 * The immutable value that Paxos replicates for a key: its content, plus the state for detecting duplicate operations
 * (R17).
 */
export interface Envelope extends Content {
  /** The deduplication entries: the last applied operation of each process that wrote recently. */
  readonly entries: readonly AppliedEntry[];
  /**
   * Deduplication entries up to this ballot may be missing, because they were evicted or the key was garbage-collected.
   */
  readonly forgotten: Ballot;
}

/** An operation that may have been applied by an earlier attempt (R17). */
export interface InDoubtOperation {
  readonly origin: ProposerId;
  readonly number: number;
  /** A ballot lower than that of every round that ever carried the operation. */
  readonly lowerBound: Ballot;
}

/**
 * Whether a value includes an in-doubt operation: applied by the round of `ballot`, certainly not applied, or unknown.
 */
export type Presence =
  { readonly kind: "in"; readonly ballot: Ballot } | { readonly kind: "not-in" } | { readonly kind: "unknown" };

/**
 * The number of processes for which a register keeps a deduplication entry. A higher number costs bytes in every
 * register, and a lower one leaves more outcomes unknown.
 */
export const originsMax = 16;

/** The version of the encoding of everything that a replica keeps in its store. */
export const formatVersion = 2;

/**
 * The flags that an encoded register value adds to {@link formatVersion} for its optional parts. Transaction state and
 * tags require format level 2, and the id of the last writing transaction requires level 4.
 */
const transactionStateFlag = 1;
const taggedFlag = 2;
const stampedFlag = 4;
const formatMax = formatVersion + transactionStateFlag + taggedFlag + stampedFlag;

/** The envelope of a register that has never been written or garbage-collected. */
export const emptyEnvelope: Envelope = {
  ballot: zeroBallot,
  index: 0,
  version: 0,
  payload: undefined,
  tag: undefined,
  stamp: undefined,
  entries: [],
  forgotten: zeroBallot,
};

/**
 * The register value that a round of `epoch` starts from if its quorum found no register. `floor` is the quorum's
 * highest minimum promise for absent keys. The value is empty, and records up to which ballot garbage collection may
 * have removed history (R14, R17).
 *
 * Suppose an operation was applied, and its register was deleted and collected. Two rounds of the same or consecutive
 * epochs share a store, regardless of membership changes. That store accepted the operation and now has no register, so
 * it collected it at a ballot above the operation's, which is above the operation's lower-bound ballot, and its floor
 * shows this. For epochs before `overlapsSince`, no floor need remain. A new register must preserve this
 * information, because a much later retry of the operation may find the register without an entry for it.
 */
export function absentEnvelope({
  floor,
  epoch,
  overlapsSince = epoch - 1,
}: {
  readonly floor: Ballot;
  readonly epoch: number;
  /** The quorums of all epochs from this one on share a store with the round's. Default: the previous epoch. */
  readonly overlapsSince?: number | undefined;
}): Envelope {
  const epochBefore: Ballot = { ...zeroBallot, epoch: overlapsSince };
  return { ...emptyEnvelope, forgotten: maxBallot(floor, epochBefore) };
}

/**
 * Determines whether an in-doubt operation was applied (R17). `envelope` is the value that a prepare quorum returned,
 * or {@link absentEnvelope}.
 */
export function checkIfApplied(operation: InDoubtOperation, envelope: Envelope): Presence {
  const notIn: Presence = { kind: "not-in" };
  const entry = envelope.entries.find(({ origin }) => origin === operation.origin);
  if (entry !== undefined) return entry.number >= operation.number ? { kind: "in", ballot: entry.ballot } : notIn;
  // If the operation had been applied and its entry evicted, `forgotten` would be above `operation.lowerBound`.
  return compareBallots(envelope.forgotten, operation.lowerBound) <= 0 ? notIn : { kind: "unknown" };
}

/**
 * Records that a process's operation was applied. If there are too many deduplication entries, evicts the one with the
 * lowest ballot.
 */
export function recordApplied(envelope: Envelope, entry: AppliedEntry): Envelope {
  const at = envelope.entries.findIndex(({ origin }) => origin === entry.origin);
  const number = envelope.entries[at]?.number ?? -1;
  assert(number < entry.number, "operations from one origin must be applied in sequence order (rule R17)");
  const isLast = at >= 0 && at === envelope.entries.length - 1;
  const entries = isLast ? envelope.entries.with(at, entry) : [...envelope.entries.filter((_, i) => i !== at), entry];
  if (entries.length <= originsMax) return { ...envelope, entries };
  const evicted = entries.reduce((lowest, each) => (compareBallots(each.ballot, lowest.ballot) < 0 ? each : lowest));
  return {
    ...envelope,
    entries: entries.filter((each) => each !== evicted),
    forgotten: maxBallot(envelope.forgotten, evicted.ballot),
  };
}

/** Returns the state that a change sees in an unlocked register. A tombstone's revision is never visible. */
export function currentOf(content: Content): Current | undefined {
  const { payload, transactionState } = content;
  assert(transactionState?.lock === undefined, "a value locked by a transaction must not be read (rule R23)");
  return payload && new LazyCurrent(content, payload);
}

/** Like {@link currentOf}, but only a hint: the transaction that holds a lock may have committed a newer value. */
export function currentIgnoringLock(value: Uint8Array | undefined): Current | undefined {
  const content = value && decodeContentIfValid(value);
  return content?.payload && new LazyCurrent(content, content.payload);
}

/** Returns a copy whose payload the caller may modify. A spread would lose the getters of a register's content. */
export function copyCurrent({ payload, version, revision, tag }: Current): Current {
  return { payload: copyForCaller(payload), version, revision, tag };
}

/** Computes the revision lazily, because few changes read it. */
class LazyCurrent implements Current {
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

/** Formats the revision. It increases strictly over the lifetime of the key, even across deletions. */
export function revisionOf({ ballot, index }: Position): string {
  return `${formatBallot(ballot)}.${index}`;
}

/** Reused for every envelope: encoding is synchronous. */
const writer = new ByteWriter();

/** Encodes an envelope as the value of a register. */
export function encodeEnvelope(envelope: Envelope): Uint8Array {
  const { payload, tag, stamp, entries, forgotten, transactionState } = envelope;
  // The reset also discards the partial output of an earlier encoding that threw.
  writer.reset();
  writer.number(formatWithFlags(envelope)).ballot(envelope.ballot).number(envelope.index);
  writer.number(envelope.version).number(payload === undefined ? 0 : 1);
  if (payload !== undefined) writer.bytes(payload);
  if (tag !== undefined) writer.text(tag);
  if (stamp !== undefined) writer.text(stamp.transaction).ballot(stamp.previous.ballot).number(stamp.previous.index);
  writer.number(entries.length);
  for (const { origin, number, ballot } of entries) writer.id(origin).number(number).ballot(ballot);
  writer.ballot(forgotten);
  if (transactionState !== undefined) writeTransactionState(writer, transactionState);
  return writer.finish();
}

function formatWithFlags({ transactionState, tag, stamp }: Envelope): number {
  const flags = (transactionState === undefined ? 0 : transactionStateFlag) + (tag === undefined ? 0 : taggedFlag);
  return formatVersion + flags + (stamp === undefined ? 0 : stampedFlag);
}

function hasFlag(format: number | undefined, flag: number): boolean {
  if (format === undefined || format <= formatVersion || format > formatMax) return false;
  return ((format - formatVersion) & flag) !== 0;
}

/** Returns whether an encoded register value names the last transaction that wrote it (see {@link Stamp}). */
export function hasLastTransaction(bytes: Uint8Array): boolean {
  return hasFlag(bytes[0], stampedFlag);
}

/** Returns whether an encoded envelope has a transaction lock or a commit record. */
export function hasTransactionState(bytes: Uint8Array): boolean {
  return hasFlag(bytes[0], transactionStateFlag);
}

/** Returns whether an encoded register value has a metadata tag. */
export function hasTag(bytes: Uint8Array): boolean {
  return hasFlag(bytes[0], taggedFlag);
}

/**
 * Returns whether the bytes encode a deleted key without a transaction lock or commit record (R23). Only such a
 * register may be garbage-collected.
 */
export function isTombstone(bytes: Uint8Array): boolean {
  if (bytes[0] !== formatVersion && bytes[0] !== formatVersion + stampedFlag) return false;
  // The store calls this for every value written, so it only steps over the ballot, the index and the version.
  const id = skipNumbers(bytes, 1, 2);
  const idBytes = bytes[id] === 0 ? readVarint(bytes, id + 1, bytes.length) : -1;
  return idBytes >= 0 && bytes[skipNumbers(bytes, skipNumbers(bytes, id, 2) + idBytes, 2)] === 0;
}

/** Returns the offset after some varints, which is beyond the bytes if they end earlier. */
function skipNumbers(bytes: Uint8Array, offset: number, count: number): number {
  let at = offset;
  for (let left = count; left > 0 && at <= bytes.length; at++) if (!((bytes[at] as number) >= 0x80)) left--;
  return at;
}

/** Decodes only the position of the last change, which is the start of an envelope. */
export function decodePosition(bytes: Uint8Array): Position {
  const reader = new ByteReader(bytes);
  reader.number(); // Skip the format.
  return { ballot: reader.ballot(), index: reader.number() };
}

/** Decodes the output of {@link encodeEnvelope}, and throws on any other input. The payload is a view of `bytes`. */
export function decodeEnvelope(bytes: Uint8Array): Envelope {
  const reader = new ByteReader(bytes);
  const { ballot, index, version, payload, tag, stamp } = readContent(reader);
  const count = reader.number();
  assert(count <= originsMax, `a value envelope must record at most ${originsMax} origins, got ${count}`);
  const entries: AppliedEntry[] = [];
  for (let position = 0; position < count; position++) {
    entries.push({ origin: reader.id() as ProposerId, number: reader.number(), ballot: reader.ballot() });
  }
  const forgotten = reader.ballot();
  const transactionState = hasTransactionState(bytes) ? readTransactionState(reader) : undefined;
  reader.end();
  const envelope = { ballot, index, version, payload, tag, stamp, entries, forgotten };
  return transactionState === undefined ? envelope : { ...envelope, transactionState };
}

/** Decodes the content and the transaction state. The deduplication entries are skipped where possible. */
export function decodeContent(bytes: Uint8Array): Content {
  // The transaction state is at the end of the envelope.
  return hasTransactionState(bytes) ? decodeEnvelope(bytes) : readContent(new ByteReader(bytes));
}

/** Returns undefined for a malformed value. A read of its key reports the error. */
export function decodeContentIfValid(bytes: Uint8Array): Content | undefined {
  try {
    return decodeContent(bytes);
  } catch {
    return undefined;
  }
}

function readContent(reader: ByteReader): Content {
  const format = reader.number();
  const isKnown = format >= formatVersion && format <= formatMax;
  assert(isKnown, `value envelope format must be between ${formatVersion} and ${formatMax}, got ${format}`);
  const ballot = reader.ballot();
  const index = reader.number();
  const version = reader.number();
  const payload = reader.number() === 1 ? reader.bytes() : undefined;
  assert(!isZeroBallot(ballot) || payload === undefined, "a stored payload must have a revision");
  assert(payload !== undefined || !hasFlag(format, taggedFlag), "a tagged value must have a payload");
  const tag = hasFlag(format, taggedFlag) ? reader.text() : undefined;
  const stamp = hasFlag(format, stampedFlag)
    ? { transaction: reader.text(), previous: { ballot: reader.ballot(), index: reader.number() } }
    : undefined;
  return { ballot, index, version, payload, tag, stamp };
}
