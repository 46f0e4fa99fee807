import type { CertificateFacts } from "@quorate/client";
import { named } from "@quorate/client/tls";
import type { Certificates } from "../net/tls/certificates.ts";
import { isValidForHost } from "../net/tls/own-certificate.ts";
import { parseListenUrl } from "@quorate/services/values";

/**
 * Describes the certificates that a node presents to clients and peers, and checks them against its advertised address.
 */
export function describeCertificates(
  { now: { clients, peers } }: Pick<Certificates, "now">,
  address: string | undefined,
): readonly CertificateFacts[] {
  const { host = "", secure = false } = address === undefined ? {} : parseListenUrl(address);
  const presented = [clients, peers].flatMap(({ credentials }) => {
    const { own, verifies } = credentials;
    // Host names matter only if certificates are verified.
    const isNamed =
      own === undefined || !verifies || !secure || isValidForHost(own.certificate, host.replace(/^\[(.*)\]$/, "$1"));
    return own === undefined ? [] : [{ own, unnamed: isNamed ? "" : host }];
  });
  const files = new Map(presented.map((each) => [each.own.origin, each]));
  return [...files.values()].map(({ own: { certificate, origin }, unnamed }) => ({
    name: named(certificate, origin),
    fromMs: Date.parse(certificate.validFrom),
    untilMs: Date.parse(certificate.validTo),
    unnamed,
  }));
}
