import type { StoreId } from "@quorate/synod";

/**
 * How other nodes use some keys, as seen by the node that runs the operations on them.
 *
 * - `alone`: no other node has used them recently.
 * - `shared`: another node used one of them last, or recently.
 * - `contended`: another node is using one of them at the same time.
 */
export type KeySharing = "alone" | "shared" | "contended";

/** Decides which node does a piece of work. Every answer is a hint: any node may do any work at any time. */
export interface Placement {
  /** How long contention is remembered. It grows with the latency of a Paxos phase. */
  readonly windowMs: number;
  /** The time to allow for one transaction. It grows with the latency of a Paxos phase. */
  readonly transactionMs: number;
  /**
   * Returns the voter at which shared keys gather, which may be this node: the responsive one with the lowest store id,
   * except for those that are much farther from a quorum than another.
   */
  preferred(): StoreId;
  /** Whether this node has recently competed with another for the key, or would encounter its lock now. */
  isContended(key: string): boolean;
  /**
   * Returns the member that should run a transaction on these keys, or undefined for this node. That is the member that
   * holds their promises, or the preferred voter if several do or a key is contended.
   */
  ownerOf(keys: readonly string[]): StoreId | undefined;
  /**
   * Returns how many voters try before this node to do the background work for a key, or undefined if this node is not a
   * voter. Voters are ranked by ascending `scoreOf`, which must be the same function on all of them.
   */
  rankOf(key: string, scoreOf?: (key: string, store: StoreId) => string | number): number | undefined;
  /** Whether another voter has sent nothing for two contention windows, although voters check each other every second. */
  isSilent(store: StoreId): boolean;
  /** Records that this node runs a transaction for the member `user`, by default itself. Returns what to report to it. */
  recordUse(keys: readonly string[], user?: StoreId): KeySharing;
  /** Records what another member reported when it ran a transaction of this node. */
  recordReport(keys: readonly string[], sharing: KeySharing): void;
}
