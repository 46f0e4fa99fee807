import { levelOf, findMember, votersOf } from "@quorate/membership";
import type { Ballot, StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { PeerChannel } from "../api/peer-channel.ts";
import type { CurrentConfiguration } from "../membership/current-configuration.ts";
import type { Exchange } from "../peers/exchange.ts";
import type { Peers } from "../peers/peers.ts";
import { isNear } from "./preference.ts";

export interface PeerChannelSenderOptions {
  readonly self: StoreId;
  readonly exchange: Pick<Exchange, "forward" | "notify" | "lastAttempt">;
  readonly currentConfiguration: Pick<CurrentConfiguration, "configuration" | "context">;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly isContended: PeerChannel["isContended"];
  readonly phaseMs: () => number;
  /** Returns the promise for a key's next round from the local cache. */
  readonly promisedOf: (key: string) => Ballot | undefined;
}

interface Wait {
  readonly store: StoreId;
  readonly sentAtMs: number;
  readonly untilMs: number;
  readonly end: (response: Uint8Array | undefined) => void;
}

/** The first format level at which every member can serve peer channel requests. */
const peerChannelLevel = 4;

/**
 * A coordinator that sends no frame for this long, plus a few round trips, counts as failed. A shorter timeout would
 * gain nothing, because other nodes wait as long before they abort its transactions.
 */
const silentMs = 100;

/** The timeout for a coordinator that is alive. It matters only if a message was lost. */
const responseMsMax = 2_000;

/** A busy coordinator needs up to this many phases for a request. */
const responsePhases = 40;

/** A coordinator reports that a request has timed out within this many phases. */
const reportPhases = 4;

/** How long a member that declined a request is not chosen as the coordinator. */
const avoidMs = 1_000;

/** All waits share one timer with this period. */
const checkMs = 20;

/** The sending side of {@link PeerChannel}. The coordinator is the responsive voter with the lowest store id. */
export class PeerChannelSender implements PeerChannel {
  readonly #options: PeerChannelSenderOptions;
  readonly #waiting = new Set<Wait>();
  /**
   * The coordinators that were unresponsive when a request timed out, and since when. They are still probed, because
   * requests with short timeouts would otherwise never detect a failure.
   */
  readonly #silentSinceMs = new Map<StoreId, number>();
  readonly #avoidedUntilMs = new Map<StoreId, number>();
  #lastSequence = 0;
  #cancelCheck: (() => void) | undefined;
  #isClosed = false;

  constructor(options: PeerChannelSenderOptions) {
    this.#options = options;
  }

  /** The number of requests that wait for a response. */
  get pending(): number {
    return this.#waiting.size;
  }

  get phaseMs(): number {
    return this.#options.phaseMs();
  }

  isContended(key: string, sinceMs: number): boolean {
    return this.#options.isContended(key, sinceMs);
  }

  isOwnedElsewhere(key: string): boolean {
    const { self, currentConfiguration, peers, promisedOf } = this.#options;
    const promised = promisedOf(key);
    if (promised === undefined || promised.epoch !== currentConfiguration.configuration?.epoch) return false;
    return (peers.storeOf(promised.proposer) ?? self) !== self;
  }

  isNear(store: StoreId): boolean {
    return isNear(this.#options.peers.distanceOf(store) ?? Number.POSITIVE_INFINITY);
  }

  coordinator(): StoreId | undefined {
    const { self, currentConfiguration } = this.#options;
    const { configuration } = currentConfiguration;
    if (this.#isClosed || configuration === undefined || levelOf(configuration) < peerChannelLevel) return undefined;
    let lowest = self;
    for (const { store } of votersOf(configuration)) if (store < lowest && this.#isEligible(store)) lowest = store;
    return lowest === self ? undefined : lowest;
  }

  send(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined> {
    const { exchange, currentConfiguration, peers, clock } = this.#options;
    const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
    const process = peers.processOf(store);
    const sentAtMs = clock.now();
    const isVoter = member !== undefined && member.role === undefined;
    if (this.#isClosed || !isVoter || process === undefined || !peers.supports(store, "relay")) {
      return Promise.resolve(undefined);
    }
    const timeoutMs = Math.max(0, deadline - sentAtMs);
    const untilMs = sentAtMs + responseTimeoutMs(timeoutMs, this.phaseMs);
    return new Promise((resolve) => {
      const end = (response: Uint8Array | undefined): void => {
        this.#waiting.delete(wait);
        forget();
        resolve(response);
      };
      const wait: Wait = { store, sentAtMs, untilMs, end };
      this.#waiting.add(wait);
      const body = { kind: "relay", process, sequence: ++this.#lastSequence, timeoutMs, request } as const;
      const forget = exchange.forward(member, currentConfiguration.context(), body, (_, reply) =>
        end(reply.kind === "relayed" ? reply.response : undefined),
      );
      this.#scheduleCheck();
    });
  }

  ask(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined> {
    const { exchange, currentConfiguration, peers, clock } = this.#options;
    const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
    const process = peers.processOf(store);
    if (this.#isClosed || member === undefined || process === undefined || !peers.supports(store, "relay")) {
      return Promise.resolve(undefined);
    }
    const timeoutMs = Math.max(0, deadline - clock.now());
    return new Promise((resolve) => {
      const end = (response?: Uint8Array): void => {
        cancel();
        forget();
        resolve(response);
      };
      const cancel = clock.after(timeoutMs, () => end());
      const body = { kind: "relay", process, sequence: ++this.#lastSequence, timeoutMs, request } as const;
      const forget = exchange.forward(member, currentConfiguration.context(), body, (_, reply) =>
        end(reply.kind === "relayed" ? reply.response : undefined),
      );
    });
  }

  avoid(store: StoreId): void {
    this.#avoidedUntilMs.set(store, this.#options.clock.now() + avoidMs);
  }

  /** Stops sending new requests. */
  close(): void {
    this.#isClosed = true;
  }

  /** Closes the sender, and resolves all pending requests without a response. */
  stop(): void {
    this.close();
    this.#cancelCheck?.();
    for (const { end } of this.#waiting) end(undefined);
  }

  #isEligible(store: StoreId): boolean {
    const { peers, clock } = this.#options;
    if (peers.isUnresponsive(store) || !peers.supports(store, "relay")) return false;
    const untilMs = this.#avoidedUntilMs.get(store);
    return untilMs === undefined || (untilMs <= clock.now() && this.#avoidedUntilMs.delete(store));
  }

  #scheduleCheck(): void {
    if (this.#cancelCheck !== undefined || this.#waiting.size + this.#silentSinceMs.size === 0) return;
    const { clock } = this.#options;
    const dueMs = clock.now() + checkMs;
    this.#cancelCheck = clock.after(checkMs, () => {
      this.#cancelCheck = undefined;
      // If this process stalled, responses may still be unread. Using the scheduled time instead of the current time
      // gives them one more period.
      this.#expire(dueMs);
      this.#scheduleCheck();
    });
  }

  #expire(nowMs: number): void {
    const { peers, exchange, currentConfiguration } = this.#options;
    const [quiet, silent] = [new Set<StoreId>(), new Set<StoreId>()];
    const classify = (store: StoreId, sinceMs: number): void => {
      if (nowMs - sinceMs >= silentMs + 4 * Math.max(peers.distanceOf(store) ?? 0, this.phaseMs)) silent.add(store);
      else if (nowMs - sinceMs >= checkMs) quiet.add(store);
    };
    for (const [store, sinceMs] of this.#silentSinceMs) {
      if ((peers.lastFrameAtMs(store) ?? sinceMs) > sinceMs) this.#silentSinceMs.delete(store);
      else classify(store, sinceMs);
    }
    // The oldest request comes first, so all requests to an unresponsive coordinator fail together.
    for (const { store, sentAtMs, untilMs, end } of this.#waiting) {
      const silentSinceMs = Math.max(sentAtMs, peers.lastFrameAtMs(store) ?? sentAtMs);
      classify(store, silentSinceMs);
      if (!silent.has(store) && nowMs < untilMs) continue;
      if (!this.#silentSinceMs.has(store)) this.#silentSinceMs.set(store, silentSinceMs);
      end(undefined);
    }
    for (const store of silent) {
      this.#silentSinceMs.delete(store);
      peers.markUnresponsive(store, exchange.lastAttempt);
    }
    // A healthy coordinator sends nothing while it processes a request, so probe it for liveness.
    for (const store of quiet) {
      const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
      if (member !== undefined) exchange.notify(member, currentConfiguration.context(), { kind: "probe" });
    }
  }
}

/**
 * How long to wait for a coordinator that is alive. Usually half of the time is left for a takeover. On a slow network
 * that would interrupt healthy requests and compete for their keys, so the coordinator gets all of it.
 */
function responseTimeoutMs(timeoutMs: number, phaseMs: number): number {
  const neededMs = Math.min(responsePhases * phaseMs, timeoutMs + reportPhases * phaseMs);
  return Math.max(Math.min(responseMsMax, timeoutMs / 2), neededMs);
}
