import { type Pair, waitForPipes } from "@quorate/client/tls";
import type { Logger } from "../../base/log.ts";
import { Certificates } from "./certificates.ts";
import type { TlsSettings } from "./settings.ts";

/** Loads the certificates, and generates one for `--auto-tls`. Rejects with a TlsError for invalid files. */
export async function openCertificates(
  { name, tls }: { readonly name: string; readonly tls: TlsSettings },
  log: Logger,
): Promise<Certificates> {
  await waitForPipes([tls.clients, tls.peers].flatMap((side) => [side.certFile, side.keyFile, side.trustedCaFile]));
  let made: Pair | undefined;
  if (tls.clients.auto || tls.peers.auto) {
    // Loaded lazily, because generating a certificate needs a large library.
    const { createSelfSignedCertificate } = await import("./certificate-authority.ts");
    made = await createSelfSignedCertificate(name);
  }
  return new Certificates(tls, made, log);
}
