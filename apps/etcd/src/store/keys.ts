import { asBuffer } from "../wire/codec.ts";

/** The keys from `start` up to but excluding `end`, or without an upper bound. */
export interface KeyRange {
  readonly start: string;
  readonly end: string | undefined;
}

/** Sorts after every key, whose characters are bytes. */
export const endOfKeys = "\u0100";

/** Converts a key to a string with one character per byte, so that string order is byte order. */
export function toKey(bytes: Uint8Array): string {
  return asBuffer(bytes).toString("latin1");
}

/** The inverse of {@link toKey}. */
export function fromKey(key: string): Uint8Array {
  return Buffer.from(key, "latin1");
}

/** In a request, an empty end selects one key, and a zero byte selects all keys from the start. */
export function toKeyRange({ key, rangeEnd }: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array }): KeyRange {
  const [start, end] = [toKey(key), toKey(rangeEnd)];
  return { start, end: end === "\0" ? undefined : end || `${start}\0` };
}

export function contains({ start, end }: KeyRange, key: string): boolean {
  return key >= start && (end === undefined || key < end);
}
