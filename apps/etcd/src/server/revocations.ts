import { createHash } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { TlsError, named, readUserFile } from "@quorate/client/tls";
import {
  type RevocationList,
  nextUpdateOf,
  parseRevocationList,
  presentedChainOf,
  revocationIdOf,
  withTrustedIssuers,
} from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";

/** One version of `--client-crl-file`. As in etcd, its entries apply whatever its dates, and a CA needs no list. */
export class Revocations {
  /** Distinguishes the versions of the file. */
  readonly digest: string;
  readonly #file: string;
  readonly #authorities: string;
  readonly #list: RevocationList;
  #warningDueAt: number;

  /** `authorities` are the trusted CAs, in PEM. Throws a `TlsError` if the file is invalid. */
  constructor(file: string, authorities: string) {
    this.#file = file;
    this.#authorities = authorities;
    try {
      const bytes = readUserFile(file);
      this.digest = createHash("sha256").update(bytes).digest("base64");
      this.#list = parseRevocationList(bytes);
      this.#warningDueAt = nextUpdateOf(bytes);
    } catch (error) {
      throw new TlsError(`--client-crl-file ${file} cannot be read: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Warns only once. */
  warnIfExpired(log: Logger): void {
    if (!(Date.now() > this.#warningDueAt)) return;
    const due = new Date(this.#warningDueAt).toISOString();
    this.#warningDueAt = Number.POSITIVE_INFINITY;
    log.warn(`--client-crl-file ${this.#file} expired at ${due}; it stays in use, but may lack recent revocations`);
  }

  /** Returns why a client is rejected, if its certificate or one of its CAs is listed. */
  findRevocation(socket: TLSSocket): string | undefined {
    try {
      const chain = withTrustedIssuers(presentedChainOf(socket), this.#authorities);
      const revoked = chain.find((certificate) => this.#list.has(revocationIdOf(certificate)));
      return revoked && `${named(revoked)} is revoked by --client-crl-file ${this.#file}`;
    } catch {
      return "the client certificate is not encoded in DER";
    }
  }
}
