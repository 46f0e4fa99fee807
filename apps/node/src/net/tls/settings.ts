import type { SecureContextOptions } from "node:tls";
import type { Credentials, Pem } from "@quorate/client/tls";

/** The TLS flags for one kind of caller: clients or peers. */
export interface TlsRoleSettings {
  /** Paths of a certificate and its key. */
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  /** The path of the CA certificates that verify callers. */
  readonly trustedCaFile: string | undefined;
  /** Whether callers must present a certificate in the handshake, even while authentication is enabled. */
  readonly certAuth: boolean;
  /** Set if the user has turned `certAuth` off explicitly. */
  readonly isCertificateOptional?: true;
  /** Whether the node generates a self-signed certificate. */
  readonly auto: boolean;
}

/** The TLS flags of a node. */
export interface TlsSettings {
  readonly clients: TlsRoleSettings;
  readonly peers: TlsRoleSettings & {
    /** The common names allowed in peer certificates; undefined allows any. */
    readonly allowedNames: readonly string[] | undefined;
  };
  readonly minVersion: "TLSv1.2" | "TLSv1.3";
  /** Whether clients, too, must present a certificate that would be accepted from a peer. */
  readonly peersOnly?: boolean | undefined;
  readonly peerAdmission?: PeerAdmissionSettings | undefined;
}

/** Further checks on a port that admits only peers, for a program that serves its clients on another port. */
export interface PeerAdmissionSettings {
  /** The path of a certificate revocation list, in PEM or DER. */
  readonly crlFile?: string | undefined;
  /** The path of the client port's revocation list, which applies too. */
  readonly clientCrlFile?: string | undefined;
  /** The path of the client port's CA. The node warns if that CA's certificates can act as peers. */
  readonly clientCaFile?: string | undefined;
  /**
   * Which callers must connect from a host that their certificate names. The default, `except-members`, only warns
   * about a node that presents the certificate that this node has verified at a peer's URL.
   */
  readonly addressCheck?: "all" | "except-members" | "off" | undefined;
}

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

/** Whether there is a certificate to listen with. */
export function hasCertificate({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): boolean {
  return [clients, peers].some(({ certFile, auto }) => certFile !== undefined || auto);
}

/** The effective peer settings; unset ones default to the client settings. */
export function effectivePeerSettings({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): TlsRoleSettings {
  // No CA can verify self-signed certificates.
  if (peers.auto) return peers;
  const source = peers.certFile === undefined ? clients : peers;
  return { ...source, trustedCaFile: peers.trustedCaFile ?? clients.trustedCaFile };
}

/** The effective client settings; a node with only a peer certificate presents that to clients too. */
export function effectiveClientSettings({ clients, peers }: TlsSettings): TlsRoleSettings {
  if (clients.certFile !== undefined || clients.auto) return clients;
  return { ...clients, certFile: peers.certFile, keyFile: peers.keyFile, auto: peers.auto };
}

/** Whether peers must present a certificate signed by a CA. */
export function hasPeerCa(settings: TlsSettings): boolean {
  return effectivePeerSettings(settings).trustedCaFile !== undefined;
}

/** What TLS checks of a caller that connects as a node: nothing, the peer CA, or the CA and the allowed names. */
export type PeerVerification = "nothing" | "ca" | "name";

/** Returns how TLS verifies peers. `settings` is undefined for a listener without TLS. */
export function peerVerificationMode(settings: TlsSettings | undefined): PeerVerification {
  if (settings === undefined || !hasPeerCa(settings)) return "nothing";
  return settings.peers.allowedNames === undefined ? "ca" : "name";
}

/** Describes a conflict between the TLS flags; undefined if there is none. */
export function findTlsFlagConflict({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): string | undefined {
  for (const [side, prefix] of [
    [clients, "--"],
    [peers, "--peer-"],
  ] as const) {
    const { certFile, keyFile, trustedCaFile, certAuth, auto } = side;
    if (certFile !== undefined && keyFile === undefined) return `${prefix}cert-file requires ${prefix}key-file`;
    if (certFile === undefined && keyFile !== undefined) return `${prefix}key-file requires ${prefix}cert-file`;
    if (certFile !== undefined && auto) return `${prefix}auto-tls and ${prefix}cert-file cannot be combined`;
    if (certAuth && trustedCaFile === undefined) {
      return `${prefix}client-cert-auth requires ${prefix}trusted-ca-file, the CA that verifies the certificates`;
    }
  }
  const hasAuthority = effectivePeerSettings({ clients, peers }).trustedCaFile !== undefined;
  if (clients.certAuth && !hasAuthority) {
    return "--client-cert-auth requires --peer-trusted-ca-file: peers use the same port, so any client could claim to be a peer";
  }
  if (peers.allowedNames !== undefined && !hasAuthority) {
    return "--peer-cert-allowed-cn requires --peer-trusted-ca-file: without a CA, anyone can create a certificate with any name";
  }
  return undefined;
}
