import type { X509Certificate } from "node:crypto";
import { named, refusal } from "@quorate/client/tls";
import type { Identity } from "./identities.ts";

/** What is known of a handshake that came to nothing. */
export interface Failed {
  /** As Node.js and OpenSSL call it. */
  readonly code: string | undefined;
  /** Why the other end's certificate did not pass, if it was that. */
  readonly problem: string | undefined;
  readonly certificate: X509Certificate | undefined;
}

const causes: readonly (readonly [code: RegExp, why: string])[] = [
  [/PEER_DID_NOT_RETURN_A_CERTIFICATE/, "it showed no certificate, and --client-cert-auth wants one"],
  [
    /NO_APPLICATION_PROTOCOL/,
    "it does not speak what this port does: gRPC at --listen-url, HTTP/1.1 at --listen-http-url",
  ],
  [/UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/, "it speaks only versions of TLS that are older than --tls-min-version"],
  [/NO_SHARED_CIPHER|NO_SHARED_GROUP/, "it has no cipher in common with this node"],
];

/** Why a handshake failed, in words for the operator; undefined where somebody only left. */
export function whyFailed(
  { code = "", problem, certificate }: Failed,
  { credentials, authorities }: Identity,
): string | undefined {
  if (problem !== undefined) {
    return refusal(problem, { certificate, authorities: authorities?.origin ?? "this node", now: new Date() });
  }
  const known = causes.find(([pattern]) => pattern.test(code));
  if (known !== undefined) return known[1];
  const [, alert] = /ALERT_(.*)$/.exec(code) ?? [];
  const { own } = credentials;
  if (alert === undefined || own === undefined) return undefined;
  const said = alert.toLowerCase().replaceAll("_", " ");
  return `it does not accept ${named(own.certificate, own.origin)}, and says "${said}": see whether it knows the authority`;
}
