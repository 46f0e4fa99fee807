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

/**
 * The numbers that decide which node does a piece of work, and how long other nodes wait for it. Safety depends on none
 * of them, and any release may change them. `docs/internals/tuning.md` describes the policies.
 */
export const placementTuning = {
  /** The round-trip time up to which a member is near. Forwarding to it costs less than competing with it for ballots. */
  nearMs: 10,
  /** Conditional accepts add up to this many serial syncs, so they are used only if a round trip takes longer (R50). */
  syncsPerRoundTripMin: 2,
  /** Something is slow if it takes this many times as long as expected. */
  slowFactor: 2,
  /** How long a member's shortest round trip, or its timeout, is remembered. */
  historyMs: 10_000,
  /** Contention is remembered for this long, or for `windowPhases` phases. The window must span several transactions. */
  windowMsMin: 1_000,
  /** The length of the contention window on a slow network, in Paxos phases. */
  windowPhases: 50,
  /** A node takes a key over after this many consecutive operations without another user. */
  takeoverStreak: 3,
  /** The same, once it has competed for the key. One of several users rarely reaches it by chance. */
  sharedTakeoverStreak: 12,
  /** The number of keys whose use is remembered. */
  keysMax: 16_384,
  /** The shortest timeout for a member that sends nothing. */
  timeoutMsMin: 30,
  /** The longest timeout for a member that sends nothing, unless it is slow or distant. */
  timeoutMsMax: 80,
  /** The ratio of a timeout to the expected latency. */
  timeoutFactor: 4,
  /** The weight of a new sample in the average latency of forwarded writes. */
  latencyWeight: 0.2,
  /** The assumed rate at which a member receives, replicates and syncs a large forwarded write: 10 MB/s. */
  bytesPerMs: 10_000,
  /** The most extra time that large writes get. It also delays the takeover from a failed member. */
  transferMsMax: 200,
  /** The number of Paxos phases that a transaction takes if it waits for one other to finish. */
  transactionPhases: 8,
  /** The share of a time limit that may be spent waiting for others. The rest is kept for doing the work. */
  waitFraction: 0.5,
  /** The interval at which hints to clients and other members are renewed, and after which a message is overdue. */
  refreshMs: 200,
  /** The share of a node's rounds that another member must run before clients are directed to it. */
  dominantShare: 0.67,
} as const;
