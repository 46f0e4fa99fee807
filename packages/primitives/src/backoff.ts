/** Returns `firstMs`, doubled once for each of `retries`, but at most `maxMs`. */
export function backoffMs(firstMs: number, retries: number, maxMs: number = Number.POSITIVE_INFINITY): number {
  // Without the limit, the power would reach Infinity, and 0 * Infinity is NaN.
  return Math.min(maxMs, firstMs * 2 ** Math.min(retries, 64));
}

/** Shortens a delay by up to `share` of it, so that retries spread out. `random` is in [0, 1). */
export function withJitter(delayMs: number, share: number, random: number): number {
  return delayMs * (1 - share + share * random);
}
