import { compareKeys as compareByCodePoint } from "@quorate/synod/store";

export { compareByCodePoint };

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
