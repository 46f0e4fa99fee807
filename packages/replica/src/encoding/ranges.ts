import type { KeyRange } from "../api/listing.ts";
import { compareKeys } from "./keys.ts";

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
