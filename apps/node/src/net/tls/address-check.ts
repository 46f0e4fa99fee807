import type { X509Certificate } from "node:crypto";
import { lookup, lookupService, reverse } from "node:dns/promises";
import { isIP } from "node:net";
import { hostsOf, named } from "@quorate/client/tls";
import { type Timers, withTimeout } from "@quorate/primitives";

/** Resolves a name to its addresses, and an address to its primary name or to all its names. */
export type Resolver = Readonly<Record<"addresses" | "name" | "names", (query: string) => Promise<readonly string[]>>>;

const systemResolver: Resolver = {
  addresses: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
  name: async (address) => [(await lookupService(address, 0)).hostname],
  names: reverse,
};

/** Long enough for the system's resolver to try a second name server, which it does after 5 s. */
const lookupTimeoutMs = 8_000;
/** A lookup cannot be cancelled, so it may outlast its connection. */
const pendingLookupsMax = 256;

/** Compares the address of a caller with the subject alternative names of its certificate, as etcd does for peers. */
export class AddressCheck {
  readonly #timers: Timers;
  readonly #resolver: Resolver;
  readonly #pending = new Map<string, Promise<readonly string[]>>();

  constructor(timers: Timers, resolver: Resolver = systemResolver) {
    this.#timers = timers;
    this.#resolver = resolver;
  }

  /** Resolves with undefined if the certificate covers the address, or names no host at all. */
  async findMismatch(certificate: X509Certificate, remoteAddress: string): Promise<string | undefined> {
    const [hosts, address] = [hostsOf(certificate), plainAddressOf(remoteAddress)];
    if (hosts.length === 0 || certificate.checkIP(address) !== undefined) return undefined;
    const names = hosts.filter((host) => isIP(host) === 0).map((name) => name.toLowerCase());
    const matches =
      names.length > 0 && (await withTimeout(this.#timers, lookupTimeoutMs, this.#matches(names, address)));
    if (matches === true) return undefined;
    const timeout = matches === undefined ? ` (DNS did not respond within ${lookupTimeoutMs / 1_000}s)` : "";
    return `${named(certificate)} is valid for ${hosts.join(", ")}, but the caller's address is ${address}${timeout}`;
  }

  /** The first match decides, so that one slow lookup does not delay the others. */
  #matches(names: readonly string[], address: string): Promise<boolean> {
    const exact = names.filter((name) => !name.startsWith("*."));
    const suffixes = names.filter((name) => name.startsWith("*.")).map((name) => name.slice(1));
    const isCovered = (name: string): boolean => exact.includes(name) || suffixes.some((end) => name.endsWith(end));
    return Promise.any([
      ...exact.map((name) => this.#requireResult("addresses", name, (found) => plainAddressOf(found) === address)),
      this.#requireResult("name", address, isCovered),
      // A wildcard has no forward lookup, and a Kubernetes pod has one name for each of its services.
      ...(suffixes.length === 0 ? [] : [this.#requireResult("names", address, isCovered)]),
    ]).then(
      () => true,
      () => false,
    );
  }

  async #requireResult(kind: keyof Resolver, query: string, isMatch: (result: string) => boolean): Promise<void> {
    const key = `${kind} ${query}`;
    const results = await this.#pending.getOrInsertComputed(key, () => {
      if (this.#pending.size >= pendingLookupsMax) throw new Error("too many lookups are pending");
      return this.#resolver[kind](query).finally(() => this.#pending.delete(key));
    });
    if (!results.some((result) => isMatch(result.toLowerCase().replace(/\.$/, ""))))
      throw new Error("no result matches");
  }
}

/** Removes an IPv6 zone, and the prefix that an IPv4 address has on a dual-stack listener. */
function plainAddressOf(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)|%.*$/gi, "");
}
