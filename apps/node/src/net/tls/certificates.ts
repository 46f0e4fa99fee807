import { constants } from "node:crypto";
import {
  type Pair,
  createReloader,
  credentialsOf,
  moment,
  named,
  pairOf,
  readAuthorities,
  readPem,
  untimely,
  waitForPipes,
} from "@quorate/client/tls";
import type { Clock } from "@quorate/replica";
import { systemClock } from "@quorate/transport-grpc/system";
import type { Logger } from "../../base/log.ts";
import { type CertificateInFile, certificatesInUse } from "./chain.ts";
import {
  type Identities,
  type Identity,
  type TlsRoleSettings,
  type TlsSettings,
  effectiveClientSettings,
  effectivePeerSettings,
} from "./settings.ts";
import { PeerAdmission } from "./peer-admission.ts";
import { authorityExpiresSoon, expiresSoon } from "./expiry.ts";

const fileFlags = { certFile: "cert-file", keyFile: "key-file", trustedCaFile: "trusted-ca-file" } as const;

/** How often the files are checked for changes. */
const pollMs = 1_000;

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

/** A node's current certificates, reloaded when their files change. */
export class Certificates {
  readonly settings: TlsSettings;
  readonly admission: PeerAdmission | undefined;
  readonly #log: Logger;
  readonly #selfSigned: Pair | undefined;
  readonly #renewalCallbacks = new Set<() => void>();
  #now: Identities;
  #inUse: readonly CertificateInFile[];
  /** The last logged expiry state of each certificate, by fingerprint. */
  readonly #expiryStates = new Map<string, string>();

  /** `selfSigned` is the certificate for `--auto-tls`. Throws a TlsError for invalid files. */
  constructor(settings: TlsSettings, selfSigned: Pair | undefined, log: Logger) {
    this.settings = settings;
    this.#selfSigned = selfSigned;
    this.#log = log;
    this.#now = this.#readIdentities();
    this.#inUse = certificatesInUse(this.#now);
    this.#warnOfExpiry();
    this.admission =
      settings.peerAdmission && new PeerAdmission(settings.peerAdmission, () => this.#now.peers, systemClock, log);
    if (this.admission?.clientCaRelation === "shared" && settings.peers.allowedNames === undefined) {
      log.warn(
        "clients and peers share a CA, so a client certificate with serverAuth can act as a peer, with full access to the data; " +
          "list the members' common names in --peer-cert-allowed-cn, or give them their own --peer-trusted-ca-file",
      );
    }
  }

  get now(): Identities {
    return this.#now;
  }

  /** Registers a callback for reloads. */
  onRenewal(callback: () => void): void {
    this.#renewalCallbacks.add(callback);
  }

  /** Polls the files until the returned function is called. */
  watch(clock: Clock): () => void {
    let isStopped = this.#files.length === 0;
    let cancel = (): void => undefined;
    const reloadIfChanged = createReloader(this.#files, this.#log, () => this.#reload());
    const schedulePoll = (): void => {
      this.#warnOfExpiry();
      void this.admission?.refresh();
      if (!isStopped) cancel = clock.after(pollMs, () => void reloadIfChanged().then(schedulePoll));
    };
    schedulePoll();
    return () => {
      isStopped = true;
      cancel();
    };
  }

  #reload(): void {
    const found = this.#readIdentities();
    if (serializeIdentities(found) === serializeIdentities(this.#now)) return;
    this.#now = found;
    this.#inUse = certificatesInUse(found);
    for (const { certificate, origin } of this.#ownKeyPairs()) {
      this.#log.info({ until: moment(new Date(certificate.validTo)) }, `reloaded ${named(certificate, origin)}`);
    }
    for (const callback of this.#renewalCallbacks) callback();
  }

  get #files(): readonly string[] {
    const { clients, peers } = this.settings;
    const files = [clients, peers].flatMap((side) => [side.certFile, side.keyFile, side.trustedCaFile]);
    return files.filter((file) => file !== undefined);
  }

  #readIdentities(): Identities {
    const { minVersion } = this.settings;
    const loadIdentity = (side: TlsRoleSettings, verifies: boolean): Identity => {
      const pair = this.#readKeyPair(side);
      const authorities =
        side.trustedCaFile === undefined
          ? undefined
          : readAuthorities(side.trustedCaFile, this.#flagNameOf("trustedCaFile", side));
      return {
        credentials: credentialsOf(pair, authorities, verifies, minVersion),
        authorities,
        server: {
          minVersion,
          // Session resumption would accept a certificate that has expired since.
          secureOptions: constants.SSL_OP_NO_TICKET,
          // If no CA is configured, trust no CA at all, not even the system's default CAs.
          ca: authorities?.text ?? [],
          allowPartialTrustChain: authorities !== undefined,
          ...(pair === undefined ? {} : { cert: pair.chain, key: pair.key }),
        },
      };
    };
    const peers = effectivePeerSettings(this.settings);
    return {
      clients: loadIdentity(effectiveClientSettings(this.settings), true),
      // Self-signed peer certificates cannot be verified.
      peers: loadIdentity(peers, !(peers.auto && peers.trustedCaFile === undefined)),
    };
  }

  #readKeyPair(side: TlsRoleSettings): Pair | undefined {
    const { certFile, keyFile, auto } = side;
    if (certFile !== undefined && keyFile !== undefined) {
      return pairOf(
        readPem(certFile, this.#flagNameOf("certFile", side)),
        readPem(keyFile, this.#flagNameOf("keyFile", side)),
      );
    }
    return auto ? this.#selfSigned : undefined;
  }

  /**
   * The name of the flag that supplied a file, for error messages. Peer and client settings can inherit each other's
   * files.
   */
  #flagNameOf(file: keyof typeof fileFlags, side: TlsRoleSettings): string {
    return `${this.settings.clients[file] === side[file] ? "--" : "--peer-"}${fileFlags[file]}`;
  }

  #ownKeyPairs(): readonly Pair[] {
    const { clients, peers } = this.#now;
    const pairs = [clients, peers].flatMap(({ credentials }) => credentials.own ?? []);
    return pairs.filter((pair, index) => pairs.findIndex(({ origin }) => origin === pair.origin) === index);
  }

  /** Warns about expiry here, where the certificate can be renewed; other nodes only see failed handshakes. */
  #warnOfExpiry(): void {
    const now = new Date();
    for (const { certificate, origin } of this.#inUse) {
      const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
      const why = untimely(certificate, now);
      const isSoon = (certificate.ca ? authorityExpiresSoon : expiresSoon)(from, to, now.getTime());
      const state = why !== undefined ? "over" : isSoon ? "soon" : "well";
      if (this.#expiryStates.get(certificate.fingerprint256) === state) continue;
      this.#expiryStates.set(certificate.fingerprint256, state);
      const description = named(certificate, origin);
      if (why !== undefined)
        this.#log.error(`${description} ${why}; peers and clients reject this node until the certificate is valid`);
      else if (isSoon)
        this.#log.warn(
          `${description} expires on ${moment(new Date(to))}; renew it, and the node reloads it automatically`,
        );
    }
  }
}

function serializeIdentities({ clients, peers }: Identities): string {
  return JSON.stringify([clients, peers].map(({ server }) => [server.cert, server.key, server.ca]));
}
