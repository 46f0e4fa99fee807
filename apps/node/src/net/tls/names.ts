/**
 * The TLS server name (SNI) of peer connections, regardless of address. It makes the server present its peer
 * certificate and require one from the peer CA. The certificate is still verified against the real address.
 */
export const peerServerName = "node.quorate.internal";
