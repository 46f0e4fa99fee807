import type { StoreId } from "@quorate/synod";
import type { ClusterObserver } from "./cluster-observer.ts";

/**
 * Whether a store has durably adopted this epoch or a later one. A store that skipped the epoch never stored its
 * configuration entry (T3).
 */
export function hasReachedEpoch({ stores }: ClusterObserver, store: StoreId, epoch: number): boolean {
  return (stores.get(store)?.configuration?.epoch ?? 0) >= epoch;
}
