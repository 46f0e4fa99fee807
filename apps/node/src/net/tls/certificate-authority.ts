// oxlint-disable-next-line import/no-unassigned-import -- the library below needs it, and has to come after it
import "reflect-metadata";
import { createPrivateKey, KeyObject } from "node:crypto";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { type Pair, named, pairOf, untimely } from "@quorate/client/tls";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Name,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
  cryptoProvider,
} from "@peculiar/x509";

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const dayMs = 86_400_000;
/** Certificates are backdated by an hour to tolerate clock skew. */
const backdateMs = 3_600_000;

const { crypto } = globalThis;
cryptoProvider.set(crypto);

type Key = (typeof CryptoKey)["prototype"];

interface Keys {
  readonly privateKey: Key;
  readonly publicKey: Key;
}

/** A certificate and its private key, in PEM format. */
export interface IssuedCertificate {
  readonly cert: string;
  readonly key: string;
}

/** A CA that can sign certificates. */
export interface Authority extends IssuedCertificate {
  readonly certificate: X509Certificate;
  readonly signingKey: Key;
}

/** The subject and lifetime of a certificate to issue. */
export interface CertificateRequest {
  readonly name: string;
  /** Host names and IP addresses of a server; empty for a client. */
  readonly hosts: readonly string[];
  readonly days: number;
}

/** Creates a self-signed CA. */
export async function makeAuthority(name: string, days: number): Promise<Authority> {
  const keys = await generateKeyPair();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    ...validityPeriod(days),
    name: formatSubjectName(name),
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificate, signingKey: keys.privateKey, ...toPem(certificate, keys) };
}

/** Loads a CA that {@link makeAuthority} created. During a rotation, the file may contain two certificates. */
export async function readAuthority({ cert, key }: IssuedCertificate): Promise<Authority> {
  const own = pairOf({ text: cert, origin: "ca.pem" }, { text: key, origin: "ca.key" });
  const why = untimely(own.certificate, new Date());
  if (why !== undefined) {
    throw new Error(`${named(own.certificate, own.origin)} ${why}; use another --out directory to create a new CA`);
  }
  const bytes = createPrivateKey(own.key).export({ type: "pkcs8", format: "der" });
  const signingKey = await crypto.subtle
    .importKey("pkcs8", bytes, algorithm, true, ["sign"])
    .catch((cause: unknown) => {
      throw new Error("ca.key must be an ECDSA P-256 key; issue the certificate with the tool that created this CA", {
        cause,
      });
    });
  return { certificate: new X509Certificate(own.certificate.toString()), signingKey, cert, key };
}

/** Issues a node certificate if there are hosts, otherwise a client certificate. */
export async function issueCertificate(
  { certificate: issuer, signingKey }: Authority,
  request: CertificateRequest,
): Promise<IssuedCertificate> {
  const keys = await generateKeyPair();
  const { notBefore, notAfter } = validityPeriod(request.days);
  const certificate = await X509CertificateGenerator.create({
    notBefore,
    notAfter: notAfter < issuer.notAfter ? notAfter : issuer.notAfter,
    subject: formatSubjectName(request.name),
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey,
    signingAlgorithm: algorithm,
    extensions: [...usageExtensionsOf(request), await AuthorityKeyIdentifierExtension.create(issuer)],
  });
  return toPem(certificate, keys);
}

/** Creates a self-signed certificate for this host. */
export async function createSelfSignedCertificate(name: string): Promise<Pair> {
  const keys = await generateKeyPair();
  const hosts = ["localhost", hostname(), "127.0.0.1", "::1"];
  const certificate = await X509CertificateGenerator.createSelfSigned({
    ...validityPeriod(365),
    name: formatSubjectName(name),
    keys,
    signingAlgorithm: algorithm,
    extensions: usageExtensionsOf({ name, hosts, days: 365 }),
  });
  const origin = "self-signed at startup";
  const { cert, key } = toPem(certificate, keys);
  return pairOf({ text: cert, origin }, { text: key, origin });
}

function usageExtensionsOf({ hosts }: CertificateRequest): Extension[] {
  const names = hosts.map((host) => ({ type: isIP(host) === 0 ? ("dns" as const) : ("ip" as const), value: host }));
  const uses = [...(hosts.length === 0 ? [] : [ExtendedKeyUsage.serverAuth]), ExtendedKeyUsage.clientAuth];
  return [
    new BasicConstraintsExtension(false, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    new ExtendedKeyUsageExtension(uses),
    ...(names.length === 0 ? [] : [new SubjectAlternativeNameExtension(names)]),
  ];
}

function generateKeyPair(): Promise<Keys> {
  return crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
}

function validityPeriod(days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  const now = Date.now();
  return { notBefore: new Date(now - backdateMs), notAfter: new Date(now + days * dayMs) };
}

function formatSubjectName(name: string): string {
  return new Name([{ CN: [name] }]).toString();
}

function toPem(certificate: X509Certificate, { privateKey }: Keys): IssuedCertificate {
  const key = KeyObject.from(privateKey).export({ type: "pkcs8", format: "pem" });
  return { cert: `${certificate.toString("pem")}\n`, key };
}
