const soonMs = 14 * 86_400_000;
const authoritySoonMs = 12 * 3_600_000;

/** Whether renewal is overdue: less than two weeks remain, and less than a fifth of the lifetime. */
export function expiresSoon(fromMs: number, untilMs: number, nowMs: number): boolean {
  return untilMs - nowMs < Math.min(soonMs, (untilMs - fromMs) / 5);
}

/**
 * Whether a CA's renewal is overdue. At least 12 hours are allowed, because replacing a CA on every node takes hours
 * however short its lifetime is.
 */
export function authorityExpiresSoon(fromMs: number, untilMs: number, nowMs: number): boolean {
  return untilMs - nowMs < authoritySoonMs || expiresSoon(fromMs, untilMs, nowMs);
}
