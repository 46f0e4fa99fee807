import { compareByCodePoint } from "@quorate/membership";
import { notAppliedError } from "../api/error.ts";
import { encodeText } from "./text.ts";
/** Compares two keys by Unicode code point. Every store must list keys in this order, so that pages can be merged. */
export const compareKeys: (a: string, b: string) => number = compareByCodePoint;

/**
 * The prefix of the cluster's internal keys. They are never listed, copied as data, garbage-collected or written by
 * clients.
 */
export const reservedPrefix = "\u0000";

/** The key of the register that holds the cluster's configuration (R3, R9). */
export const configurationKey: string = `${reservedPrefix}configuration`;

/** All reserved keys are below this one, and all others above. */
export const reservedEnd: string = `${reservedPrefix}\u{10ffff}`;

/** Returns whether a key starts with {@link reservedPrefix}. */
export function isReserved(key: string): boolean {
  return key.startsWith(reservedPrefix);
}

/** Throws unless the key is valid for a client. */
export function checkKey(key: string, keyBytesMax: number): void {
  const invalidKeyError = (detail: string) => notAppliedError("INVALID_ARGUMENT", detail);
  // A key with an unpaired surrogate would have the same UTF-8 bytes as another key.
  if (!key.isWellFormed())
    throw invalidKeyError(`key must be well-formed Unicode, but ${JSON.stringify(key)} has an unpaired surrogate`);
  // A code unit takes at most three bytes, and most keys are short.
  if (key === "" || 3 * key.length > keyBytesMax) {
    const bytes = encodeText(key).length;
    if (bytes === 0 || bytes > keyBytesMax) {
      throw invalidKeyError(`key must be 1 to ${keyBytesMax} bytes of UTF-8, got ${bytes}`);
    }
  }
  if (isReserved(key)) throw invalidKeyError("this key is reserved for the cluster's internal use");
}

/** Whether a key is at or below the inclusive upper bound `end`, if there is one. */
export function isAtOrBelow(key: string, end: string | undefined): boolean {
  return end === undefined || compareKeys(key, end) <= 0;
}
