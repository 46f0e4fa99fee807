import type { X509Certificate } from "node:crypto";

/** Describes a certificate for messages, by its subject and file. */
export function named(certificate: X509Certificate, origin?: string): string {
  const subject = commonNameOf(certificate.subject) || `with serial number ${certificate.serialNumber}`;
  return `the certificate ${subject}${origin === undefined ? "" : ` (${origin})`}`;
}

/** Returns the common name of a subject or issuer, or the whole name if it has no common name. */
function commonNameOf(subject: string | undefined): string {
  const lines = (subject ?? "").split("\n");
  return lines.find((line) => line.startsWith("CN=")) ?? lines.join(", ");
}

/** The common names of a certificate. Node.js reports an empty subject as undefined, whatever its types say. */
export function commonNamesOf(certificate: X509Certificate): readonly string[] {
  // The legacy object has the names without the escapes of the `subject` string.
  const { subject } = certificate.toLegacyObject() as { readonly subject?: { readonly CN?: string | string[] } };
  return [subject?.CN ?? []].flat();
}

/** Returns the host names and IP addresses in a certificate's subject alternative names. */
export function hostsOf({ subjectAltName = "" }: Pick<X509Certificate, "subjectAltName">): readonly string[] {
  return subjectAltName
    .split(", ")
    .flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? [])
    .map((host) => host.replace(/^"(.*)"$/, "$1"));
}

/** Formats a time for messages. */
export function moment(date: Date): string {
  return `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Explains why a certificate is outside its validity period. Returns undefined if it is valid at `now`. */
export function untimely(
  { validFrom, validTo }: Pick<X509Certificate, "validFrom" | "validTo">,
  now: Date,
): string | undefined {
  const [from, to] = [new Date(validFrom), new Date(validTo)];
  if (now > to) return `expired on ${moment(to)}: renew it, or correct the system clock, which reads ${moment(now)}`;
  if (now >= from) return undefined;
  return `is not valid until ${moment(from)}, and the system clock reads ${moment(now)}: check the clocks of this host and of the issuer`;
}

/** A certificate that the other end presented, and the context in which it was verified. */
export interface Shown {
  readonly certificate: X509Certificate | undefined;
  /** The host that a server certificate must match. Undefined for a client certificate. */
  readonly host?: string | undefined;
  /** The source of the trusted CAs, such as a file path. */
  readonly authorities: string;
  readonly now: Date;
}

const unknownIssuer: ReadonlySet<string> = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
  "CERT_SIGNATURE_FAILURE",
]);

/** Explains a certificate verification failure, given the error code from OpenSSL or Node.js. */
export function refusal(code: string, { certificate, host, authorities, now }: Shown): string {
  if (certificate === undefined) return `its certificate is not valid (${code})`;
  const it = named(certificate);
  if (code === "CERT_HAS_EXPIRED" || code === "CERT_NOT_YET_VALID") {
    for (let one: X509Certificate | undefined = certificate; one !== undefined; one = one.issuerCertificate) {
      const why = untimely(one, now);
      if (why !== undefined)
        return one === certificate ? `${it} ${why}` : `${it} has an issuer, ${named(one)}, that ${why}`;
    }
    return `${it} was issued by a CA in ${authorities} that is expired or not yet valid at ${moment(now)}: renew that CA certificate`;
  }
  if (unknownIssuer.has(code)) {
    const issuer = commonNameOf(certificate.issuer);
    const from = issuer === commonNameOf(certificate.subject) ? "itself (self-signed)" : issuer;
    const advice = "add its CA there, and append any intermediate CAs to the certificate file";
    return `${it} was issued by ${from}, which is not trusted by ${authorities}: ${advice}`;
  }
  if (code === "INVALID_PURPOSE") {
    const use = host === undefined ? "clientAuth" : "serverAuth";
    return `${it} has the wrong key usage: ${explainWrongKeyUsage(certificate, use)}; nodes need both serverAuth and clientAuth`;
  }
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") {
    const hosts = hostsOf(certificate);
    const names = hosts.length === 0 ? "has no subject alternative names" : `is valid for ${hosts.join(", ")}`;
    return `${it} ${names}, so it does not match ${host}: connect to a name that it covers, or issue a certificate for ${host}`;
  }
  return `${it} is not valid (${code})`;
}

const usageIds = { serverAuth: "1.3.6.1.5.5.7.3.1", clientAuth: "1.3.6.1.5.5.7.3.2" };

/** Whether the extended key usage of a certificate excludes this use. A certificate without that extension allows any. */
export function lacksUsage(certificate: X509Certificate, use: keyof typeof usageIds): boolean {
  // Node.js calls the extended key usage `keyUsage`.
  const { keyUsage } = certificate as { readonly keyUsage: readonly string[] | undefined };
  return keyUsage?.includes(usageIds[use]) === false;
}

/**
 * Explains a key usage error. OpenSSL reports the same code for the key usage and the extended key usage of any
 * certificate in the chain.
 */
function explainWrongKeyUsage(certificate: X509Certificate, use: keyof typeof usageIds): string {
  if (lacksUsage(certificate, use)) return `its extended key usage lacks ${use}`;
  const issuers = `its issuer ${commonNameOf(certificate.issuer)} or of a CA above it`;
  return `the extended key usage of ${issuers} lacks ${use}, or its own key usage lacks digitalSignature`;
}
