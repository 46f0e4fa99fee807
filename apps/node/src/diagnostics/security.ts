import type { Examined, SecurityFinding } from "@quorate/client";
import { moment, named, untimely } from "@quorate/client/tls";
import type { Certificates } from "../net/tls/certificates.ts";
import { authoritiesInUse, findMissingUsage, sharesAuthority, isTrusted } from "../net/tls/chain.ts";
import { authorityExpiresSoon } from "../net/tls/expiry.ts";
import { type Finding, Findings } from "./finding.ts";

/** What a node reports about its TLS setup, apart from its own certificates. */
export type TrustFacts = Required<Pick<Examined, "security" | "peerChain" | "peerAuthorities">>;

export function describeTrust({ now, settings, admission }: Certificates, nowMs: number): TrustFacts {
  const security: SecurityFinding[] = [...(admission?.findings() ?? [])];
  for (const { certificate, origin } of authoritiesInUse(now)) {
    const [fromMs, untilMs] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
    const isSoon = authorityExpiresSoon(fromMs, untilMs, nowMs);
    const why =
      untimely(certificate, new Date(nowMs)) ?? (isSoon ? `expires on ${moment(new Date(untilMs))}` : undefined);
    if (why === undefined) continue;
    const todo = "add a new CA to the trusted CA file of every node and client, then renew the certificates with it";
    security.push({
      urgent: true,
      check: "certificate",
      found: `a CA in use, ${named(certificate, origin)}, ${why}`,
      todo,
    });
  }
  const { credentials, authorities } = now.peers;
  const { own } = credentials;
  if (own === undefined || authorities === undefined) return { security, peerChain: "", peerAuthorities: "" };
  if (!isTrusted(own.chain, authorities.text)) {
    const found = `${named(own.certificate, own.origin)} was not issued by a CA in ${authorities.origin}`;
    security.push({ urgent: true, check: "certificate", found, todo: untrustedCaAdvice });
  }
  const sharesCa = admission === undefined ? sharesAuthority(now) : admission.clientCaRelation === "shared";
  if (settings.peers.allowedNames === undefined && sharesCa) {
    security.push({
      urgent: false,
      check: "peer access",
      found: "clients and peers share a CA, so a client certificate with serverAuth may be accepted as a node's",
      todo: "list the nodes' common names in --peer-cert-allowed-cn, or give them their own --peer-trusted-ca-file",
    });
  }
  return { security, peerChain: own.chain, peerAuthorities: authorities.text };
}

const untrustedCaAdvice =
  "renew the certificate with a trusted CA, or add its CA to every node's trusted CA file; open connections keep working, but new ones fail";

export function toSecurityFindings(about: string, security: readonly SecurityFinding[] = []): readonly Finding[] {
  return security.map(({ urgent, check, found, todo }) => {
    return { urgency: urgent ? "must" : "note", about, check, found, todo };
  });
}

type Peer = Pick<Examined, "member" | "peerChain" | "peerAuthorities">;

/**
 * Detects a node that the other members would reject: either its certificate and CA file were both replaced, so that
 * only it trusts itself, or its chain lacks a key usage that a node needs.
 */
export function diagnoseMutualTrust({ member, peerChain = "" }: Peer, all: readonly Peer[]): readonly Finding[] {
  const findings = new Findings(member);
  const distrusting = all.filter(({ member: other, peerAuthorities = "" }) => {
    return other !== member && peerChain !== "" && peerAuthorities !== "" && !isTrusted(peerChain, peerAuthorities);
  });
  if (distrusting.length > 0) {
    const names = distrusting.map((other) => other.member).join(", ");
    findings.fail("certificate", `the CA of the node's peer certificate is not trusted by ${names}`, untrustedCaAdvice);
  }
  const missing = all
    .filter((other) => other.member !== member)
    .map(({ peerAuthorities = "" }) => findMissingUsage(peerChain, peerAuthorities))
    .find((each) => each !== undefined);
  if (missing !== undefined) {
    const todo =
      "renew the certificate with serverAuth and clientAuth, from a CA that allows both; open connections keep working, but new ones fail";
    findings.fail("certificate", `other members reject the node's peer certificate, because ${missing}`, todo);
  }
  return findings.all;
}
