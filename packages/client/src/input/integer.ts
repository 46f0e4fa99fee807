import { safeInteger } from "@quorate/protos/calls";

/** Converts a received uint64. Returns Infinity above 2^53 - 1 instead of rounding; no real count gets that large. */
export function parseUint64(received: string): number {
  return safeInteger(received) ?? Number.POSITIVE_INFINITY;
}
