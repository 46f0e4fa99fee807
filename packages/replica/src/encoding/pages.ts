import type { ScanPage } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import type { StorePage } from "../api/ports.ts";

/**
 * Converts a store's page to a scan reply, omitting registers that hold only a promise. `total` is the number of
 * registers in the store.
 */
export function toScanPage({ entries, last }: StorePage, total: number, withValues: boolean): ScanPage {
  const keys: string[] = [];
  const ballots: Ballot[] = [];
  const values: Uint8Array[] = [];
  for (const [key, { accepted, value }] of entries) {
    if (value === undefined) continue;
    keys.push(key);
    ballots.push(accepted);
    if (withValues) values.push(value);
  }
  const end = last ? undefined : entries.at(-1)?.[0];
  return { keys, ballots, values: withValues ? values : undefined, end, total };
}
