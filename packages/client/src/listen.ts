// Shared by the servers of this repository. It is not part of the public API.
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";

/** Binds one local address and resolves with the port. */
export type Bind = (address: string, port: number) => Promise<number>;

/** The errors for an address that this host lacks, such as ::1 with IPv6 disabled. */
const unavailableAddressCodes: ReadonlySet<unknown> = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT"]);

/**
 * Listens on every address of a host. `localhost` has two, and binding only one would let another process
 * receive some of the clients. Resolves with the port, or rejects with the system's error.
 */
export async function listenOnAllAddresses(
  { host, port }: { readonly host: string; readonly port: number },
  bind: Bind,
): Promise<number> {
  const addresses = await resolveAddresses(host);
  let bound: number | undefined;
  let missing: unknown;
  for (const address of addresses) {
    try {
      bound = await bind(address, bound ?? port);
    } catch (error) {
      if (!unavailableAddressCodes.has((error as NodeJS.ErrnoException).code)) throw error;
      missing = error;
    }
  }
  if (bound === undefined) throw missing;
  return bound;
}

/** Resolves a host name. Rejects with the system's error, which can take a minute. */
export async function resolveAddresses(name: string): Promise<readonly string[]> {
  const host = name.replace(/^\[(.*)\]$/, "$1");
  if (isIP(host) !== 0) return [host];
  // Clients try both, regardless of the hosts file.
  if (host === "localhost") return ["127.0.0.1", "::1"];
  const found = await lookup(host, { all: true });
  return [...new Set(found.map(({ address }) => address))];
}
