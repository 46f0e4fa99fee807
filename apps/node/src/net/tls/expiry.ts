const soonMs = 14 * 86_400_000;
const authoritySoonMs = 12 * 3_600_000;

/** Whether renewal is overdue: less than two weeks remain, and less than a fifth of the lifetime. */
export function endsSoon(fromMs: number, untilMs: number, nowMs: number): boolean {
  return untilMs - nowMs < Math.min(soonMs, (untilMs - fromMs) / 5);
}

/** A CA takes hours to replace on every node, however short its own lifetime is. */
export function authorityEndsSoon(fromMs: number, untilMs: number, nowMs: number): boolean {
  return untilMs - nowMs < authoritySoonMs || endsSoon(fromMs, untilMs, nowMs);
}
