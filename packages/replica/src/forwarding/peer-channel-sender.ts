import { findMember, votersOf, type Member, supports } from "@quorate/membership";
import { waitForCallback } from "@quorate/primitives";
import type { StoreId, ProposerId } from "@quorate/synod";
import type { PeerChannel } from "../api/peer-channel.ts";
import { isNear } from "./preference.ts";
import { Timer } from "../peers/timer.ts";
import type { Dependencies } from "../membership/dependencies.ts";

export interface PeerChannelSenderOptions extends Dependencies {
  readonly isContended: PeerChannel["isContended"];
}

/** A member that can coordinate transactions, and its current process, to which requests are addressed. */
interface Recipient {
  readonly member: Member;
  readonly process: ProposerId;
}

interface Wait {
  readonly store: StoreId;
  readonly sentAtMs: number;
  readonly untilMs: number;
  readonly end: (response: Uint8Array | undefined) => void;
}

/**
 * A coordinator that sends no frame for this long, plus a few round trips, counts as failed. A shorter timeout would
 * gain nothing, because other nodes wait as long before they abort its transactions.
 */
const silentMs = 100;

/** The timeout for a coordinator that is alive. It matters only if a message was lost. */
const responseMsMax = 2_000;

/** A busy transaction coordinator needs up to this many Paxos phase latencies to serve a request. */
const responsePhases = 40;

/** A transaction coordinator reports that a request has timed out within this many Paxos phase latencies. */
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
  readonly #timer: Timer;
  #isClosed = false;

  constructor(options: PeerChannelSenderOptions) {
    this.#options = options;
    // If this process stalled, responses may still be unread. Using the scheduled time instead of the current time
    // gives them one more period.
    this.#timer = new Timer(options.clock, (dueMs) => this.#checkTimeouts(dueMs));
  }

  /** The number of requests that wait for a response. */
  get pending(): number {
    return this.#waiting.size;
  }

  get phaseMs(): number {
    return this.#options.latencyMs();
  }

  isContended(key: string, sinceMs: number): boolean {
    return this.#options.isContended(key, sinceMs);
  }

  isOwnedElsewhere(key: string): boolean {
    const { self, currentConfiguration, peers, host } = this.#options;
    const promised = host.cachedPromiseOf(key);
    if (promised === undefined || promised.epoch !== currentConfiguration.configuration?.epoch) return false;
    return (peers.storeOf(promised.proposer) ?? self) !== self;
  }

  isNear(store: StoreId): boolean {
    return isNear(this.#options.peers.roundTripMsOf(store) ?? Number.POSITIVE_INFINITY);
  }

  coordinator(): StoreId | undefined {
    const { self, currentConfiguration } = this.#options;
    const { configuration } = currentConfiguration;
    if (this.#isClosed || configuration === undefined || !supports(configuration, "peerChannel")) return undefined;
    let lowest = self;
    for (const { store } of votersOf(configuration)) if (store < lowest && this.#isEligible(store)) lowest = store;
    return lowest === self ? undefined : lowest;
  }

  send(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined> {
    const recipient = this.#recipientOf(store);
    if (recipient === undefined || recipient.member.role !== undefined) return Promise.resolve(undefined);
    const sentAtMs = this.#options.clock.now();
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
      const forget = this.#sendRequest(recipient, request, timeoutMs, end);
      this.#timer.start(checkMs);
    });
  }

  ask(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined> {
    const { clock } = this.#options;
    const recipient = this.#recipientOf(store);
    if (recipient === undefined) return Promise.resolve(undefined);
    const timeoutMs = Math.max(0, deadline - clock.now());
    return waitForCallback<Uint8Array | undefined>(clock, timeoutMs, (end) =>
      this.#sendRequest(recipient, request, timeoutMs, end),
    );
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
    this.#timer.stop();
    for (const { end } of this.#waiting) end(undefined);
  }

  #isEligible(store: StoreId): boolean {
    const { peers, clock } = this.#options;
    if (peers.isUnresponsive(store) || !peers.supports(store, "relay")) return false;
    const untilMs = this.#avoidedUntilMs.get(store);
    return untilMs === undefined || (untilMs <= clock.now() && this.#avoidedUntilMs.delete(store));
  }

  #recipientOf(store: StoreId): Recipient | undefined {
    const { currentConfiguration, peers } = this.#options;
    const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
    const process = peers.processOf(store);
    if (this.#isClosed || member === undefined || process === undefined) return undefined;
    return peers.supports(store, "relay") ? { member, process } : undefined;
  }

  /** Sends a request. Returns a function that stops listening for the response. */
  #sendRequest({ member, process }: Recipient, request: Uint8Array, timeoutMs: number, end: Wait["end"]): () => void {
    const { exchange, currentConfiguration } = this.#options;
    const body = { kind: "relay", process, sequence: ++this.#lastSequence, timeoutMs, request } as const;
    return exchange.forward(member, currentConfiguration.context(), body, (_, reply) =>
      end(reply.kind === "relayed" ? reply.response : undefined),
    );
  }

  #checkTimeouts(nowMs: number): void {
    const { peers, exchange, currentConfiguration, roundMs } = this.#options;
    const [toProbe, failed] = [new Set<StoreId>(), new Set<StoreId>()];
    const classifySilence = (store: StoreId, sinceMs: number): void => {
      // Cap the round-trip time, because a sample that spans a process pause can be arbitrarily long.
      const distanceMs = Math.min(peers.roundTripMsOf(store) ?? 0, roundMs);
      if (nowMs - sinceMs >= silentMs + 4 * Math.max(distanceMs, this.phaseMs)) failed.add(store);
      else if (nowMs - sinceMs >= checkMs) toProbe.add(store);
    };
    for (const [store, sinceMs] of this.#silentSinceMs) {
      if (peers.silentSinceMs(store, sinceMs) > sinceMs) this.#silentSinceMs.delete(store);
      else classifySilence(store, sinceMs);
    }
    // The oldest request comes first, so all requests to an unresponsive coordinator fail together.
    for (const { store, sentAtMs, untilMs, end } of this.#waiting) {
      const silentSinceMs = peers.silentSinceMs(store, sentAtMs);
      classifySilence(store, silentSinceMs);
      if (!failed.has(store) && nowMs < untilMs) continue;
      if (!this.#silentSinceMs.has(store)) this.#silentSinceMs.set(store, silentSinceMs);
      end(undefined);
    }
    for (const store of failed) {
      this.#silentSinceMs.delete(store);
      peers.markUnresponsive(store, exchange.lastAttempt);
    }
    // A healthy coordinator sends nothing while it processes a request, so probe it for liveness.
    for (const store of toProbe) {
      const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
      if (member !== undefined) exchange.notify(member, currentConfiguration.context(), { kind: "probe" });
    }
    if (this.#waiting.size + this.#silentSinceMs.size > 0) this.#timer.start(checkMs);
  }
}

/**
 * Returns how long to wait for a coordinator that is alive. Usually half of the timeout is kept for running the
 * transaction locally. On a slow network that would interrupt healthy requests and compete for their keys, so the
 * coordinator gets the whole timeout.
 */
function responseTimeoutMs(timeoutMs: number, phaseMs: number): number {
  const neededMs = Math.min(responsePhases * phaseMs, timeoutMs + reportPhases * phaseMs);
  return Math.max(Math.min(responseMsMax, timeoutMs / 2), neededMs);
}
