/**
 * Compares two keys by Unicode code point, the order in which all stores list keys (R5). Returns a negative number,
 * zero or a positive number.
 */
export function compareByCodePoint(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let index = 0;
  while (index < shorter && a.charCodeAt(index) === b.charCodeAt(index)) index++;
  if (index === shorter) return a.length - b.length;
  return codeUnitRank(a.charCodeAt(index)) - codeUnitRank(b.charCodeAt(index));
}

/** Whether a key is above an exclusive lower bound. An undefined bound means no limit. */
export function isAboveBound(key: string, bound: string | undefined): boolean {
  return bound === undefined || compareByCodePoint(key, bound) > 0;
}

/** Whether a key is at or below an inclusive upper bound. An undefined bound means no limit. */
export function isAtOrBelowBound(key: string, bound: string | undefined): boolean {
  return bound === undefined || key === bound || compareByCodePoint(key, bound) <= 0;
}

/** Whether the keys are strictly ascending and above `after`. */
export function isAscending(keys: readonly string[], after: string | undefined): boolean {
  return keys.every((key, index) => isAboveBound(key, index === 0 ? after : keys[index - 1]));
}

/** UTF-16 encodes code points above U+FFFF as surrogates, which are below U+E000 but must sort last. */
function codeUnitRank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}
