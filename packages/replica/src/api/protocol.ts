import { type Message, type RequestBody, requestKinds } from "./frame.ts";
import type { PeerConnection } from "./ports.ts";

/**
 * The peer protocol version that both ends of a connection must support. It is not public, so that no codec can claim a
 * version that it does not implement.
 */
export const requiredProtocol = 8;

/** Returns why this end of a connection cannot be used. Its codec could drop a field, such as a promise's record (M5). */
export function checkLocalProtocol({ localProtocol }: PeerConnection): string | undefined {
  if (localProtocol >= requiredProtocol) return undefined;
  const advice = `make it pass transportSuite, and set localProtocol: ${requiredProtocol} on every connection, also in wrappers`;
  return `the transport must implement peer protocol version ${requiredProtocol}, but its localProtocol is ${localProtocol}; ${advice}`;
}

/** Returns why the frames on a connection cannot be used (R26). A peer with a later version adapts to this end. */
export function checkProtocols(connection: PeerConnection): string | undefined {
  const { protocol } = connection;
  if (protocol !== undefined && protocol >= requiredProtocol) return checkLocalProtocol(connection);
  const advice = "update the peer's transport, and report the version in its handshake as the connection's protocol";
  return `the peer must support peer protocol version ${requiredProtocol}, but the connection's protocol is ${protocol}; ${advice}`;
}

/** Returns whether a message body is a request rather than a reply. */
export function isRequestBody(body: Message["body"]): body is RequestBody {
  return Object.hasOwn(requestKinds, body.kind);
}
