import { votersOf } from "@quorate/membership";
import { decodeJson, encodeCommand, encodeJson } from "../../base/commands.ts";
import type { BaseContext } from "../../base/context.ts";

/** The first byte of an inquiry request. Forwarded transactions use the low values. */
const inquiryFormat = 0x91;

/** The maximum number of routes in one request. Their names must fit into a frame. */
const namesMax = 128;

/** A voter that has not responded after this long is assumed to have failed. */
const responseTimeoutMs = 500;

/** Whether a peer request is an inquiry. */
export function isInquiry(request: Uint8Array): boolean {
  return request[0] === inquiryFormat;
}

/** Responds to an inquiry with one byte for each route, which is 1 if this node is delivering it. */
export function serveInquiry(request: Uint8Array, isDelivering: (name: string) => boolean): Uint8Array {
  const names = decodeJson<readonly string[]>(request.subarray(1));
  return Uint8Array.of(inquiryFormat, ...names.map((name) => Number(isDelivering(name))));
}

/**
 * Checks with the other voters whether they are delivering overdue routes. A timeout alone cannot distinguish a failed
 * member from a busy one, and taking over from a busy one makes both abort each other's transactions.
 */
export class Inquiries {
  /** The routes of the next request, and the responses to it. */
  #next: { readonly names: string[]; readonly answers: Promise<readonly (Uint8Array | undefined)[]> } | undefined;

  /** Resolves with false if no voter that responds is delivering the route. Calls in one tick share a request. */
  async isDeliveredElsewhere(node: BaseContext, name: string): Promise<boolean> {
    if (this.#next === undefined || this.#next.names.length === namesMax) {
      const names: string[] = [];
      const answers = new Promise<void>((resolve) => node.clock.defer(resolve)).then(() => {
        if (this.#next?.names === names) this.#next = undefined;
        return sendInquiry(node, names);
      });
      this.#next = { names, answers };
    }
    const position = this.#next.names.push(name);
    return (await this.#next.answers).some((response) => response?.[0] === inquiryFormat && response[position] === 1);
  }
}

async function sendInquiry(node: BaseContext, names: readonly string[]): Promise<readonly (Uint8Array | undefined)[]> {
  const { relay } = node.replica();
  const { configuration, store: self } = node.replica().status();
  if (relay === undefined || configuration === undefined) return [];
  const request = encodeCommand(inquiryFormat, encodeJson(names));
  const deadline = node.clock.now() + responseTimeoutMs;
  const others = votersOf(configuration).filter(({ store }) => store !== self);
  return await Promise.all(others.map(async ({ store }) => await relay.ask?.(store, request, deadline)));
}
