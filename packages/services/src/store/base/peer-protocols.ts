import { votersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { BaseContext } from "./context.ts";

/** The first byte of each request on the peer channel. A change of a protocol's format needs another value. */
export const peerProtocol = {
  transaction: 1,
  survey: 0x80,
  announcement: 0x88,
  handover: 0x90,
  inquiry: 0x91,
  usersChanged: 0x98,
  remainingTimes: 0xb0,
  adoptCountdowns: 0xb1,
} as const;

export type PeerProtocol = (typeof peerProtocol)[keyof typeof peerProtocol];

/**
 * Sends a request to the other voters. Resolves with the responses that arrive in time. A voter that declines the request,
 * as it does if the network duplicates or reorders it, is asked again up to `retries` times.
 */
export async function askOtherVoters(
  node: BaseContext,
  request: Uint8Array,
  timeoutMs: number,
  retries = 0,
): Promise<Uint8Array[]> {
  const { relay } = node.replica();
  const { configuration, store: self } = node.replica().status();
  const others = configuration === undefined ? [] : votersOf(configuration).filter(({ store }) => store !== self);
  const deadline = node.clock.now() + timeoutMs;
  const ask = async (store: StoreId, retriesLeft: number): Promise<Uint8Array | undefined> => {
    const response = await relay.ask(store, request, deadline);
    return response ?? (retriesLeft > 0 && node.clock.now() < deadline ? ask(store, retriesLeft - 1) : undefined);
  };
  const responses = await Promise.all(others.map(({ store }) => ask(store, retries)));
  return responses.filter((response) => response !== undefined);
}
