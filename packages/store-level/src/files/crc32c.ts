/** Slicing-by-8 tables of the Castagnoli polynomial: table `n` advances a byte by `n` further zero bytes. */
const tables: Int32Array = buildTables();

/** The CRC-32C of a range of bytes, as an unsigned integer: the checksum LevelDB puts on blocks and log records. */
export function crc32c(bytes: Uint8Array, start: number, end: number): number {
  let crc = -1;
  let at = start;
  for (; at + 8 <= end; at += 8) {
    crc ^=
      byteAt(bytes, at) | (byteAt(bytes, at + 1) << 8) | (byteAt(bytes, at + 2) << 16) | (byteAt(bytes, at + 3) << 24);
    crc =
      tableEntry(7, crc & 255) ^
      tableEntry(6, (crc >>> 8) & 255) ^
      tableEntry(5, (crc >>> 16) & 255) ^
      tableEntry(4, crc >>> 24) ^
      tableEntry(3, byteAt(bytes, at + 4)) ^
      tableEntry(2, byteAt(bytes, at + 5)) ^
      tableEntry(1, byteAt(bytes, at + 6)) ^
      tableEntry(0, byteAt(bytes, at + 7));
  }
  for (; at < end; at++) crc = tableEntry(0, (crc ^ byteAt(bytes, at)) & 255) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** LevelDB stores checksums masked, so that the checksum of data that holds checksums stays useful. */
export function unmask(masked: number): number {
  const rotated = (masked - 0xa282ead8) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}

function byteAt(bytes: Uint8Array, at: number): number {
  return bytes[at] as number;
}

function tableEntry(table: number, index: number): number {
  return tables[table * 256 + index] as number;
}

function buildTables(): Int32Array {
  const built = new Int32Array(8 * 256);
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
