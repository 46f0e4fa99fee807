import type { ProbeResponse } from "./change.ts";
import { type Configuration, type Member, levelOf } from "./configuration.ts";

// What a cluster requires of the connections to its members (R31).

/** The first peer protocol version whose codecs have the field `trustedSince`. */
const trustedSinceProtocol = 8;

/**
 * Returns the peer protocol version that can carry a configuration. An older codec drops a field, so the receiver would
 * reject this configuration and every later one.
 */
export function requiredProtocolOf({ trustedSince }: Configuration): number {
  return trustedSince === undefined ? 0 : trustedSinceProtocol;
}

/** Completes a sentence about a node whose transport declares too low a version for a configuration. */
export function outdatedTransportMessage(declared: number, configuration: Configuration): string {
  const required = `format level ${levelOf(configuration)} requires version ${requiredProtocolOf(configuration)}`;
  return `has a transport for peer protocol version ${declared}, but ${required} (update its codec, and declare the version as \`localProtocol\` and in its handshake)`;
}

/**
 * Returns why a new node's transport cannot carry the current configuration. A coordinator that declares too low a
 * version itself shows that the cluster's codec carries more than it declares, so the declaration proves nothing.
 */
export function checkJoiningTransport(current: Configuration, { protocols }: ProbeResponse): string | undefined {
  const required = requiredProtocolOf(current);
  if (protocols === undefined || protocols.local < required || protocols.remote >= required) return undefined;
  return outdatedTransportMessage(protocols.remote, current);
}

/** Whether a node at this address would be the only member whose traffic is not encrypted. */
export function breaksEncryption(members: readonly Member[], address: string): boolean {
  return /^http:/i.test(address) && members.every((member) => /^https:/i.test(member.address));
}
