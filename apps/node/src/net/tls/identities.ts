import type { SecureContextOptions } from "node:tls";
import type { Credentials, Pem } from "@quorate/client/tls";

/** The TLS configuration for one kind of caller. */
export interface Identity {
  readonly credentials: Credentials;
  /** The CAs that verify the callers' certificates; undefined if they are not verified. */
  readonly authorities: Pem | undefined;
  /** The same configuration, as options for a server. */
  readonly server: SecureContextOptions;
}

/** The node's TLS configuration for clients and for other nodes. */
export interface Identities {
  readonly clients: Identity;
  readonly peers: Identity;
}
