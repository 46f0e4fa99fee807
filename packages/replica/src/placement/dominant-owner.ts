import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { placementTuning } from "../api/placement-tuning.ts";
import type { Clock } from "../api/ports.ts";

/** Rounds are counted in windows of `refreshMs`, and the result of one window holds during the next. */
const { refreshMs: windowMs, dominantShare, sharedTakeoverStreak } = placementTuning;

/** Finds the member that applies most of this node's writes, so that clients can send their writes there directly. */
export class DominantOwner {
  readonly #clock: Pick<Clock, "now">;
  /** The rounds that each member ran for this node in the current window. */
  readonly #forwarded = new Map<StoreId, { readonly member: Member; rounds: number }>();
  #rounds = 0;
  #windowEndMs: number = Number.NEGATIVE_INFINITY;
  #member: Member | undefined;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  /** The member that applied most of this node's writes in the previous time window, if any. */
  get member(): Member | undefined {
    this.#advanceWindow();
    return this.#member;
  }

  /** Counts a round in which this node applied its own writes. It does not read the clock, because it is on the hot path. */
  recordLocalRound(): void {
    this.#rounds++;
  }

  /** Counts a round in which another member applied this node's writes. */
  recordForwardedRound(member: Member): void {
    this.#advanceWindow();
    this.#rounds++;
    const counted = this.#forwarded.get(member.store);
    if (counted === undefined) this.#forwarded.set(member.store, { member, rounds: 1 });
    else counted.rounds++;
  }

  #advanceWindow(): void {
    const nowMs = this.#clock.now();
    if (nowMs < this.#windowEndMs) return;
    // Fewer rounds may just precede a takeover. Under so light a load, forwarding also costs little, and hides that
    // member's failure from the clients.
    const needed = Math.max(sharedTakeoverStreak + 1, dominantShare * this.#rounds);
    const dominant = [...this.#forwarded.values()].find(({ rounds }) => rounds >= needed);
    this.#member = nowMs < this.#windowEndMs + windowMs ? dominant?.member : undefined;
    this.#forwarded.clear();
    this.#rounds = 0;
    this.#windowEndMs = nowMs + windowMs;
  }
}
