import { dataQuorum, votersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { tuning } from "../api/tuning.ts";
import { sameBytes } from "../encoding/bytes.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { quorumDistance } from "../peers/peers.ts";

const { nearMs, slowFactor, windowMsMin } = tuning;

/** Requests a member's {@link Report}. The replica serves it, not the channel's handler. */
const distanceRequest = encodeText("\u0000quorate/quorum-distance");

export interface DistancesOptions
  extends Pick<Dependencies, "self" | "peers" | "clock" | "currentConfiguration" | "latencyMs"> {
  readonly conditionalAccepts: Pick<Dependencies["conditionalAccepts"], "areWorthwhile">;
  /** Sends a request over the peer channel. */
  readonly request: (store: StoreId, request: Uint8Array) => Promise<Uint8Array | undefined>;
}

/** What a voter has measured. It is sent as two decimal numbers with a space between them. */
interface Report {
  /** The round-trip time to its nearest quorum. */
  readonly distanceMs: number;
  /** The current latency of its Paxos phases. */
  readonly phaseMs: number;
}

/**
 * Knows how far the voters are from this node and from a quorum. Distances are the minimum measured round-trip times, so
 * that they do not reflect load. Otherwise the proposers of a busy cluster would start to duel.
 */
export class Distances {
  readonly #options: DistancesOptions;
  readonly #reported = new Map<StoreId, Report>();
  #remote: readonly StoreId[] = [];
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: DistancesOptions) {
    this.#options = options;
  }

  isNear(store: StoreId): boolean {
    return isNear(this.#distanceTo(store));
  }

  /**
   * Whether a voter is much farther from a quorum than another one. Its rounds would delay everyone who forwards to it,
   * and lose to every competitor. A voter cannot tell that from its own measurements, so the voters exchange theirs.
   */
  isRemote(store: StoreId): boolean {
    const nowMs = this.#options.clock.now();
    if (nowMs >= this.#refreshAtMs) {
      this.#refreshAtMs = nowMs + windowMsMin;
      this.#requestReports();
      this.#findRemoteVoters();
    }
    return this.#remote.includes(store);
  }

  /** Whether forwarding a write to the member that holds its key's promise is faster than taking the key over. */
  isWorthForwardingTo(store: StoreId): boolean {
    const { self, peers, conditionalAccepts } = this.#options;
    const owner = peers.roundTripMsOf(store);
    if (owner === undefined || isNear(owner)) return owner !== undefined;
    // Taking the key over then needs only one round trip to the nearest voter (R50).
    if (conditionalAccepts.areWorthwhile()) return false;
    const others = this.#voters().flatMap((voter) => (voter === self ? [] : [this.#distanceTo(voter)]));
    const forwarded = peers.forwardLatencyOf(store).leastMs;
    return isWorthForwarding({ owner, forwarded, own: this.#ownQuorumDistance(), others });
  }

  /** Returns the response if a peer channel request asks for this node's distance to a quorum. */
  serve(request: Uint8Array): Uint8Array | undefined {
    if (!sameBytes(request, distanceRequest)) return undefined;
    return encodeText(`${this.#ownQuorumDistance()} ${this.#options.latencyMs()}`);
  }

  /** On a local network no voter is remote, so nothing is sent. */
  #requestReports(): void {
    const { self, peers, request } = this.#options;
    const others = this.#voters().filter((store) => store !== self);
    const isLocal = others.every((store) => isNear(peers.roundTripMsOf(store) ?? 0));
    for (const store of this.#reported.keys()) if (isLocal || !others.includes(store)) this.#reported.delete(store);
    if (isLocal) return;
    for (const store of others) {
      void request(store, distanceRequest).then((response) => {
        const report = parseReport(response);
        if (report === undefined) return;
        this.#reported.set(store, report);
        this.#findRemoteVoters();
      });
    }
  }

  #findRemoteVoters(): void {
    const { self, peers, latencyMs } = this.#options;
    const own = this.#ownQuorumDistance();
    // If the whole network slows down, the voters' distances follow at different times, but their phases at once.
    const limits = [{ distanceMs: own, phaseMs: latencyMs() }, ...this.#reported.values()].map((report) =>
      Math.max(nearMs, slowFactor * report.distanceMs, report.phaseMs),
    );
    const limitMs = Math.min(...limits);
    // Without a report, use a lower bound: a voter's quorum and this node's have a member in common.
    const distanceOf = (store: StoreId): number =>
      store === self ? own : (this.#reported.get(store)?.distanceMs ?? (peers.roundTripMsOf(store) ?? 0) - own);
    this.#remote = Number.isFinite(own) ? this.#voters().filter((store) => distanceOf(store) > limitMs) : [];
  }

  #ownQuorumDistance(): number {
    const { configuration } = this.#options.currentConfiguration;
    if (configuration === undefined) return Number.POSITIVE_INFINITY;
    return quorumDistance(dataQuorum(configuration).groups, (store) => this.#distanceTo(store));
  }

  #distanceTo(store: StoreId): number {
    const { self, peers } = this.#options;
    return store === self ? 0 : (peers.roundTripMsOf(store) ?? Number.POSITIVE_INFINITY);
  }

  #voters(): readonly StoreId[] {
    const { configuration } = this.#options.currentConfiguration;
    return configuration === undefined ? [] : votersOf(configuration).map(({ store }) => store);
  }
}

/** Returns undefined if a member has not measured its distance yet, or does not know the request. */
function parseReport(response: Uint8Array | undefined): Report | undefined {
  try {
    const [distanceMs = Number.NaN, phaseMs = Number.NaN] = decodeText(response ?? new Uint8Array())
      .split(" ")
      .map(Number);
    return [distanceMs, phaseMs].every((ms) => Number.isFinite(ms) && ms >= 0) ? { distanceMs, phaseMs } : undefined;
  } catch {
    return undefined;
  }
}

/** The round-trip times, in milliseconds, from which a node decides whether to forward a write. */
interface RoundTrips {
  /** The round-trip time to the key's owner, the node that holds the promise for its next round. */
  readonly owner: number;
  /** The latency from forwarding until the owner reports the operations as chosen. Undefined if it never has. */
  readonly forwarded: number | undefined;
  /** The round-trip time to the nearest quorum. */
  readonly own: number;
  /** The round-trip time to each other member, including the owner. It is infinite for members that never responded. */
  readonly others: readonly number[];
}

/** Whether a node with this round-trip time is near enough that forwarding to it is always worthwhile. */
export function isNear(roundTripMs: number): boolean {
  return roundTripMs <= nearMs;
}

/**
 * Whether forwarding to a distant node that holds the key's promise is faster than the two round trips to the nearest
 * quorum that a node without a promise needs.
 */
export function isWorthForwarding({ owner, forwarded, own, others }: RoundTrips): boolean {
  // The distance between the owner and another member is at least the difference of their distances from here.
  const nearest = others.reduce((least, other) => Math.min(least, Math.abs(other - owner) || owner), owner);
  return (forwarded ?? owner + nearest) < 2 * own;
}
