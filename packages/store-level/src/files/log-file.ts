import { crc32c, mask } from "./crc32c.ts";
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

/**
 * Reads a log file and rejects what LevelDB would skip: a corrupt record followed by a valid one. Only the end may be
 * torn, as after a crash during a write. Corruption of the last record is indistinguishable from that.
 */
export function readLogFile(file: string, bytes: Buffer): LogFile {
  const records: Buffer[] = [];
  let open: Buffer[] | undefined;
  let end = 0;
  let at = 0;
  for (;;) {
    at = skipTrailer(at);
    if (at >= bytes.length) break;
    const fragment = readFragment(bytes, at);
    if (fragment === undefined) {
      const next = findNextRecord(bytes, at);
      if (next !== undefined) {
        throw new FileDamage(file, `a damaged record at byte ${at} is followed by a valid one at byte ${next}`);
      }
      return { name: file, records, end, isTorn: true };
    }
    const starts = startsRecord(fragment);
    if (starts !== (open === undefined)) throw new FileDamage(file, `a record fragment is missing at byte ${at}`);
    const parts: Buffer[] = [...(open ?? []), fragment.payload];
    const ends = fragment.type === full || fragment.type === last;
    if (ends) records.push(parts.length === 1 ? fragment.payload : Buffer.concat(parts));
    open = ends ? undefined : parts;
    at = fragment.end;
    if (ends) end = at;
  }
  return { name: file, records, end, isTorn: open !== undefined };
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
    fragment.writeUInt32LE(mask(crc32c(fragment, 6, fragment.length)));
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
  if (bytes.readUInt32LE(at) !== mask(crc32c(bytes, at + 6, end))) return undefined;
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
function findNextRecord(bytes: Buffer, damagedAt: number): number | undefined {
  const blockEnd = Math.min(bytes.length, damagedAt - (damagedAt % blockBytes) + blockBytes);
  // The damaged header's length cannot be trusted, so every offset of this block is tried.
  for (let at = damagedAt + 1; at + headerBytes <= blockEnd; at++) {
    const fragment = readFragment(bytes, at);
    if (fragment !== undefined && startsRecord(fragment)) return at;
  }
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
