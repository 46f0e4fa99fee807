/** What one kind of caller is shown, and has to show. */
export interface Side {
  /** Paths of a certificate and its key. */
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  /** The path of the authorities that the others' certificates come from. */
  readonly trustedCaFile: string | undefined;
  /** Whether nobody is served without a certificate. */
  readonly certAuth: boolean;
  /** Whether the node makes a certificate for itself where it is given none. */
  readonly auto: boolean;
}

/** What the flags say about TLS. */
export interface TlsSettings {
  readonly clients: Side;
  readonly peers: Side & {
    /** Common names, one of which a certificate must have to speak as a node; undefined for any. */
    readonly allowedNames: readonly string[] | undefined;
  };
  readonly minVersion: "TLSv1.2" | "TLSv1.3";
}

/** Whether there is a certificate to listen with. */
export function hasCertificate({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): boolean {
  return [clients, peers].some(({ certFile, auto }) => certFile !== undefined || auto);
}

/** The settings of the other nodes: what is not said for them is as it is for clients. */
export function sideOfPeers({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): Side {
  // No authority vouches for certificates that nodes make for themselves.
  if (peers.auto) return peers;
  const shown = peers.certFile === undefined ? clients : peers;
  return { ...shown, trustedCaFile: peers.trustedCaFile ?? clients.trustedCaFile };
}

/** The settings of clients: a node with a certificate for its peers alone shows it to everybody. */
export function sideOfClients({ clients, peers }: TlsSettings): Side {
  if (clients.certFile !== undefined || clients.auto) return clients;
  return { ...clients, certFile: peers.certFile, keyFile: peers.keyFile, auto: peers.auto };
}

/** Whether only certificates of an authority may speak as a node. */
export function knowsNodes(settings: TlsSettings): boolean {
  return sideOfPeers(settings).trustedCaFile !== undefined;
}

/** What TLS checks of a caller that connects as a node: nothing, the peer CA, or the CA and the allowed names. */
export type PeerVerification = "nothing" | "ca" | "name";

/** `settings` is undefined for a listener without TLS. */
export function peerVerification(settings: TlsSettings | undefined): PeerVerification {
  if (settings === undefined || !knowsNodes(settings)) return "nothing";
  return settings.peers.allowedNames === undefined ? "ca" : "name";
}

/** What is wrong with the flags together; undefined if nothing is. */
export function problemIn({ clients, peers }: Pick<TlsSettings, "clients" | "peers">): string | undefined {
  for (const [side, prefix] of [
    [clients, "--"],
    [peers, "--peer-"],
  ] as const) {
    const { certFile, keyFile, trustedCaFile, certAuth, auto } = side;
    if (certFile !== undefined && keyFile === undefined) return `${prefix}cert-file needs ${prefix}key-file`;
    if (certFile === undefined && keyFile !== undefined) return `${prefix}key-file needs ${prefix}cert-file`;
    if (certFile !== undefined && auto) return `${prefix}auto-tls and ${prefix}cert-file exclude each other`;
    if (certAuth && trustedCaFile === undefined) {
      return `${prefix}client-cert-auth needs ${prefix}trusted-ca-file: the authority that the certificates come from`;
    }
  }
  const knowsAuthority = sideOfPeers({ clients, peers }).trustedCaFile !== undefined;
  if (clients.certAuth && !knowsAuthority) {
    return "--client-cert-auth needs --peer-trusted-ca-file, too: anybody may say that he is a node, and nodes use the same port";
  }
  if (peers.allowedNames !== undefined && !knowsAuthority) {
    return "--peer-cert-allowed-cn needs --peer-trusted-ca-file: anybody can make a certificate of any name";
  }
  return undefined;
}
