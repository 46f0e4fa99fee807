import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import type { SecurityFinding } from "@quorate/client";
import { TlsError, named, readAuthorities } from "@quorate/client/tls";
import { BoundedMap, type Timers } from "@quorate/primitives";
import type { Logger } from "../../base/log.ts";
import { tryOrUndefined } from "../../base/try.ts";
import { AddressCheck } from "./address-check.ts";
import { type AuthorityRelation, compareAuthorities, parseCertificates, withTrustedIssuers } from "./chain.ts";
import type { Identity, PeerAdmissionSettings } from "./settings.ts";
import { peerServerName } from "./names.ts";
import { RevocationFile } from "./revocation-file.ts";
import { revocationIdOf } from "./revocation-list.ts";
import { type Rejection, presentedChainOf } from "./verify-caller.ts";

const dialedPeersMax = 256;
const addressAdvice = "add that address to the certificate, or pass --experimental-peer-skip-client-san-verification";

/** Checks revocation and the caller's address on a port that admits only peers, after TLS has verified the chain (R27). */
export class PeerAdmission {
  readonly #settings: PeerAdmissionSettings;
  readonly #identity: () => Identity;
  readonly #timers: Timers;
  readonly #log: Logger;
  readonly #addresses: AddressCheck;
  readonly #files: RevocationFile[] = [];
  readonly #clientAuthorities: string;
  /** The chains of the open connections in both directions, since either end of a peer stream can send requests. */
  readonly #open = new Map<TLSSocket, readonly X509Certificate[]>();
  /** By peer address, the certificate that was last verified there, and why its holder fails the address check. */
  readonly #dialed = new BoundedMap<string, { readonly fingerprint: string; mismatch?: Rejection }>(dialedPeersMax);

  /** `identity` returns the node's current peer certificates. Throws a TlsError if the peers' list is invalid. */
  constructor(settings: PeerAdmissionSettings, identity: () => Identity, timers: Timers, log: Logger) {
    const { crlFile, clientCrlFile, clientCaFile } = settings;
    this.#settings = settings;
    this.#identity = identity;
    this.#timers = timers;
    this.#log = log;
    this.#addresses = new AddressCheck(timers);
    // A witness may have the flags of the client port without their files, so those need not exist.
    this.#clientAuthorities =
      (clientCaFile && tryOrUndefined(() => readAuthorities(clientCaFile, "the CA file").text)) ?? "";
    const problem = crlFile === undefined ? undefined : this.#addFile("--peer-crl-file", crlFile).problem;
    if (problem !== undefined) throw new TlsError(problem);
    // Two CAs of the same name may issue the same serial numbers.
    if (clientCrlFile !== undefined && this.clientCaRelation !== "same-name")
      this.#addFile("--client-crl-file", clientCrlFile);
  }

  /** How the CA of the client port relates to the peer CA. */
  get clientCaRelation(): AuthorityRelation {
    return compareAuthorities(this.#clientAuthorities, this.#identity().authorities?.text ?? "");
  }

  /** Reloads the lists that have changed, and closes the connections that they revoke. */
  async refresh(): Promise<void> {
    await Promise.all(this.#files.map((file) => file.refresh(this.#timers)));
  }

  /** Checks an incoming connection. Its waits for the disk and for DNS have deadlines. */
  async checkCaller(socket: TLSSocket): Promise<Rejection> {
    const [[certificate], address] = [presentedChainOf(socket), socket.remoteAddress];
    if (certificate === undefined || address === undefined) return "the caller has disconnected";
    await this.refresh();
    const { addressCheck = "except-members" } = this.#settings;
    const revocation = this.track(socket);
    if (revocation !== undefined || addressCheck === "off") return revocation;
    const checking = this.#addresses.findMismatch(certificate, address);
    const member = [...this.#dialed.values()].find(({ fingerprint }) => fingerprint === certificate.fingerprint256);
    if (member === undefined || addressCheck === "all" || socket.servername !== peerServerName) {
      const mismatch = await checking;
      return mismatch && `${mismatch}; ${addressAdvice}`;
    }
    // A member behind NAT connects from another address. Its certificate is the one that its own URL has presented.
    void checking.catch(String).then((mismatch) => {
      if (mismatch !== undefined && mismatch !== member.mismatch)
        this.#log.warn(`admitted a member although ${mismatch}; ${addressAdvice}`);
      member.mismatch = mismatch;
    });
    return undefined;
  }

  /** Checks an outgoing connection to a peer's address, for which TLS has verified the certificate. */
  checkDialed(socket: TLSSocket, address: string): Rejection {
    const fingerprint = presentedChainOf(socket)[0]?.fingerprint256 ?? "";
    if (this.#dialed.get(address)?.fingerprint !== fingerprint) this.#dialed.set(address, { fingerprint });
    return this.track(socket);
  }

  /** The problems that `doctor` reports. */
  findings(): readonly SecurityFinding[] {
    const own = this.#withIssuers(parseCertificates(this.#identity().credentials.own?.chain ?? ""));
    return [
      { urgent: true, found: this.#findRevocation(own), todo: "give this member a new peer certificate" },
      ...this.#files.map(({ problem }) => ({
        urgent: true,
        found: problem,
        todo: "replace the file with a valid list",
      })),
      ...[...this.#dialed.values()].map(({ mismatch }) => ({ urgent: false, found: mismatch, todo: addressAdvice })),
    ].flatMap(({ found, ...rest }) => (found === undefined ? [] : { check: "peer access", found, ...rest }));
  }

  #addFile(flag: string, path: string): RevocationFile {
    const file = new RevocationFile(flag, path, this.#log, () => this.#closeRevoked());
    this.#files.push(file);
    return file;
  }

  /** Checks a connection against the lists, now and after each reload. */
  track(socket: TLSSocket): Rejection {
    if (this.#files.length === 0) return undefined;
    const chain = this.#withIssuers(presentedChainOf(socket));
    const revocation = this.#findRevocation(chain);
    if (!socket.destroyed)
      this.#open.set(
        socket.once("close", () => this.#open.delete(socket)),
        chain,
      );
    return revocation;
  }

  #closeRevoked(): void {
    for (const [socket, chain] of this.#open) {
      const revocation = this.#findRevocation(chain);
      if (revocation === undefined) continue;
      this.#log.warn({ from: socket.remoteAddress }, `closed a connection: ${revocation}`);
      socket.destroy();
    }
  }

  #withIssuers(chain: readonly X509Certificate[]): readonly X509Certificate[] {
    return withTrustedIssuers(chain, this.#identity().authorities?.text ?? "");
  }

  #findRevocation(chain: readonly X509Certificate[]): Rejection {
    for (const certificate of chain) {
      const id = tryOrUndefined(() => revocationIdOf(certificate));
      if (id === undefined) return `${named(certificate)} is not encoded in DER`;
      const file = this.#files.find(({ list }) => list.has(id));
      if (file !== undefined) return `${named(certificate)} is revoked by ${file.origin}`;
    }
    return undefined;
  }
}
