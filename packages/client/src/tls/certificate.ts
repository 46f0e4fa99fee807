import type { X509Certificate } from "node:crypto";

/** A certificate in a message: whose it is, and its file. */
export function named(certificate: X509Certificate, origin?: string): string {
  const subject = nameIn(certificate.subject) || `number ${certificate.serialNumber}`;
  return `the certificate ${subject}${origin === undefined ? "" : ` (${origin})`}`;
}

/** The common name in a subject or an issuer, or all of it where there is none. */
function nameIn(subject: string | undefined): string {
  const lines = (subject ?? "").split("\n");
  return lines.find((line) => line.startsWith("CN=")) ?? lines.join(", ");
}

/** The common names of a certificate. Node.js reports an empty subject as undefined, whatever its types say. */
export function commonNamesOf(certificate: X509Certificate): readonly string[] {
  // The legacy object has the names without the escapes of the `subject` string.
  const { subject } = certificate.toLegacyObject() as { readonly subject?: { readonly CN?: string | string[] } };
  return [subject?.CN ?? []].flat();
}

/** The addresses that a certificate is for. */
export function hostsOf({ subjectAltName = "" }: Pick<X509Certificate, "subjectAltName">): readonly string[] {
  return subjectAltName
    .split(", ")
    .flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? [])
    .map((host) => host.replace(/^"(.*)"$/, "$1"));
}

/** A moment as the messages have it. */
export function moment(date: Date): string {
  return `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Why a certificate does not count at this moment; undefined if it does. */
export function untimely(
  { validFrom, validTo }: Pick<X509Certificate, "validFrom" | "validTo">,
  now: Date,
): string | undefined {
  const [from, to] = [new Date(validFrom), new Date(validTo)];
  if (now > to) return `expired on ${moment(to)}: renew it, or correct the clock if it is not ${moment(now)}`;
  if (now >= from) return undefined;
  return `counts only from ${moment(from)}, and it is ${moment(now)} here: correct the clock that is wrong`;
}

/** What somebody showed, and what it was looked at for. */
export interface Shown {
  readonly certificate: X509Certificate | undefined;
  /** Whom it was to be for; undefined for one that a caller showed. */
  readonly host?: string | undefined;
  /** Where the authorities are from, such as the path of their file. */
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

/** Why a certificate that did not pass is refused, by the code that OpenSSL or Node gives. */
export function refusal(code: string, { certificate, host, authorities, now }: Shown): string {
  if (certificate === undefined) return `its certificate is not valid (${code})`;
  const it = named(certificate);
  if (code === "CERT_HAS_EXPIRED" || code === "CERT_NOT_YET_VALID") {
    for (let one: X509Certificate | undefined = certificate; one !== undefined; one = one.issuerCertificate) {
      const why = untimely(one, now);
      if (why !== undefined)
        return one === certificate ? `${it} ${why}` : `${it} has an issuer, ${named(one)}, that ${why}`;
    }
    return `${it} has an issuer among ${authorities} that does not count at ${moment(now)}: renew that authority`;
  }
  if (unknownIssuer.has(code)) {
    const issuer = nameIn(certificate.issuer);
    const from = issuer === nameIn(certificate.subject) ? "nobody but itself" : issuer;
    const advice = "give its authority there, and any intermediate ones behind the certificate in its own file";
    return `${it} was issued by ${from}, which ${authorities} does not lead to: ${advice}`;
  }
  if (code === "INVALID_PURPOSE") {
    const use = host === undefined ? "clientAuth" : "serverAuth";
    return `${it} may not be used for this: ${whyUnusable(certificate, use)}; nodes need both serverAuth and clientAuth`;
  }
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") {
    const hosts = hostsOf(certificate);
    const names = hosts.length === 0 ? "names no address at all" : `is for ${hosts.join(", ")}`;
    return `${it} ${names}, and not for ${host}: use such an address, or make a certificate that names ${host}`;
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

/** OpenSSL reports one code for the key usage and the extended key usage of every certificate in the chain. */
function whyUnusable(certificate: X509Certificate, use: keyof typeof usageIds): string {
  if (lacksUsage(certificate, use)) return `its extended key usage lacks ${use}`;
  const issuers = `its issuer ${nameIn(certificate.issuer)} or of a CA above it`;
  return `the extended key usage of ${issuers} lacks ${use}, or its own key usage lacks digitalSignature`;
}
