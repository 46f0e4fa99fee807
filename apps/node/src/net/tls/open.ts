import type { Pair } from "@quorate/client/tls";
import type { Logger } from "../../base/log.ts";
import { Certificates } from "./certificates.ts";
import type { TlsSettings } from "./settings.ts";

/** Reads the certificates, and makes one where that is asked for. Rejects with a TlsError for files that cannot be used. */
export async function openCertificates(
  { name, tls }: { readonly name: string; readonly tls: TlsSettings },
  log: Logger,
): Promise<Certificates> {
  let made: Pair | undefined;
  if (tls.clients.auto || tls.peers.auto) {
    // To make one takes more code than all else about certificates.
    const { ownCertificate } = await import("./certificate-authority.ts");
    made = await ownCertificate(name);
  }
  return new Certificates(tls, made, log);
}
