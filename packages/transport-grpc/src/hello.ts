import { Metadata } from "@grpc/grpc-js";
import { helloType } from "@quorate/protos/contract";
import type { ProposerId, StoreId } from "@quorate/replica";

/** The identity of one end of a stream (R12). It changes when the node joins a cluster or its store is reformatted. */
export interface PeerIdentity {
  /** The cluster's id, or undefined if the node belongs to no cluster. */
  readonly cluster: string | undefined;
  /** The node's name. */
  readonly node: string;
  /** The id of the node's store. */
  readonly store: StoreId;
  /** The id of the node's process. */
  readonly process: ProposerId;
  /** The id of the cluster whose data this node has restored to create its own. */
  readonly restoredFrom?: string | undefined;
}

/** The handshake that both ends send when a stream opens. */
export interface Hello extends PeerIdentity {
  /** The version of the handshake itself, which must be the same on both ends. */
  readonly protocol: number;
  /** The highest peer protocol version that the node supports. Default: `protocol`. */
  readonly speaks?: number | undefined;
}

/** The highest peer protocol version that the codec implements. A literal, because the replica may be a later release. */
export const codecProtocol = 9;

/** The lowest version with which the codec can work. A peer with a higher one than `codecProtocol` adapts, or refuses. */
const leastProtocol = 9;

const handshakeVersion = 3;

/** The end of the reason for which a peer with too low a protocol version is refused. */
export const outdatedPeerAdvice =
  "its release is too old for a rolling restart: stop all members, then start all of them with the newer release";

const helloKey = "quorate-hello-bin";

/** Builds this node's handshake. */
export function handshakeMetadataOf(identity: PeerIdentity): Metadata {
  return encodeHandshake({ ...identity, protocol: handshakeVersion, speaks: codecProtocol });
}

/** Encodes the handshake metadata, which both ends send. */
export function encodeHandshake({ cluster, speaks, restoredFrom, ...hello }: Hello): Metadata {
  const metadata = new Metadata();
  const bytes = helloType.serialize({
    ...hello,
    ...(cluster === undefined ? {} : { cluster }),
    ...(speaks === undefined ? {} : { speaks }),
    ...(restoredFrom === undefined ? {} : { restoredFrom }),
  });
  metadata.set(helloKey, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  return metadata;
}

export type HandshakeResult =
  | { readonly kind: "greeted"; readonly hello: Hello }
  /** The handshake was rejected. `reason` is written for the operator. */
  | { readonly kind: "refused"; readonly reason: string };

/** The highest peer protocol version that the sender of the handshake supports. */
export function highestProtocolOf({ protocol, speaks }: Hello): number {
  return Math.max(protocol, speaks ?? protocol);
}

/** The sender's store ID, or null if its store is still opening. */
export function storeIdOf({ store }: Hello): StoreId | null {
  return store === "" ? null : store;
}

/** Why a node with authentication rejects a member of the cluster that its own has replaced. */
export const restoredRejection = "this node's cluster was restored from the data of the caller's cluster";

const foreignRejection =
  "the node at this address belongs to another cluster; if it has lost its data directory, replace that member";

/** If an unauthenticated caller belongs to another cluster, returns its handshake and what to tell it. */
export function explainForeignCaller(
  metadata: Metadata,
  own: PeerIdentity,
): { readonly hello: Hello; readonly reason: string } | undefined {
  const hello = parseHello(metadata);
  if (!hello?.cluster || own.cluster === undefined || hello.cluster === own.cluster) return undefined;
  return { hello, reason: hello.cluster === own.restoredFrom ? restoredRejection : foreignRejection };
}

/** Parses and validates the peer's handshake metadata. */
export function readHello(metadata: Metadata): HandshakeResult {
  const hello = parseHello(metadata);
  if (hello === undefined) {
    return { kind: "refused", reason: `the peer did not send a valid ${helloKey} header` };
  }
  const reason = describeMismatch(hello);
  return reason === undefined ? { kind: "greeted", hello } : { kind: "refused", reason };
}

/** Both ends may log the result, so it does not say "this node". */
function describeMismatch(hello: Hello): string | undefined {
  if (hello.protocol !== handshakeVersion) {
    const versions = `${hello.node} uses version ${hello.protocol} of the peer handshake, but version ${handshakeVersion} is required`;
    return `${versions}: run the same release of quorate on all members`;
  }
  const highest = highestProtocolOf(hello);
  if (highest >= leastProtocol) return undefined;
  return `${hello.node} supports peer protocol versions up to ${highest}, but version ${leastProtocol} is required; ${outdatedPeerAdvice}`;
}

function parseHello(metadata: Metadata): Hello | undefined {
  const bytes = metadata.get(helloKey)[0];
  if (!Buffer.isBuffer(bytes)) return undefined;
  try {
    const { protocol, speaks, cluster, node, store, process, restoredFrom } = helloType.deserialize(bytes);
    const ids = { store: store as StoreId, process: process as ProposerId };
    return { protocol, speaks, cluster, node, ...ids, ...(restoredFrom && { restoredFrom }) };
  } catch {
    return undefined;
  }
}
