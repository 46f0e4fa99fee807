import type { X509Certificate } from "node:crypto";
import { checkServerIdentity } from "node:tls";
import { hostsOf, named } from "@quorate/client/tls";
import type { Identity } from "./settings.ts";
import { findMissingUsage, isTrusted } from "./chain.ts";

/**
 * Applies the check of the TLS handshake. The common name counts only for a DNS name, and only if the certificate has no
 * DNS subject alternative name.
 */
export function isValidForHost(certificate: X509Certificate, host: string): boolean {
  return checkServerIdentity(host, certificate.toLegacyObject()) === undefined;
}

/** The reasons why peers would reject this node's certificate at its advertised URL. */
export function findOwnCertificateProblems({ credentials, authorities }: Identity, address: string): readonly string[] {
  const { own, verifies } = credentials;
  if (own === undefined || !verifies) return [];
  const host = new URL(address).hostname.replace(/^\[(.*)\]$/, "$1");
  const { certificate, origin } = own;
  const problems: string[] = [];
  if (!isValidForHost(certificate, host)) {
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
