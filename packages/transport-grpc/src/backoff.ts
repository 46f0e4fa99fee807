import type { Random } from "@quorate/replica";
import type { TransportLimits } from "./options.ts";

/**
 * Returns the delay after the n-th consecutive failure (n ≥ 1): exponential up to the maximum, then randomly reduced by
 * up to half.
 */
export function backoffMs(failures: number, { backoffMinMs, backoffMaxMs }: TransportLimits, random: Random): number {
  // Jitter keeps peers that lost the same node from reconnecting simultaneously.
  const ceiling = Math.min(backoffMaxMs, backoffMinMs * 2 ** Math.min(failures - 1, 30));
  return ceiling * (0.5 + random.uint32() / 2 ** 33);
}
