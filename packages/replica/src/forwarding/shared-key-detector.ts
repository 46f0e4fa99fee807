import { type Configuration, type Member, votersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { Peers } from "../peers/peers.ts";

/** The round-trip time up to which it makes no difference to clients which of two nodes applies their operations. */
const nearbyMs = 2;

/** A node takes over a key after this many consecutive operations without another writer. */
const streakMax = 3;

/**
 * The number of consecutive operations after which a node takes over a key when several nodes write the same keys. One
 * of them rarely reaches it by chance.
 */
const sharedStreakMax = 12;

/** Keys count as shared if more than this fraction of the local changes follow a change by another node. */
const sharedFraction = 1 / 3;
/**
 * The weight of one sample in the moving average of the contended fraction of changes, and the minimum number of
 * samples.
 */
const sampleWeight = 1 / 256;
const samplesMin = 16;
/** A node that makes less than this fraction of an equal share of the writes leaves shared keys to other nodes. */
const fairShare = 2 / 3;

/**
 * A node that declines to take over keys `declinedMax` times in a row is not chosen as their proposer for `declinedMs`.
 */
const declinedMax = 3;
const declinedMs = 1_000;
/** How long a node that timed out is not chosen as the proposer for shared keys. */
const timeoutPenaltyMs = 10_000;

/**
 * Detects whether several nodes write the same keys. If so, one preferred proposer takes over these keys, and the
 * others forward to it. Writes from all nodes are then sent and synced in a few large frames and batches, which halves
 * their cost.
 */
export class SharedKeyDetector {
  readonly #self: StoreId;
  readonly #peers: Pick<Peers, "roundTripMsOf" | "isUnresponsive">;
  readonly #clock: Pick<Clock, "now">;
  #fraction = 0;
  #samples = 0;
  readonly #declined = new Map<StoreId, { times: number; untilMs: number }>();

  constructor(self: StoreId, peers: Pick<Peers, "roundTripMsOf" | "isUnresponsive">, clock: Pick<Clock, "now">) {
    this.#self = self;
    this.#peers = peers;
    this.#clock = clock;
  }

  /** Records a local change. `isAlone` is true if the previous change of the key also came from this node. */
  recordChange(isAlone: boolean): void {
    // The first samples are weighted equally, so that the average starts near its true value instead of rising from
    // zero.
    this.#fraction += ((isAlone ? 0 : 1) - this.#fraction) * Math.max(sampleWeight, 1 / ++this.#samples);
  }

  get isShared(): boolean {
    return this.#samples >= samplesMin && this.#fraction > sharedFraction;
  }

  /**
   * Whether this node may become the proposer for keys that several nodes write. A node that rarely writes them sees
   * nearly every write as contended, and the frequent writers would take the keys back.
   */
  mayOwnSharedKeys(members: number): boolean {
    return this.isShared && this.#fraction < 1 - fairShare / members;
  }

  /**
   * Returns the preferred proposer, which may be this node, for a shared key whose promise `owner` holds. Nodes that
   * are close to each other all choose the same one. Returns undefined if the key should stay with `owner`.
   */
  preferredProposerFor(owner: Member, configuration: Configuration): Member | undefined {
    if (!this.isShared || !this.#isNearby(owner.store)) return undefined;
    const members = votersOf(configuration);
    let first = owner;
    for (const member of members) {
      if (member.store < first.store && this.#isEligible(member.store, members.length)) first = member;
    }
    return first === owner ? undefined : first;
  }

  /** Returns the number of consecutive local operations after which this node takes a key over from `owner`. */
  streakMax(owner: StoreId): number {
    return this.isShared && this.#isNearby(owner) ? sharedStreakMax : streakMax;
  }

  /** Records whether a member agreed to become the proposer for a key. */
  recordTakeoverResponse(store: StoreId, agreed: boolean): void {
    if ((this.#declined.get(store)?.untilMs ?? 0) > this.#clock.now()) return;
    if (agreed) return void this.#declined.delete(store);
    const times = (this.#declined.get(store)?.times ?? 0) + 1;
    const untilMs = times < declinedMax ? 0 : this.#clock.now() + declinedMs;
    this.#declined.set(store, { times, untilMs });
  }

  /**
   * Records that a member timed out. It is not chosen as the proposer for shared keys for a while, even if it responds
   * to other requests.
   */
  recordTimeout(store: StoreId): void {
    this.#declined.set(store, { times: declinedMax, untilMs: this.#clock.now() + timeoutPenaltyMs });
  }

  #isNearby(store: StoreId): boolean {
    return (this.#peers.roundTripMsOf(store) ?? Number.POSITIVE_INFINITY) <= nearbyMs;
  }

  #isEligible(store: StoreId, members: number): boolean {
    if (store === this.#self) return this.mayOwnSharedKeys(members);
    if (!this.#isNearby(store) || this.#peers.isUnresponsive(store)) return false;
    const declined = this.#declined.get(store);
    return declined === undefined || declined.untilMs <= this.#clock.now();
  }
}
