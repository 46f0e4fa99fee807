import { X509Certificate } from "node:crypto";
import { certificatesIn, lacksUsage, named } from "@quorate/client/tls";
import type { Identities } from "./settings.ts";

/** A certificate and the file that it was read from. */
export interface CertificateInFile {
  readonly certificate: X509Certificate;
  readonly origin: string;
}

/** Parses all certificates of a PEM text. */
export function parseCertificates(pem: string): readonly X509Certificate[] {
  return certificatesIn(pem).map((text) => new X509Certificate(text));
}

/**
 * Returns the issuers of the first certificate of a chain, up to the first trusted one; undefined if the chain does not
 * reach a certificate in `trusted`. If a CA was renewed with the same key, the copy that expires last is used.
 */
function issuersOf(
  [leaf, ...intermediates]: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): readonly X509Certificate[] | undefined {
  if (leaf === undefined) return undefined;
  if (trusted.some(({ raw }) => raw.equals(leaf.raw))) return [];
  const anchor = findLastToExpire(trusted.filter((each) => isIssuedBy(leaf, each)));
  if (anchor !== undefined) return [anchor];
  const issuer = findLastToExpire(intermediates.filter((each) => isIssuedBy(leaf, each)));
  if (issuer === undefined) return undefined;
  const above = issuersOf([issuer, ...intermediates.filter((each) => each !== issuer)], trusted);
  return above && [issuer, ...above];
}

/**
 * The CAs whose expiry would stop this node from serving: the issuers of its own certificates, and in each file of trusted
 * CAs the one that expires last. An old CA that stays in a file after a rotation is not among them.
 */
export function authoritiesInUse({ clients, peers }: Identities): readonly CertificateInFile[] {
  const found = [clients, peers].flatMap(({ credentials: { own }, authorities }) => {
    const trusted = parseCertificates(authorities?.text ?? "");
    const chain = parseCertificates(own?.chain ?? "");
    const issuers = issuersOf(chain, trusted) ?? chain.slice(1);
    return [...issuers, findLastToExpire(trusted) ?? []].flat().map((certificate) => {
      return { certificate, origin: (trusted.includes(certificate) ? authorities : own)?.origin ?? "" };
    });
  });
  return [...new Map(found.map((each) => [each.certificate.fingerprint256, each])).values()];
}

/**
 * Returns why a chain that leads to `authorities` cannot identify a node, which is both a server and a client. Returns
 * undefined if it can.
 */
export function findMissingUsage(chain: string, authorities: string): string | undefined {
  const certificates = parseCertificates(chain);
  const issuers = issuersOf(certificates, parseCertificates(authorities));
  if (issuers === undefined) return undefined;
  for (const certificate of [...certificates.slice(0, 1), ...issuers]) {
    const use = (["serverAuth", "clientAuth"] as const).find((each) => lacksUsage(certificate, each));
    if (use !== undefined) return `the extended key usage of ${named(certificate)} lacks ${use}`;
  }
  return undefined;
}

/** `shared` CAs accept each other's certificates. `same-name` CAs do not, but differ only in their keys. */
export type AuthorityRelation = "shared" | "same-name" | "separate";

/** Compares the PEM texts of the client CAs and the peer CAs. */
export function compareAuthorities(clients: string, peers: string): AuthorityRelation {
  const [ofClients, ofPeers] = [parseCertificates(clients), parseCertificates(peers)];
  const anyChainsTo = (ones: readonly X509Certificate[], others: readonly X509Certificate[]): boolean =>
    ones.some((one) => issuersOf([one], others) !== undefined);
  // A client CA that is the root above the peer CA accepts whatever the peer CA issues, too.
  if (anyChainsTo(ofClients, ofPeers) || anyChainsTo(ofPeers, ofClients)) return "shared";
  return ofClients.some(({ subject }) => ofPeers.some((each) => each.subject === subject)) ? "same-name" : "separate";
}

/** Whether the peer CA and the client CA overlap, so that one accepts certificates issued by the other. */
export function sharesAuthority({ clients, peers }: Identities): boolean {
  return compareAuthorities(clients.authorities?.text ?? "", peers.authorities?.text ?? "") === "shared";
}

/** Adds the issuers among the PEM `authorities` to a chain, because a caller need not present those. */
export function withTrustedIssuers(chain: readonly X509Certificate[], authorities: string): readonly X509Certificate[] {
  const [all, trusted] = [new Set(chain), parseCertificates(authorities)];
  // Iterating over a set also visits what is added meanwhile.
  for (const certificate of all) for (const each of trusted) if (isIssuedBy(certificate, each)) all.add(each);
  return [...all];
}

/** Comparing names is not enough: a new CA often has the name of the old one. */
function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function findLastToExpire(certificates: readonly X509Certificate[]): X509Certificate | undefined {
  return certificates.toSorted((a, b) => Date.parse(a.validTo) - Date.parse(b.validTo)).at(-1);
}

/** The node's own certificates, and the CAs that it depends on. */
export function certificatesInUse(identities: Identities): readonly CertificateInFile[] {
  const own = [identities.clients, identities.peers].flatMap(({ credentials }) => credentials.own ?? []);
  return [...own, ...authoritiesInUse(identities)];
}

/** Whether the PEM certificate `chain` leads to one of the PEM `authorities`. */
export function isTrusted(chain: string, authorities: string): boolean {
  return issuersOf(parseCertificates(chain), parseCertificates(authorities)) !== undefined;
}
