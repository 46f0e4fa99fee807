import type { Member } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { MemberReplicationLag, ReplicationLag } from "../api/standing.ts";

/** The lag of a member that has not reported it yet. */
const unheard: ReplicationLag = { isBehind: false, missing: 0, comparedMs: undefined };

/** Tracks the lag that other members last reported, and whether they respond. */
export class LagTracker {
  readonly #clock: Pick<Clock, "now">;
  readonly #told = new Map<StoreId, { readonly standing: ReplicationLag; readonly atMs: number }>();
  readonly #heard = new Map<StoreId, { process: ProposerId; atMs: number }>();
  /** The stores that did not answer the last request, each with its last known process. */
  readonly #silent = new Map<StoreId, ProposerId | undefined>();

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  tells(store: StoreId, standing: ReplicationLag): void {
    this.#told.set(store, { standing, atMs: this.#clock.now() });
  }

  /** Records that a frame arrived from this store and process. */
  hears({ store, process }: { readonly store: StoreId; readonly process: ProposerId }): void {
    const [known, atMs] = [this.#heard.get(store), this.#clock.now()];
    if (known === undefined) this.#heard.set(store, { process, atMs });
    else [known.process, known.atMs] = [process, atMs];
  }

  /** Whether a frame has arrived from this store since `sinceMs`. */
  hasHeard(store: StoreId, sinceMs: number): boolean {
    return (this.#heard.get(store)?.atMs ?? 0) > sinceMs;
  }

  /** Records whether a store responded. If it did after being unresponsive, returns whether its process is the same. */
  answers(store: StoreId, isThere: boolean): "same" | "new" | undefined {
    const process = this.#heard.get(store)?.process;
    const isSilent = this.#silent.has(store);
    if (!isThere) {
      if (!isSilent) this.#silent.set(store, process);
      return undefined;
    }
    if (!isSilent) return undefined;
    const before = this.#silent.get(store);
    this.#silent.delete(store);
    return before === undefined || before === process ? "same" : "new";
  }

  of({ node, store }: Pick<Member, "node" | "store">): MemberReplicationLag {
    const told = this.#told.get(store);
    const answers = told !== undefined && !this.#silent.has(store);
    if (told === undefined) return { node, store, ...unheard, answers };
    const { comparedMs } = told.standing;
    const sinceMs = this.#clock.now() - told.atMs;
    return {
      node,
      store,
      ...told.standing,
      comparedMs: comparedMs === undefined ? undefined : Math.round(comparedMs + sinceMs),
      answers,
    };
  }

  /** Forgets the stores that are no longer members. */
  keep(stores: readonly StoreId[]): void {
    for (const known of [this.#told, this.#heard, this.#silent]) {
      for (const store of known.keys()) if (!stores.includes(store)) known.delete(store);
    }
  }
}
