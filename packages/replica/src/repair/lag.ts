import type { Member } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { MemberReplicationLag, ReplicationLag } from "../api/replication-lag.ts";

/** The lag of a member that has not reported it yet. */
const unreportedLag: ReplicationLag = { isBehind: false, missing: 0, comparedMs: undefined };

/** Tracks the lag that other members last reported, and whether they respond. */
export class LagTracker {
  readonly #clock: Pick<Clock, "now">;
  readonly #reported = new Map<StoreId, { readonly standing: ReplicationLag; readonly atMs: number }>();
  /**
   * Unlike `Peers`, this forgets a store when comparisons with it end, so that its earlier frames do not cause an
   * obsolete request to be retried.
   */
  readonly #lastFrames = new Map<StoreId, { process: ProposerId; atMs: number }>();
  /** The stores that did not answer the last request, each with its last known process. */
  readonly #unresponsive = new Map<StoreId, ProposerId | undefined>();

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  recordLag(store: StoreId, lag: ReplicationLag): void {
    this.#reported.set(store, { standing: lag, atMs: this.#clock.now() });
  }

  /** Records that a frame arrived from this store and process. */
  recordFrame({ store, process }: { readonly store: StoreId; readonly process: ProposerId }): void {
    const known = this.#lastFrames.get(store);
    const atMs = this.#clock.now();
    if (known === undefined) this.#lastFrames.set(store, { process, atMs });
    else [known.process, known.atMs] = [process, atMs];
  }

  /** Whether a frame has arrived from this store since `sinceMs`. */
  hasReceivedSince(store: StoreId, sinceMs: number): boolean {
    return (this.#lastFrames.get(store)?.atMs ?? 0) > sinceMs;
  }

  /** Records whether a store responded. If it did after being unresponsive, returns whether its process is the same. */
  recordResponsiveness(store: StoreId, hasResponded: boolean): "same" | "new" | undefined {
    const process = this.#lastFrames.get(store)?.process;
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

  /** Whether a store did not answer the last request. */
  isUnresponsive(store: StoreId): boolean {
    return this.#unresponsive.has(store);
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
    for (const known of [this.#reported, this.#lastFrames, this.#unresponsive]) {
      for (const store of known.keys()) if (!stores.includes(store)) known.delete(store);
    }
  }
}
