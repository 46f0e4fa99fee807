import { type Configuration, type Member, votersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { Peers } from "../rounds/peers.ts";

/** Within this distance it does not matter to clients which of two nodes applies their operations. */
const closeMs = 2;

/** After this many operations of its own in a row, a node takes a key over that only it uses. */
const streakMax = 3;

/** If several nodes write the same keys, one of them rarely has this many consecutive operations by chance. */
const sharedStreakMax = 12;

/** Keys are shared where more than this part of the changes follow one of another node. */
const sharedPart = 1 / 3;
/** The weight of a change in that part, and how many it takes to judge. */
const weight = 1 / 256;
const notedMin = 16;
/** A node that makes less than this fraction of an equal share of the writes leaves shared keys to other nodes. */
const fairShare = 2 / 3;

/** A node that declined to gather this often in a row is not asked to for so long. */
const declinedMax = 3;
const declinedMs = 1_000;
/** Nor one that was silent, for so long. */
const lateMs = 10_000;

/**
 * Whether the nodes write the same keys. Then one of them gathers these keys, and the others forward to it: what comes from
 * everywhere travels and is synced in few large frames and batches then, which costs half as much.
 */
export class Sharing {
  readonly #self: StoreId;
  readonly #peers: Pick<Peers, "distanceOf" | "isGone">;
  readonly #clock: Pick<Clock, "now">;
  #part = 0;
  #noted = 0;
  readonly #declined = new Map<StoreId, { times: number; untilMs: number }>();

  constructor(self: StoreId, peers: Pick<Peers, "distanceOf" | "isGone">, clock: Pick<Clock, "now">) {
    this.#self = self;
    this.#peers = peers;
    this.#clock = clock;
  }

  /** A change of this node followed another one of it, or one of another node. */
  note(isAlone: boolean): void {
    // The first ones count alike: the part should not pass through all values on its way.
    this.#part += ((isAlone ? 0 : 1) - this.#part) * Math.max(weight, 1 / ++this.#noted);
  }

  get isShared(): boolean {
    return this.#noted >= notedMin && this.#part > sharedPart;
  }

  /**
   * Whether this node may become the owner of shared keys. A node that rarely writes them sees nearly every write as
   * contended, and the frequent writers would take the keys back.
   */
  mayGather(members: number): boolean {
    return this.isShared && this.#part < 1 - fairShare / members;
  }

  /**
   * The member that should gather what is shared with an owner, this node included: of those that are close to each other
   * always the same one. Undefined if the key stays where it is.
   */
  gathererFor(owner: Member, configuration: Configuration): Member | undefined {
    if (!this.isShared || !this.#isClose(owner.store)) return undefined;
    const members = votersOf(configuration);
    let first = owner;
    for (const member of members) {
      if (member.store < first.store && this.#isWilling(member.store, members.length)) first = member;
    }
    return first === owner ? undefined : first;
  }

  /** After this many operations of its own in a row, a node takes a key over from this owner. */
  streakMax(owner: StoreId): number {
    return this.isShared && this.#isClose(owner) ? sharedStreakMax : streakMax;
  }

  /** Records whether a member agreed to become the owner of a key. */
  answered(store: StoreId, isWilling: boolean): void {
    if ((this.#declined.get(store)?.untilMs ?? 0) > this.#clock.now()) return;
    if (isWilling) return void this.#declined.delete(store);
    const times = (this.#declined.get(store)?.times ?? 0) + 1;
    const untilMs = times < declinedMax ? 0 : this.#clock.now() + declinedMs;
    this.#declined.set(store, { times, untilMs });
  }

  /** Records that a member timed out. It is not chosen as an owner for a while, even if it answers other requests. */
  wasLate(store: StoreId): void {
    this.#declined.set(store, { times: declinedMax, untilMs: this.#clock.now() + lateMs });
  }

  #isClose(store: StoreId): boolean {
    return (this.#peers.distanceOf(store) ?? Number.POSITIVE_INFINITY) <= closeMs;
  }

  #isWilling(store: StoreId, members: number): boolean {
    if (store === this.#self) return this.mayGather(members);
    if (!this.#isClose(store) || this.#peers.isGone(store)) return false;
    const declined = this.#declined.get(store);
    return declined === undefined || declined.untilMs <= this.#clock.now();
  }
}
