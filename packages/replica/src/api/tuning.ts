/**
 * The numbers that decide which node does a piece of work, and how long other nodes wait for it. Safety depends on none
 * of them, and any release may change them. `docs/internals/tuning.md` describes the policies.
 */
export const tuning = {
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
