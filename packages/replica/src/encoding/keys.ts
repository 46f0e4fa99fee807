import { compareByCodePoint } from "@quorate/membership";
import { notAppliedError } from "../api/error.ts";
import type { KeyRange } from "../api/listing.ts";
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

export { isAtOrBelowBound as isAtOrBelow } from "@quorate/membership/internal";

/** The highest code point, and the surrogate range. */
const codePointMax = 0x10ffff;
const [firstSurrogate, afterSurrogates] = [0xd800, 0xe000];

/** Returns the range of all keys that start with `prefix`. */
export function withPrefix(prefix: string): KeyRange {
  return { from: prefix, end: prefixUpperBound(prefix) };
}

export function isInRange(key: string, { from, end }: KeyRange): boolean {
  return compareKeys(key, from) >= 0 && (end === undefined || compareKeys(key, end) < 0);
}

/** Returns the smallest key that is greater than `key`. */
export function keyAfter(key: string): string {
  return `${key}\u0000`;
}

/** Returns a string just below this key, so that a listing that starts after it includes the key. */
export function cursorBefore(key: string): string {
  const points = Array.from(key);
  const [point, before] = [points.at(-1)?.codePointAt(0), points.slice(0, -1).join("")];
  // No string sorts between `before` and `before` followed by NUL.
  if (point === undefined || point === 0) return before;
  const lower = point === afterSurrogates ? firstSurrogate - 1 : point - 1;
  return `${before}${String.fromCodePoint(lower, codePointMax)}`;
}

/** Returns the exclusive upper bound of the keys with a prefix, or undefined if there is none. */
function prefixUpperBound(prefix: string): string | undefined {
  const points = Array.from(prefix);
  while (points.at(-1)?.codePointAt(0) === codePointMax) points.pop();
  const point = points.pop()?.codePointAt(0);
  if (point === undefined) return undefined;
  return `${points.join("")}${String.fromCodePoint(point === firstSurrogate - 1 ? afterSurrogates : point + 1)}`;
}
