import { readFile, stat } from "node:fs/promises";
import type { SecureContextOptions } from "node:tls";
import { TlsError, createReloader, pairOf, readAuthorities, readPem } from "@quorate/client/tls";
import { withTimeout } from "@quorate/primitives";
import type { Logger } from "pino";
import { timers } from "../log/timing.ts";
import { Revocations } from "./revocations.ts";

const reloadTimeoutMs = 1_000;

/** The paths of PEM files. `cert` and `key` are set together. */
export interface CertificateFiles {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly ca: string | undefined;
  /** Revocation lists, of which a single one may also be in DER. */
  readonly crl?: string | undefined;
}

export type TlsOptions = SecureContextOptions & { readonly revocations?: Revocations };

export interface Certificates {
  /** Returns the current certificates. The result is the same object until they are reloaded. */
  (): TlsOptions;
  /** Never rejects. If the disk hangs, it resolves without a reload. */
  readonly reloadIfChanged?: () => Promise<void>;
}

/** Throws a `TlsError` if the files are invalid now. If they become invalid later, the last valid ones stay in use. */
export function loadCertificates(files: CertificateFiles, log: Logger): Certificates {
  let current = parse(files);
  const paths = [files.cert, files.key, files.ca, files.crl].filter((path) => path !== undefined);
  const reload = createReloader(paths, log, () => {
    const latest = parse(files);
    if (JSON.stringify(latest) === JSON.stringify(current)) return;
    current = latest;
    log.info(files, "reloaded the certificates");
  });
  // Connections share a check and its timeout, so a hung disk delays only the first ones, and gets no further requests.
  let pending: Promise<void> | undefined;
  const check = async (): Promise<void> => {
    // A reload reads synchronously, so it starts only once the files have responded.
    // Four concurrent reads that hang would occupy the whole thread pool, which a member's store needs.
    for (const path of paths) await readIfRegular(path).catch(() => undefined);
    await reload();
    pending = undefined;
  };
  const warn = (): void => log.warn(files, "the certificate files do not respond; keeping the previous certificates");
  const reloadIfChanged = (): Promise<void> => (pending ??= withTimeout(timers, reloadTimeoutMs, check(), warn));
  const getCurrent = (): TlsOptions => {
    current.revocations?.warnIfExpired(log);
    return current;
  };
  current.revocations?.warnIfExpired(log);
  return Object.assign(getCurrent, { reloadIfChanged });
}

/** A pipe has been read to its end, and would block. */
async function readIfRegular(path: string): Promise<void> {
  if ((await stat(path)).isFile()) await readFile(path);
}

function parse({ cert, key, ca, crl }: CertificateFiles): TlsOptions {
  if (crl !== undefined && ca === undefined) throw new TlsError("--client-crl-file requires --trusted-ca-file");
  const pair =
    cert === undefined || key === undefined
      ? undefined
      : pairOf(readPem(cert, "the certificate"), readPem(key, "the private key"));
  const authorities = ca === undefined ? undefined : readAuthorities(ca, "the CA file").text;
  return {
    ...(pair && { cert: pair.chain, key: pair.key }),
    ...(authorities !== undefined && { ca: authorities, allowPartialTrustChain: true }),
    ...(crl !== undefined && { revocations: new Revocations(crl, authorities ?? "") }),
  };
}
