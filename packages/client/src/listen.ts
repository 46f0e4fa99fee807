// Shared by the servers of this repository. It is not part of the public API.
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, type Server, type ServerOpts, type Socket, createServer, isIP } from "node:net";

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

/**
 * Listen options. The port is exclusive, because `node:cluster` workers share ports by default, and a connection to
 * this node would reach another worker's node.
 */
export function exclusiveListenOptions(host: string, port: number): { host: string; port: number; exclusive: true } {
  return { host, port, exclusive: true };
}

type ListenerOptions = ServerOpts & { readonly onListening?: (server: Server) => void };

/** Accepts connections on any number of addresses, with a server for each. */
export class Listener {
  readonly #servers = new Map<string, Server>();
  readonly #onConnection: (socket: Socket) => void;
  readonly #options: ListenerOptions;

  constructor(onConnection: (socket: Socket) => void, options: ListenerOptions) {
    this.#onConnection = onConnection;
    this.#options = options;
  }

  /** Listens on every address of a host. Resolves with the port, or rejects with the system's error. */
  async listen(url: { readonly host: string; readonly port: number }): Promise<number> {
    return await listenOnAllAddresses(url, (address, port) => this.listenAt(address, port));
  }

  /** Like {@link listen}, for one address. It may repeat an earlier one, as localhost and 127.0.0.1 do. */
  async listenAt(address: string, port: number): Promise<number> {
    if (this.#servers.has(`${address} ${port}`)) return port;
    const server = createServer({ noDelay: true, ...this.#options }, this.#onConnection);
    await once(server.listen(exclusiveListenOptions(address, port)), "listening");
    this.#options.onListening?.(server);
    const assigned = (server.address() as AddressInfo).port;
    this.#servers.set(`${address} ${assigned}`, server);
    return assigned;
  }

  /** Stops accepting connections; accepted ones stay open. */
  close(): void {
    for (const server of this.#servers.values()) server.close();
    this.#servers.clear();
  }
}
