import { crc32c } from "node:zlib";

// Missing from @types/node 26.6.
declare module "node:zlib" {
  function crc32c(data: NodeJS.ArrayBufferView): number;
}

/**
 * The checksum that LevelDB puts on blocks and log records: a CRC-32C, masked so that the checksum of data that holds
 * checksums stays useful.
 */
export function checksumOf(bytes: Uint8Array, start: number, end: number): number {
  const crc = crc32c(bytes.subarray(start, end));
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}
