import { checksumOf } from "./checksum.ts";
import { FileDamage } from "./damage.ts";

/** LevelDB's log format, which both its write-ahead logs and its manifest use. */
const blockBytes = 32 * 1024;
const headerBytes = 7;

/**
 * A record that fits in its block is one fragment. A longer one has a first, any middle and a last fragment.
 */
const full = 1;
const first = 2;
const middle = 3;
const last = 4;

/** The content of a log file. */
export interface LogFile {
  readonly name: string;
  readonly records: readonly Buffer[];
  /** The offset at which the complete records end. */
  readonly end: number;
  /** Whether a torn record follows them. */
  readonly isTorn: boolean;
}

interface Fragment {
  readonly type: number;
  readonly payload: Buffer;
  readonly end: number;
}

/** A valid record that begins in the same block as a damaged one, behind it. */
export interface Candidate {
  /** Its first fragment. */
  readonly payload: Buffer;
  /** Whether that is all of it. */
  readonly isWhole: boolean;
  /** The last record before the damage. */
  readonly previous: Buffer | undefined;
  /** The number of bytes between those two. */
  readonly distance: number;
  /** If the candidate lies within the damaged record according to that one's header, the part that precedes it. */
  readonly enclosing: Buffer | undefined;
}

/** The records of a log file up to its first damage. */
export interface LogPrefix {
  readonly records: readonly Buffer[];
  /** The offset at which each record ends. */
  readonly ends: readonly number[];
  /** Whether anything follows the records. */
  readonly isTorn: boolean;
  /** Set if that is more than a torn record. */
  readonly damage?: string | undefined;
}

/**
 * Reads a log file and rejects what LevelDB would skip: a corrupt record followed by a valid one. Only the end may be
 * torn, as after a crash during a write. Corruption of the last record is indistinguishable from that. `isRecord` tells
 * a later record from data in the torn one that looks like a record.
 */
export function readLogFile(name: string, bytes: Buffer, isRecord?: (candidate: Candidate) => boolean): LogFile {
  const { records, ends, isTorn, damage } = readLogPrefix(bytes, isRecord);
  if (damage !== undefined) throw new FileDamage(name, damage);
  return { name, records, end: ends.at(-1) ?? 0, isTorn };
}

/** Like {@link readLogFile}, but returns the damage with the records that precede it. */
export function readLogPrefix(bytes: Buffer, isRecord: (candidate: Candidate) => boolean = () => true): LogPrefix {
  const records: Buffer[] = [];
  const ends: number[] = [];
  let open: Buffer[] | undefined;
  for (let at = 0; at < bytes.length;) {
    const fragment = readFragment(bytes, at);
    if (fragment === undefined) {
      const [damagedAt, parts] = [at, open];
      const next = findNextRecord(bytes, at, (start, { payload, type }) => {
        const enclosing = readEnclosingRecord(bytes, damagedAt, parts, start);
        const distance = start - (ends.at(-1) ?? 0);
        return isRecord({ payload, isWhole: type === full, previous: records.at(-1), distance, enclosing });
      });
      const damage = `a damaged record at byte ${at} is followed by a valid one at byte ${next}`;
      return { records, ends, isTorn: true, damage: next === undefined ? undefined : damage };
    }
    if (startsRecord(fragment) !== (open === undefined)) {
      return { records, ends, isTorn: true, damage: `a record fragment is missing at byte ${at}` };
    }
    open = [...(open ?? []), fragment.payload];
    if (fragment.type === full || fragment.type === last) {
      records.push(open.length === 1 ? fragment.payload : Buffer.concat(open));
      ends.push(fragment.end);
      open = undefined;
    }
    at = skipTrailer(fragment.end);
  }
  return { records, ends, isTorn: open !== undefined };
}

/** Returns a damaged record up to the offset `until`, if its header says that it extends further. */
function readEnclosingRecord(
  bytes: Buffer,
  damagedAt: number,
  earlierParts: readonly Buffer[] | undefined,
  until: number,
): Buffer | undefined {
  const types = earlierParts === undefined ? [full, first] : [middle, last];
  const start = damagedAt + headerBytes;
  if (!types.includes(bytes[damagedAt + 6] as number) || until >= start + bytes.readUInt16LE(damagedAt + 4))
    return undefined;
  return Buffer.concat([...(earlierParts ?? []), bytes.subarray(start, until)]);
}

/** Encodes a record that will be written at `offset` of a log file. */
export function encodeLogRecord(offset: number, record: Buffer): Buffer {
  const pieces: Buffer[] = [];
  for (let [at, rest, isFirst] = [offset, record, true]; isFirst || rest.length > 0; isFirst = false) {
    const start = skipTrailer(at);
    const payload = rest.subarray(0, blockBytes - (start % blockBytes) - headerBytes);
    rest = rest.subarray(payload.length);
    const isLast = rest.length === 0;
    const fragment = Buffer.concat([Buffer.alloc(headerBytes), payload]);
    fragment[6] = isFirst ? (isLast ? full : first) : isLast ? last : middle;
    fragment.writeUInt16LE(payload.length, 4);
    fragment.writeUInt32LE(checksumOf(fragment, 6, fragment.length));
    pieces.push(Buffer.alloc(start - at), fragment);
    at = start + fragment.length;
  }
  return Buffer.concat(pieces);
}

/** Returns the physical record at an offset, or undefined if it is not valid. */
function readFragment(bytes: Buffer, at: number): Fragment | undefined {
  const freeInBlock = blockBytes - (at % blockBytes);
  if (freeInBlock < headerBytes || at + headerBytes > bytes.length) return undefined;
  const length = bytes.readUInt16LE(at + 4);
  const type = bytes[at + 6] as number;
  const end = at + headerBytes + length;
  if (type < full || type > last || headerBytes + length > freeInBlock || end > bytes.length) return undefined;
  // The checksum covers the type and the payload.
  if (bytes.readUInt32LE(at) !== checksumOf(bytes, at + 6, end)) return undefined;
  return { type, payload: bytes.subarray(at + headerBytes, end), end };
}

/** A block's last few bytes are padding when no header fits into them. */
function skipTrailer(at: number): number {
  const freeInBlock = blockBytes - (at % blockBytes);
  return freeInBlock < headerBytes ? at + freeInBlock : at;
}

/**
 * Finds the start of the next logical record after a corrupt offset, if any. A torn last record may be followed by its
 * own fragments, because disks reorder page writes, but never by the start of another record.
 */
function findNextRecord(
  bytes: Buffer,
  damagedAt: number,
  isRecord: (at: number, fragment: Fragment) => boolean,
): number | undefined {
  const blockEnd = Math.min(bytes.length, damagedAt - (damagedAt % blockBytes) + blockBytes);
  // The damaged header's length cannot be trusted, so every offset of this block is tried.
  for (let at = damagedAt + 1; at + headerBytes <= blockEnd; at++) {
    const fragment = readFragment(bytes, at);
    if (fragment !== undefined && startsRecord(fragment) && isRecord(at, fragment)) return at;
  }
  // Every block begins with a header, so no value is mistaken for a record from here on.
  for (let block = blockEnd; block < bytes.length; block += blockBytes) {
    const start = findRecordInBlock(bytes, block);
    if (start !== undefined) return start;
  }
  return undefined;
}

function findRecordInBlock(bytes: Buffer, block: number): number | undefined {
  let at = block;
  while (at < block + blockBytes) {
    const fragment = readFragment(bytes, at);
    if (fragment === undefined) return undefined;
    if (startsRecord(fragment)) return at;
    at = fragment.end;
  }
  return undefined;
}

function startsRecord(fragment: Fragment): boolean {
  return fragment.type === full || fragment.type === first;
}
