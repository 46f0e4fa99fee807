import { ByteReader, DecodeError } from "../records/bytes.ts";
import { checksumOf } from "./checksum.ts";
import { FileDamage, ForeignDatabase } from "./damage.ts";

const footerBytes = 48;
/** Each block is followed by its type and checksum. */
export const trailerBytes = 5;
const magic: Buffer = Buffer.from("57fb808b247547db", "hex");

/** An open table. */
export interface TableFile {
  readonly name: string;
  readonly size: number;
  /** Fills `bytes` with the file's content from `offset` on. */
  read(bytes: Buffer, offset: number): Promise<Buffer>;
}

/** Consecutive data blocks. Each begins where the trailer of the one before it ends. */
export interface Chunk {
  readonly bytes: Buffer;
  /** The position of `bytes` in the file. */
  readonly offset: number;
  readonly blockSizes: readonly number[];
}

interface Handle {
  readonly offset: number;
  readonly size: number;
}

interface ChunkPlan {
  readonly offset: number;
  length: number;
  readonly blockSizes: number[];
}

/** Reads tables in chunks. It reuses two buffers, because new ones would cost more in page faults than the reads do. */
export class TableReader {
  readonly #chunkBytes: number;
  readonly #buffers: Buffer[] = [];

  constructor(chunkBytes: number) {
    this.#chunkBytes = chunkBytes;
  }

  /**
   * Yields the data blocks of a table, and checks every byte of it: its blocks must be contiguous, and each must have the
   * right checksum. LevelDB itself does not verify them, and damage to the keys, index or filter would make it miss a
   * record or resurrect an older one. A chunk is valid until the next one is requested.
   */
  async *read(table: TableFile): AsyncGenerator<Chunk, void, void> {
    const plans = planChunks(await readBlockSizes(table), this.#chunkBytes);
    let reading = this.#startRead(table, plans, 0);
    for (const [index, { offset, blockSizes }] of plans.entries()) {
      const bytes = (await reading) as Buffer;
      reading = this.#startRead(table, plans, index + 1);
      let at = 0;
      for (const size of blockSizes) {
        checkBlock(table.name, bytes, { offset: at, size }, offset);
        at += size + trailerBytes;
      }
      yield { bytes, offset, blockSizes };
    }
  }

  /** Reads a chunk while the one before it is processed. */
  #startRead(table: TableFile, plans: readonly ChunkPlan[], index: number): Promise<Buffer> | undefined {
    const plan = plans[index];
    if (plan === undefined) return undefined;
    const slot = index % 2;
    if ((this.#buffers[slot]?.length ?? 0) < plan.length) this.#buffers[slot] = Buffer.allocUnsafe(plan.length);
    const reading = table.read((this.#buffers[slot] as Buffer).subarray(0, plan.length), plan.offset);
    // Nobody awaits it if the chunk before it is damaged.
    reading.catch(() => undefined);
    return reading;
  }
}

function planChunks(blockSizes: readonly number[], chunkBytes: number): readonly ChunkPlan[] {
  const plans: ChunkPlan[] = [];
  let offset = 0;
  for (const size of blockSizes) {
    const length = size + trailerBytes;
    const last = plans.at(-1);
    if (last === undefined || last.length + length > chunkBytes) plans.push({ offset, length, blockSizes: [size] });
    else {
      last.length += length;
      last.blockSizes.push(size);
    }
    offset += length;
  }
  return plans;
}

/** Checks everything that follows the data blocks, and returns their sizes. */
async function readBlockSizes(table: TableFile): Promise<readonly number[]> {
  const { name } = table;
  try {
    const { metaIndex, index } = await readFooter(table);
    if (endOf(metaIndex) !== index.offset || endOf(index) !== table.size - footerBytes) {
      throw new FileDamage(name, "its blocks do not add up to the file size");
    }
    const sizes: number[] = [];
    let at = 0;
    for (const block of readIndex(await readBlock(table, index))) {
      if (block.offset !== at) throw new FileDamage(name, `there is a gap before byte ${block.offset}`);
      sizes.push(block.size);
      at = endOf(block);
    }
    // Between the data and the meta index lies at most one block, the filter.
    if (at !== metaIndex.offset) await readBlock(table, { offset: at, size: metaIndex.offset - at - trailerBytes });
    await readBlock(table, metaIndex);
    return sizes;
  } catch (error) {
    if (error instanceof DecodeError) throw new FileDamage(name, `cannot decode the table index: ${error.message}`);
    throw error;
  }
}

async function readFooter(table: TableFile): Promise<{ readonly metaIndex: Handle; readonly index: Handle }> {
  const damage = (): FileDamage => new FileDamage(table.name, "its footer is damaged");
  if (table.size < footerBytes) throw damage();
  const bytes = await table.read(Buffer.allocUnsafe(footerBytes), table.size - footerBytes);
  if (!bytes.subarray(-magic.length).equals(magic)) throw damage();
  const footer = new ByteReader(bytes, 0, footerBytes - magic.length);
  const handles = { metaIndex: readHandle(footer), index: readHandle(footer) };
  if (footer.rest().some((padding) => padding !== 0)) throw damage();
  return handles;
}

/** Reads and checks a block. The result includes its trailer. */
async function readBlock(table: TableFile, { offset, size }: Handle): Promise<Buffer> {
  if (size < 0) throw new FileDamage(table.name, "its blocks do not add up to the file size");
  const bytes = await table.read(Buffer.allocUnsafe(size + trailerBytes), offset);
  checkBlock(table.name, bytes, { offset: 0, size }, offset);
  return bytes;
}

/** Checks a block within `bytes`, which begin at `bytesOffset` in the file. */
function checkBlock(file: string, bytes: Buffer, { offset, size }: Handle, bytesOffset: number): void {
  const end = offset + size;
  // The checksum covers the block and the type byte that follows it.
  if (bytes.readUInt32LE(end + 1) !== checksumOf(bytes, offset, end + 1)) {
    throw new FileDamage(file, `checksum mismatch in the block at byte ${bytesOffset + offset}`);
  }
  if (bytes[end] !== 0) throw new ForeignDatabase("its tables are compressed");
}

/** Yields the data blocks that an index block lists, in key order, which is also offset order. */
function* readIndex(block: Buffer): Generator<Handle> {
  const entries = new ByteReader(block, 0, endOfEntries(block, 0, block.length - trailerBytes));
  while (entries.remaining > 0) {
    entries.varint();
    const keyBytes = entries.varint();
    const valueBytes = entries.varint();
    entries.skip(keyBytes);
    const end = entries.position + valueBytes;
    yield readHandle(entries);
    if (entries.position !== end) throw new DecodeError("a block handle has the wrong length");
  }
}

/** A block's entries are followed by the offsets of its restart points, and then by their number. */
export function endOfEntries(bytes: Buffer, offset: number, size: number): number {
  const entryBytes = size < 4 ? -1 : size - 4 * (bytes.readUInt32LE(offset + size - 4) + 1);
  if (entryBytes < 0) throw new DecodeError("a block is too short");
  return offset + entryBytes;
}

function readHandle(reader: ByteReader): Handle {
  return { offset: reader.varint(), size: reader.varint() };
}

function endOf({ offset, size }: Handle): number {
  return offset + size + trailerBytes;
}
