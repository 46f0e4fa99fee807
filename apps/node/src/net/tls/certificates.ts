import { constants } from "node:crypto";
import { stat } from "node:fs/promises";
import {
  type Pair,
  credentialsOf,
  moment,
  named,
  pairOf,
  readAuthorities,
  readPem,
  untimely,
} from "@quorate/client/tls";
import type { Clock } from "@quorate/replica";
import type { Logger } from "../../base/log.ts";
import { type AuthorityInFile, authoritiesInUse } from "./chain.ts";
import type { Identities, Identity } from "./identities.ts";
import { type Side, type TlsSettings, sideOfClients, sideOfPeers } from "./settings.ts";
import { authorityEndsSoon, endsSoon } from "./expiry.ts";

const fileFlags = { certFile: "cert-file", keyFile: "key-file", trustedCaFile: "trusted-ca-file" } as const;

/** How often it is looked whether the files have changed. */
const lookMs = 1_000;

/** The certificates of a node, as the files have them now. */
export class Certificates {
  readonly settings: TlsSettings;
  readonly #log: Logger;
  readonly #made: Pair | undefined;
  readonly #renewed = new Set<() => void>();
  #now: Identities;
  #authorities: readonly AuthorityInFile[];
  /** What was seen of the files when they were last read; undefined if they have not been looked at. */
  #stamps: string | undefined;
  #said: string | undefined;
  /** What was said of the end of a certificate, by its fingerprint. */
  readonly #ending = new Map<string, string>();

  /** `made` is what the node shows where it was told to make a certificate. Throws a TlsError for files that cannot be used. */
  constructor(settings: TlsSettings, made: Pair | undefined, log: Logger) {
    this.settings = settings;
    this.#made = made;
    this.#log = log;
    this.#now = this.#read();
    this.#authorities = authoritiesInUse(this.#now);
    this.#tellTimes();
  }

  get now(): Identities {
    return this.#now;
  }

  /** Calls back when they have changed. */
  onRenewal(callback: () => void): void {
    this.#renewed.add(callback);
  }

  /** Follows the files, until the returned function is called. */
  watch(clock: Clock): () => void {
    let isOver = this.#files.length === 0;
    let cancel = (): void => undefined;
    const again = (): void => {
      if (!isOver) cancel = clock.after(lookMs, () => void this.#look().then(again));
    };
    again();
    return () => {
      isOver = true;
      cancel();
    };
  }

  async #look(): Promise<void> {
    this.#tellTimes();
    const stamps = await this.#stampsOfFiles();
    if (stamps === this.#stamps) return;
    let found: Identities;
    try {
      found = this.#read();
    } catch (error) {
      // Somebody may just be writing them, so they are looked at again; once is enough to tell.
      const why = error instanceof Error ? error.message : String(error);
      if (why !== this.#said)
        this.#log.warn(`changed certificates cannot be used, and those before them go on: ${why}`);
      this.#said = why;
      return;
    }
    this.#stamps = stamps;
    this.#said = undefined;
    if (contentOf(found) === contentOf(this.#now)) return;
    this.#now = found;
    this.#authorities = authoritiesInUse(found);
    for (const { certificate, origin } of this.#own()) {
      this.#log.info({ until: moment(new Date(certificate.validTo)) }, `${named(certificate, origin)} was read again`);
    }
    for (const callback of this.#renewed) callback();
  }

  get #files(): readonly string[] {
    const { clients, peers } = this.settings;
    const files = [clients, peers].flatMap((side) => [side.certFile, side.keyFile, side.trustedCaFile]);
    return files.filter((file) => file !== undefined);
  }

  async #stampsOfFiles(): Promise<string> {
    const stamps = await Promise.all(
      this.#files.map(async (file) => {
        const found = await stat(file).catch(() => undefined);
        return found === undefined ? "none" : `${found.ino}:${found.size}:${found.mtimeMs}:${found.ctimeMs}`;
      }),
    );
    return stamps.join(" ");
  }

  #read(): Identities {
    const { minVersion } = this.settings;
    const identityOf = (side: Side, verifies: boolean): Identity => {
      const own = this.#pairOf(side);
      const authorities =
        side.trustedCaFile === undefined
          ? undefined
          : readAuthorities(side.trustedCaFile, this.#flagOf("trustedCaFile", side));
      return {
        credentials: credentialsOf(own, authorities, verifies, minVersion),
        authorities,
        server: {
          minVersion,
          // A session that is taken up again would bring back a certificate that has ended since.
          secureOptions: constants.SSL_OP_NO_TICKET,
          // Without an authority no certificate says who somebody is, whoever has signed it.
          ca: authorities?.text ?? [],
          allowPartialTrustChain: authorities !== undefined,
          ...(own === undefined ? {} : { cert: own.chain, key: own.key }),
        },
      };
    };
    const peers = sideOfPeers(this.settings);
    return {
      clients: identityOf(sideOfClients(this.settings), true),
      // Nodes that make their own certificates know nobody who could vouch for them.
      peers: identityOf(peers, !(peers.auto && peers.trustedCaFile === undefined)),
    };
  }

  #pairOf(side: Side): Pair | undefined {
    const { certFile, keyFile, auto } = side;
    if (certFile !== undefined && keyFile !== undefined) {
      return pairOf(readPem(certFile, this.#flagOf("certFile", side)), readPem(keyFile, this.#flagOf("keyFile", side)));
    }
    return auto ? this.#made : undefined;
  }

  /** How a file was given, for messages: one side may have those of the other. */
  #flagOf(file: keyof typeof fileFlags, side: Side): string {
    return `${this.settings.clients[file] === side[file] ? "--" : "--peer-"}${fileFlags[file]}`;
  }

  #own(): readonly Pair[] {
    const { clients, peers } = this.#now;
    const pairs = [clients, peers].flatMap(({ credentials }) => credentials.own ?? []);
    return pairs.filter((pair, index) => pairs.findIndex(({ origin }) => origin === pair.origin) === index);
  }

  /** Others only refuse a certificate that has ended; here is who can renew it. */
  #tellTimes(): void {
    const now = new Date();
    for (const { certificate, origin } of [...this.#own(), ...this.#authorities]) {
      const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
      const why = untimely(certificate, now);
      const isSoon = (certificate.ca ? authorityEndsSoon : endsSoon)(from, to, now.getTime());
      const state = why !== undefined ? "over" : isSoon ? "soon" : "well";
      if (this.#ending.get(certificate.fingerprint256) === state) continue;
      this.#ending.set(certificate.fingerprint256, state);
      const it = named(certificate, origin);
      if (why !== undefined) this.#log.error(`${it} ${why}; until then others refuse this node`);
      else if (isSoon)
        this.#log.warn(`${it} ends on ${moment(new Date(to))}: renew it, the node reads the new one by itself`);
    }
  }
}

function contentOf({ clients, peers }: Identities): string {
  return JSON.stringify([clients, peers].map(({ server }) => [server.cert, server.key, server.ca]));
}
