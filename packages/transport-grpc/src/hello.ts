import { Metadata } from "@grpc/grpc-js";
import { helloType } from "@quorate/protos/contract";
import { type ProposerId, type StoreId, leastPeerProtocol } from "@quorate/replica";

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
  /** The base version of the peer protocol, which must be the same on both ends. */
  readonly protocol: number;
  /** The highest peer protocol version that the node supports. Release 0.1.0 does not send it. */
  readonly speaks?: number | undefined;
}

/** The highest peer protocol version that the codec implements. A literal, because the replica may be a later release. */
export const codecProtocol = 8;

const helloKey = "quorate-hello-bin";

/**
 * Builds this node's handshake. Release 0.1.0 rejects any other base version, so the highest one is sent separately.
 */
export function handshakeMetadataOf(identity: PeerIdentity): Metadata {
  return encodeHandshake({ ...identity, protocol: leastPeerProtocol, speaks: codecProtocol });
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

/** Whether the caller belongs to the cluster that this node has restored. */
export function isFromOrigin(metadata: Metadata, { restoredFrom }: PeerIdentity): boolean {
  return restoredFrom !== undefined && parseHello(metadata)?.cluster === restoredFrom;
}

/** Parses and validates the peer's handshake metadata. */
export function readHello(metadata: Metadata): HandshakeResult {
  const hello = parseHello(metadata);
  if (hello === undefined) {
    return { kind: "refused", reason: `the peer did not send a valid ${helloKey} header` };
  }
  if (hello.protocol === leastPeerProtocol) return { kind: "greeted", hello };
  const versions = `this node uses peer protocol version ${leastPeerProtocol}, but ${hello.node} uses version ${hello.protocol}`;
  return { kind: "refused", reason: `${versions}: run the same release of quorate on both` };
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
