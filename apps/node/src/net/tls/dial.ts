import type { TLSSocket } from "node:tls";
import { type Encryption, secure } from "@quorate/client/tls";
import type { Encrypt } from "@quorate/transport-grpc";
import { placeOf } from "@quorate/transport-grpc/internal";
import type { Certificates } from "./certificates.ts";
import { peerServerName } from "./names.ts";
import { hasCertificate } from "./settings.ts";
import type { RequestContext } from "@quorate/services/internal";

/** Encrypts outgoing peer connections with the current certificate. */
export function createPeerEncrypter(certificates: Certificates): Encrypt {
  return (socket, { host, port }) => {
    const check = (secured: TLSSocket) => certificates.admission?.checkDialed(secured, `${host}:${port}`);
    return secure({ host, port, socket, serverName: peerServerName, check }, certificates.now.peers.credentials).ready;
  };
}

/**
 * Returns the TLS settings for a starting node's requests to a URL. They try TLS on an `http://` URL too, even without a
 * certificate, because the node there may have enabled it.
 */
export function createStartupEncryption(certificates: Certificates): (url: string) => Encryption {
  return (url) => {
    const { host, port } = placeOf(url);
    const check = (secured: TLSSocket) => certificates.admission?.checkDialed(secured, `${host}:${port}`);
    return { ...proxyEncryption(certificates), isGiven: true, check };
  };
}

/** The TLS settings and token of a client that runs in the node's own process and connects as a peer. */
export function localClientEncryption(
  certificates: Certificates,
  { access }: Pick<RequestContext, "access">,
): Encryption {
  return {
    ...proxyEncryption(certificates),
    // This is a getter because authentication may be enabled at any time.
    get token() {
      return access.pass;
    },
  };
}

/**
 * The TLS settings of the proxy, which connects as a peer. They have no token, because the proxy sets the credentials
 * of each call.
 */
export function proxyEncryption(certificates: Certificates): Encryption {
  return {
    token: undefined,
    isGiven: hasCertificate(certificates.settings),
    serverName: peerServerName,
    check: (socket) => certificates.admission?.track(socket),
    current: () => certificates.now.peers.credentials,
  };
}
