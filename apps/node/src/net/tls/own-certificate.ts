import { isIP } from "node:net";
import { hostsOf, named } from "@quorate/client/tls";
import type { Identity } from "./identities.ts";
import { findMissingUsage, isTrusted } from "./chain.ts";

/** The reasons why peers would reject this node's certificate at its advertised URL. */
export function findOwnCertificateProblems({ credentials, authorities }: Identity, address: string): readonly string[] {
  const { own, verifies } = credentials;
  if (own === undefined || !verifies) return [];
  const host = new URL(address).hostname.replace(/^\[(.*)\]$/, "$1");
  const { certificate, origin } = own;
  const problems: string[] = [];
  if ((isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) === undefined) {
    const hosts = hostsOf(certificate).join(", ") || "no hosts";
    problems.push(
      `${named(certificate, origin)} is valid for ${hosts}, but peers connect to ${host}; issue a certificate that includes it`,
    );
  }
  if (authorities !== undefined && !isTrusted(own.chain, authorities.text)) {
    problems.push(`${named(certificate, origin)} is not signed by ${authorities.origin}, so peers will reject it`);
  }
  const missing = authorities && findMissingUsage(own.chain, authorities.text);
  if (missing !== undefined) problems.push(`peers will reject ${origin}, because ${missing}`);
  return problems;
}
