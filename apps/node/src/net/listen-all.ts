import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import type { NodeUrl } from "@quorate/services/base/url";

/** Listens at one address of this machine; resolves with the port. */
export type Bind = (address: string, port: number) => Promise<number>;

/** What a machine says of an address that it does not have, such as ::1 where IPv6 is off. */
const absent: ReadonlySet<unknown> = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT"]);

/**
 * Listens at every address that the host of the URL stands for: `localhost` has two, and whoever takes one of them only
 * shares his clients with whoever has the other. Resolves with the port; rejects with what the system said.
 */
export async function listenEverywhere({ host, port }: NodeUrl, bind: Bind): Promise<number> {
  const addresses = await addressesOf(host);
  let bound: number | undefined;
  let missing: unknown;
  for (const address of addresses) {
    try {
      bound = await bind(address, bound ?? port);
    } catch (error) {
      if (!absent.has((error as NodeJS.ErrnoException).code)) throw error;
      missing = error;
    }
  }
  if (bound === undefined) throw missing;
  return bound;
}

/** The addresses of the host of a URL; rejects with what the system said, which may take it a minute. */
export async function addressesOf(name: string): Promise<readonly string[]> {
  const host = name.replace(/^\[(.*)\]$/, "$1");
  if (isIP(host) !== 0) return [host];
  // Whatever the machine's file of hosts says, clients try either.
  if (host === "localhost") return ["127.0.0.1", "::1"];
  const found = await lookup(host, { all: true });
  return [...new Set(found.map(({ address }) => address))];
}
