import type { NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
/** A store's own estimate of its replication lag (R29). */
export interface ReplicationLag {
  /**
   * Whether the store may be missing data, because it is still copying or has not been compared with the other members
   * since it was opened.
   */
  readonly isBehind: boolean;
  /** The number of registers that the store is known to be missing. */
  readonly missing: number;
  /**
   * The milliseconds since the store last finished a comparison with a majority, or undefined if it has not since it
   * was opened.
   */
  readonly comparedMs: number | undefined;
}

/** The last known replication lag of a member. */
export interface MemberReplicationLag extends ReplicationLag {
  /** The member's name. */
  readonly node: NodeId;
  /** The member's store id. */
  readonly store: StoreId;
  /** Whether the member responded to the last request. If not, the other fields are from an earlier response. */
  readonly answers: boolean;
}
