import type { StoreId } from "@quorate/synod";
import type { Witness } from "./witness.ts";

/**
 * Whether a store has durably adopted this epoch or a later one. A store that skipped the epoch never stored its
 * configuration entry (T3).
 */
export function hasReached({ stores }: Witness, store: StoreId, epoch: number): boolean {
  return (stores.get(store)?.configuration?.epoch ?? 0) >= epoch;
}
