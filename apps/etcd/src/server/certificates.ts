import { readFileSync } from "node:fs";
import type { SecureContextOptions } from "node:tls";
import { pairOf, readAuthorities, readPem } from "@quorate/client/tls";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";

/** The paths of PEM files. `cert` and `key` are set together. */
export interface CertificateFiles {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly ca: string | undefined;
}

/** Returns the current certificates. The result is the same object until a file changes. */
export type Certificates = () => SecureContextOptions;

/** Throws a `TlsError` if the files are invalid now. If they become invalid later, the last valid ones stay in use. */
export function loadCertificates(files: CertificateFiles, log: Logger): Certificates {
  let contents = readContents(files);
  let current = parse(files);
  return () => {
    const latest = readContents(files);
    if (latest === contents) return current;
    contents = latest;
    try {
      current = parse(files);
      log.info(files, "reloaded the certificates");
    } catch (error) {
      log.warn(`keeping the previous certificates: ${messageOf(error)}`);
    }
    return current;
  };
}

function readContents({ cert, key, ca }: CertificateFiles): string {
  try {
    return [cert, key, ca].map((file) => file && readFileSync(file, "latin1")).join();
  } catch {
    return "";
  }
}

function parse({ cert, key, ca }: CertificateFiles): SecureContextOptions {
  const pair =
    cert === undefined || key === undefined
      ? undefined
      : pairOf(readPem(cert, "the certificate"), readPem(key, "the private key"));
  return {
    ...(pair && { cert: pair.chain, key: pair.key }),
    ...(ca !== undefined && { ca: readAuthorities(ca, "the CA file").text, allowPartialTrustChain: true }),
  };
}
