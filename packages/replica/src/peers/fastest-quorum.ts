import { type StoreId, isQuorum } from "@quorate/synod";
import { tuning } from "../api/tuning.ts";
import type { Clock } from "../api/ports.ts";
import type { Peers } from "./peers.ts";
import type { Hedge, InTime, QuorumContext } from "./phase.ts";
import type { Phases, ReadOptions, ReadResult } from "./phases.ts";

const { nearMs, refreshMs } = tuning;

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
    if (clock.now() >= this.#selectAtMs) {
      this.#selectAtMs = clock.now() + refreshMs;
      const near = this.#nearStores(all);
      if (isQuorum(all.quorum, near)) return this.#readAndSelect(all, near, key, options);
      this.#selection = undefined;
    }
    const hedge = this.#selection?.all === all ? this.#selection : undefined;
    return phases.read(all, key, { deadline: options.deadline, cached: options.cached, hedge });
  }

  /** Between distant members, the first of several replies gains more time than their messages cost. */
  #nearStores({ members }: QuorumContext): StoreId[] {
    const { peers } = this.#options;
    return members.map(({ store }) => store).filter((store) => (peers.roundTripMsOf(store) ?? 0) <= nearMs);
  }

  async #readAndSelect(
    all: QuorumContext,
    near: readonly StoreId[],
    key: string,
    options: Options,
  ): Promise<InTime<ReadResult>> {
    const { clock, phases } = this.#options;
    const startedAtMs = clock.now();
    const stores: StoreId[] = [];
    const onResponse = (store: StoreId, counts: boolean): void =>
      void (counts && near.includes(store) && stores.push(store));
    const verdict = await phases.read(all, key, { ...options, onResponse });
    const isPrompt = clock.now() - startedAtMs <= phases.replyMs / 2;
    const first = all.members.filter(({ store }) => stores.includes(store));
    const others = all.members.filter((member) => !first.includes(member));
    const saves = others.length > 0 && isQuorum(all.quorum, stores);
    const onUsed = (): void => void (this.#selection = undefined);
    this.#selection = saves && isPrompt ? { all, first, others, onUsed } : undefined;
    return verdict;
  }
}
