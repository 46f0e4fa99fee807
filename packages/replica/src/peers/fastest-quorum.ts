import { type StoreId, isQuorum } from "@quorate/synod";
import { placementTuning } from "../api/placement.ts";
import type { Clock } from "../api/ports.ts";
import type { Hedge } from "./hedged-delivery.ts";
import type { Peers } from "./peers.ts";
import type { InTime, QuorumContext } from "./phase.ts";
import type { Phases, ReadOptions, ReadResult } from "./phases.ts";

const { nearMs, refreshMs } = placementTuning;

export interface FastestQuorumOptions {
  readonly clock: Pick<Clock, "now">;
  readonly peers: Pick<Peers, "roundTripMsOf">;
  readonly phases: Pick<Phases, "read" | "replyMs">;
}

type Options = Pick<ReadOptions, "deadline" | "cached">;

/**
 * Sends quorum reads only to the members that replied first to a recent one, because a read ignores later replies. If
 * they are late, the others are asked too. The quorum that a read needs is the same either way (R8).
 */
export class FastestQuorum {
  readonly #options: FastestQuorumOptions;
  #selection: (Hedge & { readonly all: QuorumContext }) | undefined;
  #selectAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: FastestQuorumOptions) {
    this.#options = options;
  }

  read(all: QuorumContext, key: string, options: Options): Promise<InTime<ReadResult>> {
    const { clock, phases } = this.#options;
    if (clock.now() >= this.#selectAtMs) return this.#readAndSelect(all, key, options);
    const hedge = this.#selection?.all === all ? this.#selection : undefined;
    return phases.read(all, key, { deadline: options.deadline, cached: options.cached, hedge });
  }

  async #readAndSelect(all: QuorumContext, key: string, options: Options): Promise<InTime<ReadResult>> {
    const { clock, phases, peers } = this.#options;
    const startedAtMs = clock.now();
    this.#selectAtMs = startedAtMs + refreshMs;
    const stores: StoreId[] = [];
    const onResponse = (store: StoreId, counts: boolean): void => void (counts && stores.push(store));
    const verdict = await phases.read(all, key, { ...options, onResponse });
    // Between distant members, the first of several replies gains more time than their messages cost.
    const isNear = stores.every((store) => (peers.roundTripMsOf(store) ?? 0) <= nearMs);
    const isPrompt = clock.now() - startedAtMs <= phases.replyMs / 2;
    const first = all.members.filter(({ store }) => stores.includes(store));
    const others = all.members.filter((member) => !first.includes(member));
    const saves = others.length > 0 && isQuorum(all.quorum, stores);
    const onUsed = (): void => void (this.#selection = undefined);
    this.#selection = saves && isNear && isPrompt ? { all, first, others, onUsed } : undefined;
    return verdict;
  }
}
