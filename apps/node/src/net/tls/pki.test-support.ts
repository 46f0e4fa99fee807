// oxlint-disable-next-line import/no-unassigned-import -- @peculiar/x509 needs it, and must be imported after it
import "reflect-metadata";
import { KeyObject } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
  X509CrlGenerator,
} from "@peculiar/x509";
import { onTestFinished } from "vitest";

type Key = (typeof CryptoKey)["prototype"];

export interface TestCertificate {
  readonly certFile: string;
  readonly keyFile: string;
  readonly pem: string;
  readonly subject: string;
  readonly privateKey: Key;
}

export interface CertificateRequest {
  /** A distinguished name such as `CN=n1`; may be empty. */
  readonly subject: string;
  /** The signing CA. If it is absent, the certificate is self-signed. */
  readonly issuer?: TestCertificate;
  readonly isCa?: boolean;
  /** Extended key usages; a leaf has serverAuth and clientAuth by default. */
  readonly usages?: readonly ("serverAuth" | "clientAuth")[];
  /** The CA certificates to append to the certificate file. */
  readonly chain?: readonly TestCertificate[];
  /** The subject alternative names; a leaf has 127.0.0.1 by default. */
  readonly hosts?: readonly string[];
  /** In hexadecimal; random by default. */
  readonly serialNumber?: string;
  readonly lifetimeMs?: number;
  /** The size of the RSA key to generate. A certificate with an RSA key needs an issuer. */
  readonly rsaBits?: number;
}

export interface TestPki {
  readonly folder: string;
  readonly issue: (name: string, request: CertificateRequest) => Promise<TestCertificate>;
}

const ecdsa = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const rsa = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256", publicExponent: new Uint8Array([1, 0, 1]) };

/** Issues the kinds of certificates that other tools produce, into a folder that is removed after the test. */
export function createTestPki(): TestPki {
  const folder = mkdtempSync(join(tmpdir(), "quorate-pki-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const issue: TestPki["issue"] = async (name, request) => {
    const { subject, issuer, isCa = false, chain = [], lifetimeMs = 90 * 86_400_000, rsaBits } = request;
    const { usages = isCa ? [] : (["serverAuth", "clientAuth"] as const) } = request;
    const { hosts = isCa ? [] : ["127.0.0.1"], serialNumber } = request;
    const names = hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const);
    const algorithm = rsaBits === undefined ? ecdsa : { ...rsa, modulusLength: rsaBits };
    const { publicKey, privateKey } = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
    const certificate = await X509CertificateGenerator.create({
      ...(serialNumber !== undefined && { serialNumber }),
      notBefore: new Date(Date.now() - 60_000),
      notAfter: new Date(Date.now() + lifetimeMs),
      subject,
      issuer: issuer?.subject ?? subject,
      publicKey,
      signingKey: issuer?.privateKey ?? privateKey,
      signingAlgorithm: ecdsa,
      extensions: [
        new BasicConstraintsExtension(isCa, undefined, true),
        ...(usages.length === 0 ? [] : [new ExtendedKeyUsageExtension(usages.map((usage) => ExtendedKeyUsage[usage]))]),
        ...(names.length === 0 ? [] : [new SubjectAlternativeNameExtension(names, subject === "")]),
      ],
    });
    const pem = `${certificate.toString("pem")}\n`;
    const [certFile, keyFile] = [join(folder, `${name}.pem`), join(folder, `${name}.key`)];
    writeFileSync(keyFile, KeyObject.from(privateKey).export({ type: "pkcs8", format: "pem" }));
    writeFileSync(certFile, [pem, ...chain.map((each) => each.pem)].join(""));
    return { certFile, keyFile, pem, subject, privateKey };
  };
  return { folder, issue };
}

/** Returns a revocation list in DER. */
export async function revoke(
  issuer: TestCertificate & { readonly nextUpdate?: Date },
  ...revoked: readonly TestCertificate[]
): Promise<Buffer> {
  const list = await X509CrlGenerator.create({
    issuer: issuer.subject,
    thisUpdate: new Date(Date.now() - 60_000),
    ...(issuer.nextUpdate && { nextUpdate: issuer.nextUpdate }),
    entries: revoked.map(({ pem }) => ({ serialNumber: new X509Certificate(pem).serialNumber })),
    signingKey: issuer.privateKey,
    signingAlgorithm: ecdsa,
  });
  return Buffer.from(list.rawData);
}
