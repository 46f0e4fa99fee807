import { type StoreId, isQuorum } from "@quorate/synod";
import { placementTuning } from "../api/placement.ts";
import type { Clock } from "../api/ports.ts";
import type { Peers } from "./peers.ts";
import type { InTime, QuorumContext } from "./phase.ts";
import type { Phases, ReadOptions, ReadResult } from "./phases.ts";

const { nearMs, refreshMs } = placementTuning;

export interface FastestQuorumOptions {
  readonly clock: Pick<Clock, "now">;
  readonly peers: Pick<Peers, "roundTripMsOf">;
  readonly phases: Pick<Phases, "read" | "replyMs">;
  readonly currentConfiguration: { dataQuorumContext(): QuorumContext };
}

type Options = Pick<ReadOptions, "deadline" | "cached">;

/**
 * Sends quorum reads only to the members that replied first to a recent one, because a read ignores later replies. If
 * they are late, the read is repeated with all members. The quorum that a read needs is the same either way (R8).
 */
export class FastestQuorum {
  readonly #options: FastestQuorumOptions;
  #selection: { readonly all: QuorumContext; readonly fastest: QuorumContext } | undefined;
  #selectAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: FastestQuorumOptions) {
    this.#options = options;
  }

  read(all: QuorumContext, key: string, options: Options): Promise<InTime<ReadResult>> {
    const { clock, phases, currentConfiguration } = this.#options;
    const nowMs = clock.now();
    if (nowMs >= this.#selectAtMs) return this.#readAndSelect(all, key, options);
    if (this.#selection?.all !== all) return phases.read(all, key, options);
    const briefly = { deadline: Math.min(options.deadline, nowMs + phases.replyMs), cached: options.cached };
    return phases.read(this.#selection.fastest, key, briefly).then((verdict) => {
      if (verdict.kind !== "late") return verdict;
      this.#selection = undefined;
      return all === currentConfiguration.dataQuorumContext() ? phases.read(all, key, options) : verdict;
    });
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
    const members = all.members.filter(({ store }) => stores.includes(store));
    const saves = members.length < all.members.length && isQuorum(all.quorum, stores);
    this.#selection = saves && isNear && isPrompt ? { all, fastest: { ...all, members } } : undefined;
    return verdict;
  }
}
