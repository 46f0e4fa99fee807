import { X509Certificate } from "node:crypto";
import type { PeerAuthentication } from "./authentication.ts";

const serverAuth = "1.3.6.1.5.5.7.3.1";

/**
 * Says what a certificate lacks to identify a peer; undefined if nothing. With a CA that clients share, this
 * distinguishes node certificates, which are server certificates, from client certificates.
 */
export function checkServerUsage(certificate: X509Certificate): string | undefined {
  // Node.js exposes the extended key usage as `keyUsage`, which is undefined if the extension is absent.
  const { keyUsage: uses } = certificate as { readonly keyUsage: readonly string[] | undefined };
  if (uses !== undefined) return uses.includes(serverAuth) ? undefined : "lacks the extended key usage serverAuth";
  const namesHost = /(^|, )(DNS|IP Address):/.test(certificate.subjectAltName ?? "");
  return namesHost ? undefined : "has no subject alternative names";
}

/** Accepts the callers that have a node certificate. TLS must have verified its chain. */
export const byNodeCertificate: PeerAuthentication = {
  credential: () => undefined,
  accepted: () => undefined,
  refusalOf({ certificate }) {
    const lack = certificate === undefined ? "is missing" : checkServerUsage(new X509Certificate(certificate));
    return lack && `the caller's certificate cannot identify a peer: it ${lack}`;
  },
};
