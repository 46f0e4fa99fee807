/**
 * Slicing-by-16 tables of the Castagnoli polynomial: the one that starts at `256 * n` advances a byte by `n` further zero
 * bytes.
 */
const allTables: Int32Array = buildTables();

/** The CRC-32C of a range of bytes, as an unsigned integer: the checksum LevelDB puts on blocks and log records. */
export function crc32c(bytes: Uint8Array, start: number, end: number): number {
  // V8 would otherwise load the module's constant again for each lookup.
  const tables = allTables;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = -1;
  let at = start;
  for (; at + 16 <= end; at += 16) {
    // Only the first word depends on the previous step, so it comes last.
    crc =
      advanceWord(tables, view.getInt32(at + 12, true), 0) ^
      advanceWord(tables, view.getInt32(at + 8, true), 4) ^
      advanceWord(tables, view.getInt32(at + 4, true), 8) ^
      advanceWord(tables, crc ^ view.getInt32(at, true), 12);
  }
  for (; at < end; at++) crc = (tables[(crc ^ view.getUint8(at)) & 255] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** LevelDB stores checksums masked, so that the checksum of data that holds checksums stays useful. */
export function mask(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

/** The remainder of four little-endian bytes that are followed by `zeros` zero bytes. */
function advanceWord(tables: Int32Array, word: number, zeros: number): number {
  const table = 256 * zeros;
  return (
    (tables[table + 768 + (word & 255)] as number) ^
    (tables[table + 512 + ((word >>> 8) & 255)] as number) ^
    (tables[table + 256 + ((word >>> 16) & 255)] as number) ^
    (tables[table + (word >>> 24)] as number)
  );
}

function buildTables(): Int32Array {
  const built = new Int32Array(16 * 256);
  for (let index = 0; index < 256; index++) {
    let value = index;
    for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0x82f63b78 : value >>> 1;
    built[index] = value;
  }
  for (let index = 256; index < built.length; index++) {
    const previous = built[index - 256] as number;
    built[index] = (previous >>> 8) ^ (built[previous & 255] as number);
  }
  return built;
}
