import { type Frame, type Message, type QuestionBody, answerKinds, questionKinds } from "./frame.ts";

/** The body of a request or a reply. */
type Body = Message["body"];

/** The oldest peer protocol version, that of release 0.1.0. Every node supports it, and every stream starts with it. */
export const leastPeerProtocol = 3;

/** The highest peer protocol version that this release supports. */
export const peerProtocol: number = Math.max(
  ...Object.values(questionKinds).map(({ since }) => since),
  ...Object.values(answerKinds),
);

/**
 * The protocol version that introduced a kind of message. Check `Peers.understands` before sending a request that is
 * newer than {@link leastPeerProtocol}: a node of release 0.1.0 drops the whole frame.
 */
export function protocolOf(kind: Body["kind"]): number {
  return isQuestionKind(kind) ? questionKinds[kind].since : answerKinds[kind];
}

/** Returns whether a message body is a request rather than a reply. */
export function isQuestionBody(body: Body): body is QuestionBody {
  return isQuestionKind(body.kind);
}

function isQuestionKind(kind: Body["kind"]): kind is QuestionBody["kind"] {
  return Object.hasOwn(questionKinds, kind);
}

/** Returns whether a node that supports this protocol version can decode a message. */
export function isReadableBy(protocol: number, { body }: Message): boolean {
  const isYounger = body.kind === "refused" && body.why === "unknown-message";
  return (isYounger ? 4 : protocolOf(body.kind)) <= protocol;
}

/**
 * Returns whether a node that supports this protocol version can decode every message in a frame. Otherwise it would
 * drop the frame.
 */
export function isFrameReadableBy(protocol: number, { messages }: Frame): boolean {
  return protocol >= peerProtocol || messages.every((message) => isReadableBy(protocol, message));
}
