import { votersOf } from "@quorate/membership";
import type { BaseContext } from "./context.ts";

/** The first byte of each request on the peer channel. A change of a protocol's format needs another value. */
export const peerProtocol = {
  transaction: 1,
  survey: 0x80,
  announcement: 0x88,
  handover: 0x90,
  inquiry: 0x91,
  usersChanged: 0x98,
} as const;

export type PeerProtocol = (typeof peerProtocol)[keyof typeof peerProtocol];

/** Sends a request to the other voters. Resolves with the responses that arrive in time. */
export async function askOtherVoters(node: BaseContext, request: Uint8Array, timeoutMs: number): Promise<Uint8Array[]> {
  const { relay } = node.replica();
  const { configuration, store: self } = node.replica().status();
  const others = configuration === undefined ? [] : votersOf(configuration).filter(({ store }) => store !== self);
  const deadline = node.clock.now() + timeoutMs;
  const responses = await Promise.all(others.map(async ({ store }) => await relay?.ask?.(store, request, deadline)));
  return responses.filter((response) => response !== undefined);
}
