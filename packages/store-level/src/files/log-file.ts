import { crc32c, unmask } from "./crc32c.ts";
import { FileDamage } from "./damage.ts";

/** LevelDB's log format, which both its write-ahead logs and its manifest use. */
const blockBytes = 32 * 1024;
const headerBytes = 7;

/**
 * A record that fits in its block is one fragment. A longer one has a first, any middle (type 3) and a last fragment.
 */
const full = 1;
const first = 2;
const last = 4;

/** The records of a log file, in order. */
export interface LogContent {
  readonly records: readonly Buffer[];
  /** The offset of a torn record at the end of the file, or undefined if the file ends with a complete record. */
  readonly tornAt: number | undefined;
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
export function readLogFile(file: string, bytes: Buffer): LogContent {
  const records: Buffer[] = [];
  let open: Buffer[] | undefined;
  let openedAt = 0;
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
      return { records, tornAt: open === undefined ? at : openedAt };
    }
    const starts = startsRecord(fragment);
    if (starts !== (open === undefined)) throw new FileDamage(file, `a record fragment is missing at byte ${at}`);
    if (starts) openedAt = at;
    const parts: Buffer[] = [...(open ?? []), fragment.payload];
    const ends = fragment.type === full || fragment.type === last;
    if (ends) records.push(parts.length === 1 ? fragment.payload : Buffer.concat(parts));
    open = ends ? undefined : parts;
    at = fragment.end;
  }
  return { records, tornAt: open === undefined ? undefined : openedAt };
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
  if (unmask(bytes.readUInt32LE(at)) !== crc32c(bytes, at + 6, end)) return undefined;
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
