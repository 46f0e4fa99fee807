import { placementTuning } from "@quorate/replica";
import { decodeJson, encodeTagged } from "../../store/base/commands.ts";
import type { BaseContext } from "../../store/base/context.ts";
import { phaseLatencyMs } from "../../store/base/deadline.ts";
import { askOtherVoters, peerProtocol } from "../../store/base/peer-protocols.ts";

/** The maximum number of routes (sender and receiver pairs) in one request. Their names must fit into a frame. */
const namesMax = 128;

const { waitFraction, windowMsMin, timeoutFactor } = placementTuning;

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
