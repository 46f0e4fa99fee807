import { readVarint, varintLength, writeVarint } from "@quorate/varint";
import type { BackupEntry } from "@quorate/replica/internal";
import { corruptBackupError } from "./backup-error.ts";

/** A register in a backup. An entry without a payload was deleted after the full backup. */
export type Entry = BackupEntry | DeletedEntry;

export interface DeletedEntry {
  readonly key: string;
  readonly payload: undefined;
}

/** The approximate size of a compression block. */
export const blockBytes: number = 1024 * 1024;

const kindDeleted = 0;
const kindPlain = 1;
const kindTagged = 2;

/** The approximate encoded size of an entry. */
export function sizeOf(entry: Entry): number {
  const key = entry.key.length + 8;
  return entry.payload === undefined ? key : key + entry.payload.length + (entry.tag?.length ?? 0);
}

export function encodeBlock(entries: readonly Entry[]): Buffer {
  const block = Buffer.allocUnsafe(entries.reduce((sum, entry) => sum + encodedLengthMax(entry), 0));
  let at = 0;
  const writeString = (value: string): void => {
    const length = Buffer.byteLength(value);
    at = writeVarint(block, length, at);
    at += block.write(value, at);
  };
  for (const entry of entries) {
    writeString(entry.key);
    if (entry.payload === undefined) {
      block[at++] = kindDeleted;
      continue;
    }
    const { payload, version, tag } = entry;
    block[at++] = tag === undefined ? kindPlain : kindTagged;
    at = writeVarint(block, version, at);
    if (tag !== undefined) writeString(tag);
    at = writeVarint(block, payload.length, at);
    block.set(payload, at);
    at += payload.length;
  }
  return block.subarray(0, at);
}

function encodedLengthMax(entry: Entry): number {
  const key = 3 * entry.key.length + 9;
  return entry.payload === undefined ? key : key + entry.payload.length + 3 * (entry.tag?.length ?? 0) + 3 * 8;
}

/** Decodes a block. Payloads are views of its buffer. */
export function decodeBlock(block: Buffer): readonly Entry[] {
  const entries: Entry[] = [];
  let at = 0;
  const readNumber = (): number => {
    const value = readVarint(block, at, block.length);
    if (value < 0) throw corruptBackupError("a block contains an invalid varint");
    at += varintLength(value);
    return value;
  };
  const readBytes = (): Buffer => {
    const length = readNumber();
    if (length > block.length - at) throw corruptBackupError("a block ends in the middle of an entry");
    at += length;
    return block.subarray(at - length, at);
  };
  while (at < block.length) {
    const key = readBytes().toString();
    const kind = readNumber();
    if (kind === kindDeleted) {
      entries.push({ key, payload: undefined });
      continue;
    }
    if (kind > kindTagged) throw corruptBackupError(`an entry has the unknown kind ${kind}`);
    const version = readNumber();
    const tag = kind === kindTagged ? readBytes().toString() : undefined;
    const payload = readBytes();
    entries.push(tag === undefined ? { key, payload, version } : { key, payload, version, tag });
  }
  return entries;
}
