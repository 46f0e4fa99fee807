import { BoundedMap } from "@quorate/primitives";
import { encodeCommand } from "../../base/commands.ts";
import { contentionWindowMs } from "../../base/contention-window.ts";
import type { BaseContext } from "../../base/context.ts";
import { peerProtocol } from "../../base/peer-protocols.ts";
import type { Route, Routes } from "./routes.ts";

/**
 * How long a node leaves a register's deliveries to the transaction coordinator, how long the coordinator delivers for
 * it (which must be longer), and how often the node renews its request.
 */
const handoverMs = 600;
const adoptMs = 1_000;
const renewMs = 200;
/** How long a node delivers by itself after the coordinator rejected a handover. */
const rejectedMs = 1_000;

/** The number of routes of a register that are examined to find one that another node delivers. */
const samplesMax = 16;

/** The number of registers that are tracked. The least recently renewed ones are evicted. */
const registersMax = 1_024;

/**
 * Hands the message deliveries of a contended register over to the coordinator of contended transactions (R23), which
 * can batch them. This affects only timing: any node may deliver any message at any time.
 */
export class Handovers {
  /** The registers for which this node has requested a handover. */
  readonly #requested = new BoundedMap<string, { readonly atMs: number; isRefused: boolean }>(registersMax);
  /** Until when this node, as the coordinator, delivers the routes of each register. */
  readonly #adoptedUntilMs = new BoundedMap<string, number>(registersMax);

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
  adopt(request: Uint8Array, nowMs: number): Iterable<Route> {
    const register = Buffer.from(request.subarray(1)).toString();
    const isNew = (this.#adoptedUntilMs.get(register) ?? 0) <= nowMs;
    this.#adoptedUntilMs.set(register, nowMs + adoptMs);
    return isNew ? this.#routes.findByRegister(register) : [];
  }

  #isHandedOver({ replica, clock, requestTimeoutMs }: BaseContext, register: string): boolean {
    const { relay } = replica();
    const nowMs = clock.now();
    const previous = this.#requested.get(register);
    const isRecent = (ms: number): boolean => previous !== undefined && nowMs - previous.atMs < ms;
    if (previous?.isRefused === true ? isRecent(rejectedMs) : isRecent(renewMs)) return previous?.isRefused === false;
    const coordinator = relay?.coordinator();
    if (relay === undefined || coordinator === undefined) return false;
    const isHandedOver = previous?.isRefused === false && isRecent(handoverMs);
    const sinceMs = nowMs - contentionWindowMs(relay);
    if (!isHandedOver && !this.#isDeliveredElsewhere(register) && !relay.isContended(register, sinceMs)) return false;
    const entry = { atMs: nowMs, isRefused: false };
    this.#requested.set(register, entry);
    const request = encodeCommand(peerProtocol.handover, Buffer.from(register));
    // If the coordinator does not accept, the routes that were left to it meanwhile are taken over like any others.
    void relay.send(coordinator, request, nowMs + requestTimeoutMs).then((response) => {
      entry.isRefused = response?.[0] !== peerProtocol.handover;
    });
    return true;
  }

  /** Whether another node is delivering messages from or to the register. */
  #isDeliveredElsewhere(register: string): boolean {
    let samples = 0;
    for (const route of this.#routes.findByRegister(register)) {
      if (!route.isOwn) return true;
      if (++samples === samplesMax) break;
    }
    return false;
  }
}

/** The response to a handover. */
export function handoverResponse(isAccepted: boolean): Uint8Array {
  return Uint8Array.of(isAccepted ? peerProtocol.handover : 0);
}
