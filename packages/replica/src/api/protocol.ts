import { type Frame, type Message, type RequestBody, responseKinds, requestKinds } from "./frame.ts";
import type { PeerConnection } from "./ports.ts";

/** The body of a request or a reply. */
type Body = Message["body"];

/** The oldest peer protocol version, that of release 0.1.0. Every node supports it, and every stream starts with it. */
export const leastPeerProtocol = 3;

/**
 * The peer protocol version of a transport that does not set {@link PeerConnection.localProtocol}. It never changes,
 * because transports announce it to their peers, and their codecs do not change when this package is upgraded.
 */
export const peerProtocol: number = 5;

/** The highest peer protocol version that this release supports. It is not public, so that no codec can claim it. */
export const newestPeerProtocol: number = Math.max(
  ...Object.values(requestKinds).map(({ since }) => since),
  ...Object.values(responseKinds),
);

/**
 * The protocol version that introduced a kind of message. Check `Peers.supports` before sending a request that is
 * newer than {@link leastPeerProtocol}: a node of release 0.1.0 drops the whole frame.
 */
export function protocolOf(kind: Body["kind"]): number {
  return isRequestKind(kind) ? requestKinds[kind].since : responseKinds[kind];
}

/** The highest protocol version that both ends of a connection support. */
export function commonProtocolOf({
  protocol = leastPeerProtocol,
  localProtocol = peerProtocol,
}: PeerConnection): number {
  return Math.min(protocol, localProtocol);
}

/** The protocol versions that the two ends of a connection declare. */
export function declaredProtocolsOf(connection: PeerConnection): { readonly local: number; readonly remote: number } {
  return { local: connection.localProtocol ?? peerProtocol, remote: connection.protocol ?? leastPeerProtocol };
}

/** Returns whether a message body is a request rather than a reply. */
export function isRequestBody(body: Body): body is RequestBody {
  return isRequestKind(body.kind);
}

function isRequestKind(kind: Body["kind"]): kind is RequestBody["kind"] {
  return Object.hasOwn(requestKinds, kind);
}

/** Returns whether a node that supports this protocol version can decode a message. */
export function isReadableBy(protocol: number, { body }: Message): boolean {
  const needsProtocol4 = body.kind === "refused" && body.why === "unknown-message";
  return (needsProtocol4 ? 4 : protocolOf(body.kind)) <= protocol;
}

/**
 * Returns whether a node that supports this protocol version can decode every message in a frame. Otherwise it would
 * drop the frame.
 */
export function isFrameReadableBy(protocol: number, { messages }: Frame): boolean {
  return protocol >= newestPeerProtocol || messages.every((message) => isReadableBy(protocol, message));
}
