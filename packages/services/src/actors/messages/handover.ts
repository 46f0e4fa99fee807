import { BoundedMap } from "@quorate/primitives";
import { placementTuning } from "@quorate/replica";
import { encodeCommand } from "../../store/base/commands.ts";
import type { BaseContext } from "../../store/base/context.ts";
import { peerProtocol } from "../../store/base/peer-protocols.ts";
import type { Route, Routes } from "./routes.ts";

const { keysMax, refreshMs, waitFraction } = placementTuning;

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
