import type { Member } from "@quorate/membership";
import { storesIn } from "@quorate/membership/internal";
import { type Ballot, type Quorum, type StoreId, isQuorum } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { QuorumContext } from "../peers/phase.ts";
import type { Streams } from "../watch/streams.ts";

export interface SubscribedQuorumOptions
  extends Pick<Dependencies, "self" | "peers" | "latencyMs" | "roundMs" | "currentConfiguration"> {
  readonly streams: Pick<Streams, "runs" | "hasAcknowledged" | "requestAcknowledgement">;
}

/** Timers have no finer resolution. */
const tripMsMin = 2;

/** On shorter links a pause costs less than depending on every voter (L9). */
const distantMsMin = 10;

/** Nor is a voter awaited that is this many times as far away as a quorum. */
const detourMax = 3;

/** A quorum that includes the local store, and whose accepts this node has received without a gap (L1). */
export class SubscribedQuorum {
  readonly members: readonly Member[];
  readonly stores: readonly StoreId[];
  readonly asked: QuorumContext;
  /** Whether it was chosen to include every voter, so that a list needs no quiet moment (L9). */
  readonly isComplete: boolean;
  readonly #options: SubscribedQuorumOptions;
  readonly #runs: ReadonlyMap<StoreId, number>;

  /**
   * Chooses among the stores that have acknowledged subscription request `number`. It prefers those that `isFit`
   * accepts, and then the nearest. Returns undefined if they contain no quorum with the local store.
   */
  static choose(
    options: SubscribedQuorumOptions,
    number: number,
    isFit: (store: StoreId) => boolean,
  ): SubscribedQuorum | undefined {
    const { self, streams, peers, currentConfiguration } = options;
    const [runs, asked] = [streams.runs(number), currentConfiguration.dataQuorumContext()];
    if (!runs.has(self) || !isQuorum(asked.quorum, [...runs.keys()])) return undefined;
    const all = storesIn(asked.members);
    if (prefersAllVoters(options, isFit) && all.every((store) => runs.has(store)))
      return new SubscribedQuorum(options, asked, all, runs, true);
    const distanceOf = (store: StoreId) => peers.roundTripMsOf(store) ?? options.roundMs;
    const worstFirst = [...runs.keys()]
      .filter((store) => store !== self)
      .toSorted((a, b) => Number(isFit(a)) - Number(isFit(b)) || distanceOf(b) - distanceOf(a));
    return new SubscribedQuorum(options, asked, withoutNeedless(asked.quorum, self, worstFirst), runs, false);
  }

  private constructor(
    options: SubscribedQuorumOptions,
    asked: QuorumContext,
    stores: readonly StoreId[],
    runs: ReadonlyMap<StoreId, number>,
    isComplete: boolean,
  ) {
    this.isComplete = isComplete;
    this.#options = options;
    this.#runs = runs;
    this.asked = asked;
    this.stores = stores;
    this.members = asked.members.filter(({ store }) => stores.includes(store));
  }

  /** Whether no notification has been missed. A new epoch ends all subscriptions. */
  get isIntact(): boolean {
    return this.stores.every((store) => this.hasAcknowledged(store, 0));
  }

  hasAcknowledged(store: StoreId, number: number): boolean {
    return this.#options.streams.hasAcknowledged(store, this.#runs.get(store) ?? 0, number);
  }

  /** Whether the ballot is chosen if this quorum holds it (R8). */
  isTrusted({ epoch }: Ballot): boolean {
    const { context, since, trustedSince = since } = this.asked;
    return epoch >= trustedSince && epoch <= context.epoch;
  }

  /** The typical time in which all stores answer a request. */
  get tripMs(): number {
    return tripMsTo(this.#options, this.stores);
  }

  /** The time after which a store that has not answered is late. */
  get silenceMs(): number {
    return Math.max(this.#options.roundMs, 8 * this.tripMs);
  }
}

/** Whether a comparison of all voters is likely to be faster than one of the nearest quorum (L9). */
export function prefersAllVoters(options: SubscribedQuorumOptions, isFit: (store: StoreId) => boolean): boolean {
  const { self, peers, currentConfiguration } = options;
  const { members, quorum } = currentConfiguration.dataQuorumContext();
  const nearestMs = peers.quorumRoundTripMs(quorum);
  const isUsable = (store: StoreId): boolean =>
    isFit(store) && !peers.isUnresponsive(store) && (peers.roundTripMsOf(store) ?? Infinity) <= detourMax * nearestMs;
  return nearestMs >= distantMsMin && members.every(({ store }) => store === self || isUsable(store));
}

/** Returns the typical time in which these stores answer. A sample that spans a stall of the process is capped. */
export function tripMsTo(
  { peers, latencyMs, roundMs }: Pick<Dependencies, "peers" | "latencyMs" | "roundMs">,
  stores: readonly StoreId[],
): number {
  const distances = stores.map((store) => peers.roundTripMsOf(store) ?? 0);
  return Math.min(roundMs, Math.max(tripMsMin, latencyMs(), ...distances));
}

/** Drops each peer, in order, that the quorum does not need. In a joint configuration it spans both majorities. */
function withoutNeedless(quorum: Quorum, self: StoreId, peers: readonly StoreId[]): readonly StoreId[] {
  let stores = [self, ...peers];
  for (const peer of peers) {
    const others = stores.filter((store) => store !== peer);
    if (isQuorum(quorum, others)) stores = others;
  }
  return stores;
}
