import type { Random } from "@quorate/replica";

/** `length` random bytes in base64url. */
export function randomId(random: Random, length: number): string {
  return randomBytes(random, length).toString("base64url");
}

/** A version 4 UUID. */
export function randomUuid(random: Random): string {
  const bytes = randomBytes(random, 16);
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

function randomBytes(random: Random, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  for (let index = 0; index < length; index++) bytes[index] = random.uint32() & 0xff;
  return bytes;
}
