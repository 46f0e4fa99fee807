import type { Metadata, ServerDuplexStream } from "@grpc/grpc-js";
import type { StoreId } from "@quorate/replica";

/** The identity of a peer that opens a stream to this node. */
export interface PeerCaller {
  /** The peer's socket address. */
  readonly address: string;
  /** The value that the peer's {@link PeerAuthentication.credential} returned. */
  readonly credential: string | undefined;
  /** The common names in the peer's TLS certificate, if it presented one. */
  readonly commonNames: readonly string[];
  /** That certificate, in DER. */
  readonly certificate?: Uint8Array | undefined;
}

/** Authenticates peer streams. The transport does not interpret credentials itself. */
export interface PeerAuthentication {
  /**
   * Returns the credential to send with a stream to `address`, or without an address the current one. It must be
   * printable ASCII.
   */
  credential(address?: string): string | undefined;
  /**
   * Returns the reason to reject a caller, or undefined to accept it. Called when a stream opens, and again by
   * `reauthenticate`.
   */
  refusalOf(caller: PeerCaller): string | undefined;
  /** Called when a stream is accepted. `cluster` is the cluster id that the peer claims. */
  accepted(caller: PeerCaller, cluster: string | undefined): void;
  /**
   * Whether an open stream has an outdated credential, but comes from a peer that is still trusted. `reauthenticate`
   * then gives the peer time to replace the stream. `store` is the id that the peer has sent on it.
   */
  mayRenew?(caller: PeerCaller, store: StoreId): boolean;
  /**
   * Whether the peer of an outgoing stream is still trusted. If so, `reauthenticate` opens a stream with the new
   * credential before it closes this one.
   */
  isTrustedAt?(address: string, store: StoreId): boolean;
}

const credentialKey = "quorate-peer-credential";

export function withCredential(metadata: Metadata, credential: string | undefined): Metadata {
  if (credential !== undefined) metadata.set(credentialKey, credential);
  return metadata;
}

export function callerOf(call: ServerDuplexStream<Buffer, Buffer>): PeerCaller {
  const certificate: { readonly subject?: { readonly CN?: string | string[] }; readonly raw: Uint8Array } | undefined =
    call.getAuthContext().sslPeerCertificate;
  return {
    address: call.getPeer(),
    credential: call.metadata.get(credentialKey)[0]?.toString(),
    commonNames: [certificate?.subject?.CN ?? []].flat(),
    certificate: certificate?.raw,
  };
}
