import { type Member, roleIn } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { ChurnMap, BoundedMap, Timer, waitForCallback } from "@quorate/primitives";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { ChangeAssessor } from "../api/change-assessor.ts";
import type { Frame, RelayBody, RelayReply } from "../api/frame.ts";
import type { PeerChannel, PeerChannelHandler } from "../api/peer-channel.ts";
import type { Placement } from "../api/placement.ts";
import { tuning } from "../api/tuning.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { peersMax } from "../peers/peers.ts";
import type { Distances } from "../placement/distances.ts";
import type { NodePlacement } from "../placement/placement.ts";

export interface PeerChannelSenderOptions extends Dependencies {
  readonly placement: NodePlacement;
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

const { timeoutMsMin, timeoutMsMax, timeoutFactor, windowMsMin, windowPhases, waitFraction } = tuning;

/** All waits share one timer with this period. A coordinator that has sent no frame for as long is probed. */
const checkMs = timeoutMsMin;

/** The sending side of {@link PeerChannel}. */
export class PeerChannelSender implements PeerChannel {
  readonly #options: PeerChannelSenderOptions;
  readonly #waiting = new ChurnMap<Wait, true>();
  /**
   * The coordinators that were unresponsive when a request timed out, and since when. They are still probed, because
   * requests with short timeouts would otherwise never detect a failure.
   */
  readonly #silentSinceMs = new Map<StoreId, number>();
  /** When each member last responded to a request with a timeout. */
  readonly #respondedAtMs = new BoundedMap<StoreId, number>(peersMax);
  #lastSequence = 0;
  readonly #timer: Timer;
  #isClosed = false;

  constructor(options: PeerChannelSenderOptions) {
    this.#options = options;
    // If this process stalled, responses may still be unread. Using the scheduled time instead of the current time
    // gives them one more period.
    this.#timer = new Timer(options.clock, (dueMs) => this.#checkTimeouts(dueMs));
    // A coordinator that only sends is never silent, so its requests would otherwise outlast the failover.
    options.currentConfiguration.onAdopted(({ configuration }) => {
      for (const { store, end } of this.#waiting.keys())
        if (roleIn(configuration, store) === "suspended") end(undefined);
    });
  }

  /** The number of requests that wait for a response. */
  get pending(): number {
    return this.#waiting.size;
  }

  get phaseMs(): number {
    return this.#options.latencyMs();
  }

  get placement(): Placement {
    return this.#options.placement;
  }

  isNear(store: StoreId): boolean {
    return this.#options.placement.distances.isNear(store);
  }

  coordinator(): StoreId | undefined {
    const { self, placement } = this.#options;
    const preferred = placement.mayForwardTransactions ? placement.preferred() : self;
    return preferred === self ? undefined : preferred;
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
        if (response !== undefined) this.#respondedAtMs.set(store, this.#options.clock.now());
        resolve(response);
      };
      const wait: Wait = { store, sentAtMs, untilMs, end };
      this.#waiting.set(wait, true);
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

  async askNode(member: Member, request: Uint8Array, deadline: number): Promise<Uint8Array | "declined" | undefined> {
    const { clock, peers } = this.#options;
    const process = peers.processOf(member.store);
    if (process === undefined) return "declined";
    const timeoutMs = Math.max(0, deadline - clock.now());
    return await waitForCallback<Uint8Array | "declined">(clock, timeoutMs, (end) =>
      this.#sendRequest({ member, process }, request, timeoutMs, (response) => end(response ?? "declined")),
    );
  }

  avoid(store: StoreId): void {
    this.#options.placement.avoid(store, "unavailable");
  }

  /** Stops sending new requests. */
  close(): void {
    this.#isClosed = true;
    this.#options.placement.close();
  }

  /** Closes the sender, and resolves all pending requests without a response. */
  stop(): void {
    this.close();
    this.#timer.stop();
    for (const { end } of this.#waiting.keys()) end(undefined);
  }

  #recipientOf(store: StoreId): Recipient | undefined {
    const { currentConfiguration, peers } = this.#options;
    const member = currentConfiguration.configuration && findMember(currentConfiguration.configuration, store);
    const process = peers.processOf(store);
    if (this.#isClosed || member === undefined || process === undefined) return undefined;
    return { member, process };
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
    const { peers, exchange, currentConfiguration, roundMs, placement } = this.#options;
    const [toProbe, failed] = [new Set<StoreId>(), new Set<StoreId>()];
    const classifySilence = (store: StoreId, sinceMs: number): void => {
      // Cap the round-trip time, because a sample that spans a process pause can be arbitrarily long.
      const distanceMs = Math.min(peers.roundTripMsOf(store) ?? 0, roundMs);
      const probeTimeoutMs = timeoutMsMax + timeoutFactor * Math.max(distanceMs, this.phaseMs);
      if (nowMs - sinceMs >= checkMs + probeTimeoutMs) failed.add(store);
      else if (nowMs - sinceMs >= checkMs) toProbe.add(store);
    };
    for (const [store, sinceMs] of this.#silentSinceMs) {
      if (peers.silentSinceMs(store, sinceMs) > sinceMs) this.#silentSinceMs.delete(store);
      else classifySilence(store, sinceMs);
    }
    // The oldest request comes first, so all requests to an unresponsive coordinator fail together.
    for (const { store, sentAtMs, untilMs, end } of this.#waiting.keys()) {
      const silentSinceMs = peers.silentSinceMs(store, sentAtMs);
      classifySilence(store, silentSinceMs);
      if (!failed.has(store) && nowMs < untilMs) continue;
      const hasServedOthers = (this.#respondedAtMs.get(store) ?? sentAtMs) > sentAtMs;
      if (!failed.has(store) && !hasServedOthers && nowMs - sentAtMs > placement.windowMs)
        placement.avoid(store, "stalled");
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
 * Returns how long to wait for a coordinator that is alive. A request may be queued there for a contention window. Usually
 * part of the timeout is kept for running the transaction locally. On a slow network that would interrupt healthy
 * requests and compete for their keys, so the coordinator gets the whole timeout, and the time to report its expiry.
 */
function responseTimeoutMs(timeoutMs: number, phaseMs: number): number {
  const neededMs = Math.min(windowPhases * phaseMs, timeoutMs + timeoutFactor * phaseMs);
  return Math.max(Math.min(windowMsMin / waitFraction, waitFraction * timeoutMs), neededMs);
}

export interface PeerChannelReceiverOptions extends Pick<Dependencies, "process" | "currentConfiguration" | "clock"> {
  readonly handler: PeerChannelHandler | undefined;
  readonly changeAssessor?: ChangeAssessor | undefined;
  readonly distances: Pick<Distances, "serve">;
}

/**
 * Passes each peer channel request to the handler at most once, although the network may duplicate frames. Otherwise a
 * transaction whose comparison failed could succeed later, after its client was informed that it had no effect (R16).
 */
export class PeerChannelReceiver {
  readonly #options: PeerChannelReceiverOptions;
  /** The highest sequence number from each process of a member. It grows by one entry when a member restarts. */
  readonly #highest = new Map<ProposerId, number>();

  constructor(options: PeerChannelReceiverOptions) {
    this.#options = options;
  }

  receive(
    { cluster, from }: Pick<Frame, "cluster" | "from">,
    body: RelayBody,
    reply: (body: RelayReply) => void,
  ): void {
    const { process, currentConfiguration, clock, handler, distances, changeAssessor } = this.#options;
    const respond = (response: Uint8Array | undefined): void => reply({ kind: "relayed", response });
    if (changeAssessor !== undefined && currentConfiguration.configuration === undefined)
      return void changeAssessor.serveAsCandidate(body.request).then(respond, () => respond(undefined));
    const isFromMember =
      cluster === currentConfiguration.context().cluster && currentConfiguration.memberOf(from.store) !== undefined;
    const distance = isFromMember ? distances.serve(body.request) : undefined;
    if (distance !== undefined) return respond(distance);
    // A request addressed to an earlier process of this node may already have been served by that process.
    const isNew = body.process === process && body.sequence > (this.#highest.get(from.process) ?? 0);
    if (handler === undefined || !isFromMember || !isNew) return respond(undefined);
    this.#highest.set(from.process, body.sequence);
    const serve = async (): Promise<Uint8Array> => handler(body.request, from.store, clock.now() + body.timeoutMs);
    serve().then(respond, () => respond(undefined));
  }
}
