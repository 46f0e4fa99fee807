import type { BaseContext } from "../base/context.ts";
import type { Route } from "./routes.ts";

/** The first byte of a relayed handover. Relayed transactions use the low values. */
const handoverFormat = 0x90;

/** How long a node leaves a register to the coordinator, which must deliver for longer, and when the node asks again. */
const leaveMs = 600;
const adoptMs = 1_000;
const renewMs = 200;

/** How long contention on a register is remembered. */
const contentionMs = 1_000;

/** The number of registers that are tracked. The least recently renewed ones are forgotten. */
const registersMax = 1_024;

/** Whether a relayed request is a handover. */
export function isHandover(request: Uint8Array): boolean {
  return request[0] === handoverFormat;
}

/**
 * Leaves the routes of a register for which several nodes compete to the coordinator of contended transactions (R23),
 * which can deliver them in batches. It affects only timing: any node may deliver any message at any time.
 */
export class Handovers {
  /** The registers that this node has asked the coordinator to take. */
  readonly #asked = new Map<string, { atMs: number; leftUntilMs: number }>();
  /** Until when this node, as the coordinator, delivers the routes of each register. */
  readonly #adoptedUntilMs = new Map<string, number>();

  /** Whether the coordinator delivers this route. Asks it to do so in future if a register of the route is contended. */
  isLeft(node: BaseContext, { sender, receiver }: Route): boolean {
    return this.#isLeft(node, receiver) || this.#isLeft(node, sender);
  }

  /** Whether another node has left this route to this one. */
  isAdopted({ sender, receiver }: Route, nowMs: number): boolean {
    if (this.#adoptedUntilMs.size === 0) return false;
    return Math.max(this.#adoptedUntilMs.get(sender) ?? 0, this.#adoptedUntilMs.get(receiver) ?? 0) > nowMs;
  }

  /** Accepts a handover. Returns true if this node was not delivering for its register yet. */
  adopt(request: Uint8Array, nowMs: number): boolean {
    const register = Buffer.from(request.subarray(1)).toString();
    const isNew = (this.#adoptedUntilMs.get(register) ?? 0) <= nowMs;
    remember(this.#adoptedUntilMs, register, nowMs + adoptMs);
    return isNew;
  }

  #isLeft({ replica, clock, requestTimeoutMs }: BaseContext, register: string): boolean {
    const { relay } = replica();
    const nowMs = clock.now();
    const asked = this.#asked.get(register);
    const isLeft = asked !== undefined && asked.leftUntilMs > nowMs;
    if (relay === undefined || (asked !== undefined && nowMs - asked.atMs < renewMs)) return isLeft;
    const coordinator = isLeft || relay.isContended(register, nowMs - contentionMs) ? relay.coordinator() : undefined;
    if (coordinator === undefined) return false;
    const entry = asked ?? { atMs: nowMs, leftUntilMs: 0 };
    entry.atMs = nowMs;
    remember(this.#asked, register, entry);
    const request = Buffer.concat([Uint8Array.of(handoverFormat), Buffer.from(register)]);
    void relay.send(coordinator, request, nowMs + requestTimeoutMs).then((response) => {
      entry.leftUntilMs = response?.[0] === handoverFormat ? clock.now() + leaveMs : 0;
    });
    return isLeft;
  }
}

/** The response to a handover. */
export function handoverResponse(isAccepted: boolean): Uint8Array {
  return Uint8Array.of(isAccepted ? handoverFormat : 0);
}

function remember<Value>(map: Map<string, Value>, register: string, value: Value): void {
  map.delete(register);
  map.set(register, value);
  if (map.size > registersMax) map.delete(map.keys().next().value as string);
}
