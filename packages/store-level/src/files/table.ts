import { ByteReader, DecodeError } from "../records/bytes.ts";
import { crc32c, unmask } from "./crc32c.ts";
import { FileDamage, ForeignDatabase } from "./damage.ts";

const footerBytes = 48;
const trailerBytes = 5;
const stepBytes = 128 * 1024;
const magic: Buffer = Buffer.from("57fb808b247547db", "hex");

interface Handle {
  readonly offset: number;
  readonly size: number;
}

/**
 * Checks every byte of a table file: its blocks must be contiguous, and each must have the right checksum. LevelDB
 * itself does not verify them, and damage to the keys, index or filter would make it miss a record or resurrect an
 * older one.
 */
export function checkTable(file: string, bytes: Buffer): void {
  for (const _ of checkTableInSteps(file, bytes));
}

/** Like {@link checkTable}, but yields at least every millisecond so that it does not block the event loop. */
export function* checkTableInSteps(file: string, bytes: Buffer): Generator<void> {
  try {
    yield* checkBlocks(file, bytes);
  } catch (error) {
    if (error instanceof DecodeError) throw new FileDamage(file, `cannot decode the table index: ${error.message}`);
    throw error;
  }
}

function* checkBlocks(file: string, bytes: Buffer): Generator<void> {
  const footerAt = bytes.length - footerBytes;
  if (footerAt < 0 || !bytes.subarray(bytes.length - magic.length).equals(magic)) {
    throw new FileDamage(file, "its footer is damaged");
  }
  const footer = new ByteReader(bytes, footerAt, bytes.length - magic.length);
  const metaIndex = readHandle(footer);
  const index = readHandle(footer);
  if (footer.rest().some((padding) => padding !== 0)) throw new FileDamage(file, "its footer is damaged");
  checkBlock(file, bytes, index);
  let at = 0;
  for (const block of readIndex(bytes, index)) {
    if (block.offset !== at) throw new FileDamage(file, `there is a gap before byte ${block.offset}`);
    checkBlock(file, bytes, block);
    if (Math.floor(at / stepBytes) < Math.floor(endOf(block) / stepBytes)) yield;
    at = endOf(block);
  }
  // Between the data and the meta index lies at most one block, the filter.
  if (at !== metaIndex.offset) {
    const filter = { offset: at, size: metaIndex.offset - at - trailerBytes };
    checkBlock(file, bytes, filter);
  }
  checkBlock(file, bytes, metaIndex);
  if (endOf(metaIndex) !== index.offset || endOf(index) !== footerAt) {
    throw new FileDamage(file, "its blocks do not add up to the file size");
  }
}

function checkBlock(file: string, bytes: Buffer, { offset, size }: Handle): void {
  const end = offset + size;
  if (size < 0 || end + trailerBytes > bytes.length - footerBytes) {
    throw new FileDamage(file, `the block at byte ${offset} extends past the end of the file`);
  }
  // The checksum covers the block and the type byte that follows it.
  if (unmask(bytes.readUInt32LE(end + 1)) !== crc32c(bytes, offset, end + 1)) {
    throw new FileDamage(file, `checksum mismatch in the block at byte ${offset}`);
  }
}

/** Yields the data blocks that an index block lists, in key order, which is also offset order. */
function* readIndex(bytes: Buffer, { offset, size }: Handle): Generator<Handle> {
  const compression = bytes[offset + size];
  if (compression !== 0) throw new ForeignDatabase("its tables are compressed");
  if (size < 4) throw new DecodeError("the index block is too short");
  const restarts = bytes.readUInt32LE(offset + size - 4);
  const entries = new ByteReader(bytes, offset, offset + size - 4 * (restarts + 1));
  while (entries.remaining > 0) {
    entries.varint();
    const keyBytes = entries.varint();
    const valueBytes = entries.varint();
    entries.take(keyBytes);
    const value = new ByteReader(entries.take(valueBytes));
    const block = readHandle(value);
    value.assertEnd();
    yield block;
  }
}

function readHandle(reader: ByteReader): Handle {
  return { offset: reader.varint(), size: reader.varint() };
}

function endOf({ offset, size }: Handle): number {
  return offset + size + trailerBytes;
}
