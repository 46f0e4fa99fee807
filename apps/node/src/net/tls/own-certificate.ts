import { isIP } from "node:net";
import { hostsOf, named } from "@quorate/client/tls";
import type { Identity } from "./identities.ts";
import { issuersOf, missingUsage, parseCertificates } from "./chain.ts";

/** Why other nodes would refuse what this one shows at its address, a host and a port. */
export function problemsOfOwn({ credentials, authorities }: Identity, address: string): readonly string[] {
  const { own, verifies } = credentials;
  if (own === undefined || !verifies) return [];
  const host = new URL(address).hostname.replace(/^\[(.*)\]$/, "$1");
  const { certificate, origin } = own;
  const problems: string[] = [];
  if ((isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) === undefined) {
    const hosts = hostsOf(certificate).join(", ") || "no address at all";
    problems.push(
      `${named(certificate, origin)} is for ${hosts}, and others look for this node at ${host}: make one that names it`,
    );
  }
  if (
    authorities !== undefined &&
    issuersOf(parseCertificates(own.chain), parseCertificates(authorities.text)) === undefined
  ) {
    problems.push(
      `${named(certificate, origin)} does not come from ${authorities.origin}, so that other nodes refuse it`,
    );
  }
  const missing = authorities && missingUsage(own.chain, authorities.text);
  if (missing !== undefined) problems.push(`other nodes refuse ${origin}, because ${missing}`);
  return problems;
}
