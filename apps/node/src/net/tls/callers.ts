import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { commonNamesOf, hostsOf, named, refusal } from "@quorate/client/tls";
import type { Identity } from "./identities.ts";

/** The result of verifying a caller after the TLS handshake. */
export type Judgement =
  | { readonly kind: "welcome" }
  /** The reason for the rejection, for the log. */
  | { readonly kind: "refused"; readonly why: string };

/** The certificate that a caller presented, and its verification result. */
export interface PresentedCertificate {
  readonly certificate: X509Certificate | undefined;
  /** Whether the certificate is signed by the trusted CA and currently valid. */
  readonly isAuthorized: boolean;
  /** OpenSSL's code for the verification failure. */
  readonly problem: string;
}

const welcome: Judgement = { kind: "welcome" };
const serverAuth = "1.3.6.1.5.5.7.3.1";

/** Verifies a client's certificate. */
export function judgeClient(
  shown: PresentedCertificate,
  { authorities }: Pick<Identity, "authorities">,
  mustShow: boolean,
): Judgement {
  if (authorities === undefined) return welcome;
  if (shown.certificate !== undefined) return judge(shown, authorities.origin);
  return mustShow ? refused("the client sent no certificate, but --client-cert-auth requires one") : welcome;
}

/** Verifies a caller that connects as a peer. */
export function judgePeer(
  shown: PresentedCertificate,
  { authorities }: Pick<Identity, "authorities">,
  allowedNames: readonly string[] | undefined,
): Judgement {
  if (authorities === undefined) return welcome;
  const { certificate } = shown;
  if (certificate === undefined) return refused("the caller connected as a peer but sent no certificate");
  const judgement = judge(shown, authorities.origin);
  if (judgement.kind === "refused") return judgement;
  const lack = whyNoServer(certificate);
  if (lack !== undefined)
    return refused(`${named(certificate)} is a client certificate and cannot identify a peer: it ${lack}`);
  const names = commonNamesOf(certificate);
  if (allowedNames === undefined || names.some((name) => allowedNames.includes(name))) return welcome;
  return refused(
    `the common name of ${named(certificate)} is not in --peer-cert-allowed-cn (${allowedNames.join(", ")})`,
  );
}

/** With a shared CA, this distinguishes node certificates, which are server certificates, from client certificates. */
function whyNoServer(certificate: X509Certificate): string | undefined {
  // Node.js exposes the extended key usage as `keyUsage`, which is undefined if the extension is absent.
  const { keyUsage: uses } = certificate as { readonly keyUsage: readonly string[] | undefined };
  if (uses !== undefined) return uses.includes(serverAuth) ? undefined : "lacks the extended key usage serverAuth";
  return hostsOf(certificate).length > 0 ? undefined : "has no subject alternative names";
}

function judge({ certificate, isAuthorized, problem }: PresentedCertificate, authorities: string): Judgement {
  return isAuthorized ? welcome : refused(refusal(problem, { certificate, authorities, now: new Date() }));
}

function refused(why: string): Judgement {
  return { kind: "refused", why };
}

/** The certificate of the remote end of a connection. */
export function presentedBy(socket: TLSSocket): PresentedCertificate {
  return {
    certificate: socket.getPeerX509Certificate(),
    isAuthorized: socket.authorized,
    problem: String(socket.authorizationError),
  };
}
