import type { Metadata, ServerDuplexStream } from "@grpc/grpc-js";

/** What is known of a node that opens a stream to this one. */
export interface PeerCaller {
  /** Its socket address. */
  readonly address: string;
  /** What its {@link PeerAuthentication.credential} returned. */
  readonly credential: string | undefined;
  /** The common names of its TLS certificate, if it presented one. */
  readonly commonNames: readonly string[];
}

/** Decides which streams may carry frames. The transport does not interpret credentials. */
export interface PeerAuthentication {
  /** Sent with every stream that this node opens; printable ASCII. */
  credential(): string | undefined;
  /** Why the caller is refused, or undefined. Asked when a stream opens, and again by `reauthenticate`. */
  refusalOf(caller: PeerCaller): string | undefined;
  /** A stream was accepted from a node that says it belongs to `cluster`. */
  accepted(caller: PeerCaller, cluster: string | undefined): void;
}

const credentialKey = "quorate-peer-credential";

export function withCredential(metadata: Metadata, credential: string | undefined): Metadata {
  if (credential !== undefined) metadata.set(credentialKey, credential);
  return metadata;
}

export function callerOf(call: ServerDuplexStream<Buffer, Buffer>): PeerCaller {
  const certificate: { readonly subject?: { readonly CN?: string | string[] } } | undefined =
    call.getAuthContext().sslPeerCertificate;
  return {
    address: call.getPeer(),
    credential: call.metadata.get(credentialKey)[0]?.toString(),
    commonNames: [certificate?.subject?.CN ?? []].flat(),
  };
}
