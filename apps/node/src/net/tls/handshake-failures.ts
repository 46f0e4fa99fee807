import type { X509Certificate } from "node:crypto";
import { named, refusal } from "@quorate/client/tls";
import type { Identity } from "./settings.ts";

/** The details of a failed handshake. */
export interface HandshakeFailure {
  /** The error code from Node.js or OpenSSL. */
  readonly code: string | undefined;
  /** Why the caller's certificate failed verification, if it did. */
  readonly problem: string | undefined;
  readonly certificate: X509Certificate | undefined;
}

const causes: readonly (readonly [code: RegExp, why: string])[] = [
  [/PEER_DID_NOT_RETURN_A_CERTIFICATE/, "the client sent no certificate, but --client-cert-auth requires one"],
  [
    /NO_APPLICATION_PROTOCOL/,
    "the client uses the wrong protocol for this port: --listen-url serves gRPC, and --listen-http-url serves HTTP/1.1",
  ],
  [/UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/, "the client supports only TLS versions below --tls-min-version"],
  [/NO_SHARED_CIPHER|NO_SHARED_GROUP/, "the client and this node have no cipher suite in common"],
];

/** Explains a failed handshake for the log; undefined if the caller simply disconnected. */
export function explainHandshakeFailure(
  { code = "", problem, certificate }: HandshakeFailure,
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
  const alertName = alert.toLowerCase().replaceAll("_", " ");
  return `the client rejected ${named(own.certificate, own.origin)} with the alert "${alertName}"; check that it trusts the CA`;
}
