import type { Member } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { MemberReplicationLag, ReplicationLag } from "../api/replication-lag.ts";
import type { Peers } from "../peers/peers.ts";

/** The lag of a member that has not reported it yet. */
const unreportedLag: ReplicationLag = { isBehind: false, missing: 0, comparedMs: undefined };

/** Tracks the lag that other members last reported, and whether they respond. */
export class LagTracker {
  readonly #clock: Pick<Clock, "now">;
  readonly #peers: Pick<Peers, "processOf">;
  readonly #reported = new Map<StoreId, { readonly standing: ReplicationLag; readonly atMs: number }>();
  /** The stores that did not answer the last request, each with its last known process. */
  readonly #unresponsive = new Map<StoreId, ProposerId | undefined>();

  constructor(clock: Pick<Clock, "now">, peers: Pick<Peers, "processOf">) {
    this.#peers = peers;
    this.#clock = clock;
  }

  recordLag(store: StoreId, standing: ReplicationLag): void {
    this.#reported.set(store, { standing, atMs: this.#clock.now() });
  }

  /** Records whether a store responded. If it did after being unresponsive, returns whether its process is the same. */
  recordResponsiveness(store: StoreId, hasResponded: boolean): "same" | "new" | undefined {
    const process = this.#peers.processOf(store);
    const wasUnresponsive = this.#unresponsive.has(store);
    if (!hasResponded) {
      if (!wasUnresponsive) this.#unresponsive.set(store, process);
      return undefined;
    }
    if (!wasUnresponsive) return undefined;
    const before = this.#unresponsive.get(store);
    this.#unresponsive.delete(store);
    return before === undefined || before === process ? "same" : "new";
  }

  lagOf({ node, store }: Pick<Member, "node" | "store">): MemberReplicationLag {
    const reported = this.#reported.get(store);
    if (reported === undefined) return { node, store, ...unreportedLag, answers: false };
    const { standing, atMs } = reported;
    const ageMs = this.#clock.now() - atMs;
    const comparedMs = standing.comparedMs === undefined ? undefined : Math.round(standing.comparedMs + ageMs);
    return { node, store, ...standing, comparedMs, answers: !this.#unresponsive.has(store) };
  }

  /** Forgets the stores that are no longer members. */
  retainOnly(stores: readonly StoreId[]): void {
    for (const known of [this.#reported, this.#unresponsive]) {
      for (const store of known.keys()) if (!stores.includes(store)) known.delete(store);
    }
  }
}
