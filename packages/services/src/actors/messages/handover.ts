import { BoundedMap } from "@quorate/primitives";
import { tuning } from "@quorate/replica/internal";
import { askOtherVoters, decodeJson, encodeCommand, encodeTagged, peerProtocol } from "../../store/base/commands.ts";
import { type BaseContext, phaseLatencyMs } from "../../store/base/context.ts";
import type { Route, Routes } from "./routes.ts";

const { keysMax, refreshMs, waitFraction, windowMsMin, timeoutFactor } = tuning;

/**
 * Hands the message deliveries of a contended register over to the coordinator of contended transactions (R23), which
 * can batch them. The coordinator delivers for one contention window after each request, and the node renews its request
 * while it has messages. This affects only timing: any node may deliver any message at any time.
 */
export class Handovers {
  /** The registers for which this node has requested a handover. */
  readonly #requested = new BoundedMap<string, { readonly atMs: number; isRefused: boolean }>(keysMax);
  /** Until when this node, as the coordinator, delivers the routes of each register. */
  readonly #adoptedUntilMs = new BoundedMap<string, number>(keysMax);

  readonly #routes: Routes;

  constructor(routes: Routes) {
    this.#routes = routes;
  }

  /** Whether the coordinator delivers this route. Requests a handover if a register of the route is contended. */
  isHandedOver(node: BaseContext, { sender, receiver }: Route): boolean {
    return this.#isHandedOver(node, receiver) || this.#isHandedOver(node, sender);
  }

  /** Whether another node has handed this route over to this one. */
  isAdopted({ sender, receiver }: Route, nowMs: number): boolean {
    if (this.#adoptedUntilMs.size === 0) return false;
    return Math.max(this.#adoptedUntilMs.get(sender) ?? 0, this.#adoptedUntilMs.get(receiver) ?? 0) > nowMs;
  }

  /** Accepts a handover. Returns the routes of its register, unless this node was already delivering for it. */
  adopt({ replica, clock }: BaseContext, request: Uint8Array): Iterable<Route> {
    const nowMs = clock.now();
    const register = Buffer.from(request.subarray(1)).toString();
    const isNew = (this.#adoptedUntilMs.get(register) ?? 0) <= nowMs;
    this.#adoptedUntilMs.set(register, nowMs + replica().relay.placement.windowMs);
    return isNew ? this.#routes.findByRegister(register) : [];
  }

  #isHandedOver({ replica, clock, requestTimeoutMs }: BaseContext, register: string): boolean {
    const { relay } = replica();
    const nowMs = clock.now();
    const previous = this.#requested.get(register);
    const isRecent = (ms: number): boolean => previous !== undefined && nowMs - previous.atMs < ms;
    const windowMs = relay.placement.windowMs;
    if (isRecent(previous?.isRefused === true ? windowMs : refreshMs)) return previous?.isRefused === false;
    const coordinator = relay.coordinator();
    if (coordinator === undefined) return false;
    const isHandedOver = previous?.isRefused === false && isRecent(waitFraction * windowMs);
    if (!isHandedOver && !relay.placement.isContended(register)) return false;
    const entry = { atMs: nowMs, isRefused: false };
    this.#requested.set(register, entry);
    const request = encodeCommand(peerProtocol.handover, Buffer.from(register));
    // If the coordinator does not accept, the routes that were left to it meanwhile are taken over like any others.
    void relay.send(coordinator, request, nowMs + requestTimeoutMs).then((response) => {
      entry.isRefused = response?.[0] !== peerProtocol.handover;
    });
    return true;
  }
}

/** The response to a handover. */
export function handoverResponse(isAccepted: boolean): Uint8Array {
  return Uint8Array.of(isAccepted ? peerProtocol.handover : 0);
}

/** The maximum number of routes (sender and receiver pairs) in one request. Their names must fit into a frame. */
const namesMax = 128;

/** Responds to an inquiry with one byte for each route, which is 1 if this node is delivering it. */
export function serveInquiry(request: Uint8Array, isDelivering: (name: string) => boolean): Uint8Array {
  const names = decodeJson<readonly string[]>(request.subarray(1));
  return Uint8Array.of(peerProtocol.inquiry, ...names.map((name) => Number(isDelivering(name))));
}

/**
 * Checks with the other voters whether they are delivering overdue routes. A timeout alone cannot distinguish a failed
 * member from a busy one, and taking over from a busy one makes both abort each other's transactions.
 */
export class Inquiries {
  /** The routes of the next request, and the responses to it. */
  #next: { readonly names: string[]; readonly responses: Promise<readonly Uint8Array[]> } | undefined;

  /** Resolves with false if no voter that responds is delivering the route. Calls in one tick share a request. */
  async isDeliveredElsewhere(node: BaseContext, name: string): Promise<boolean> {
    if (this.#next === undefined || this.#next.names.length === namesMax) {
      const names: string[] = [];
      const responses = new Promise<void>((resolve) => node.clock.defer(resolve)).then(() => {
        if (this.#next?.names === names) this.#next = undefined;
        // A voter that has not responded by then is assumed to have failed.
        const timeoutMs = Math.max(waitFraction * windowMsMin, timeoutFactor * phaseLatencyMs(node));
        return askOtherVoters(node, encodeTagged(peerProtocol.inquiry, names), timeoutMs);
      });
      this.#next = { names, responses };
    }
    const position = this.#next.names.push(name);
    const received = await this.#next.responses;
    return received.some((response) => response[0] === peerProtocol.inquiry && response[position] === 1);
  }
}
