import type { SecureContextOptions } from "node:tls";
import type { Credentials, Pem } from "@quorate/client/tls";

/** The TLS configuration for either clients or peers. */
export interface Identity {
  readonly credentials: Credentials;
  /** The CAs that verify the callers' certificates; undefined if they are not verified. */
  readonly authorities: Pem | undefined;
  /** The certificate, key and CAs as options for a TLS server. */
  readonly server: SecureContextOptions;
}

/** The node's TLS configuration for clients and for other nodes. */
export interface Identities {
  readonly clients: Identity;
  readonly peers: Identity;
}
