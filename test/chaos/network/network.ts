import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import type { Random } from "../random.ts";
import { Link } from "./link.ts";
import { OwnerResolver } from "./owner.ts";

/** Returns the node name of each process id. Called when new connections arrive. */
export type Parties = () => ReadonlyMap<number, string>;

/**
 * Proxies in front of the nodes, with one link for each pair of source (a node or the clients) and target node. Peers
 * get a node's address from the configuration, so they all connect to the same proxy. The proxy finds a connection's
 * link by asking the kernel which process owns it.
 */
export class Network {
  readonly #random: Random;
  readonly #parties: Parties;
  readonly #others: string;
  readonly #owners: OwnerResolver;
  readonly #servers = new Map<string, Server>();
  readonly #links = new Map<string, Link>();

  /** `others` is the source name for connections from unknown processes. */
  constructor(random: Random, parties: Parties, others: string = "stranger") {
    this.#random = random;
    this.#parties = parties;
    this.#others = others;
    this.#owners = new OwnerResolver(() => parties().keys());
  }

  /** Opens a proxy for a node that listens on this loopback port, and resolves with the proxy's URL. */
  async openProxy(node: string, port: number): Promise<string> {
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => {
      void this.#routeConnection(socket, node, port);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    this.#servers.set(node, server);
    const address = server.address();
    if (address === null || typeof address === "string") throw new Error(`the proxy of ${node} has no port`);
    return `http://127.0.0.1:${address.port}`;
  }

  link(from: string, to: string): Link {
    const name = `${from}>${to}`;
    const known = this.#links.get(name);
    if (known !== undefined) return known;
    const made = new Link(this.#random.fork());
    this.#links.set(name, made);
    return made;
  }

  heal(): void {
    for (const link of this.#links.values()) link.heal();
  }

  async close(): Promise<void> {
    const closed = [...this.#servers.values()].map((server) => new Promise((resolve) => server.close(resolve)));
    for (const link of this.#links.values()) link.close();
    await Promise.all(closed);
  }

  async #routeConnection(socket: Socket, node: string, port: number): Promise<void> {
    socket.on("error", () => undefined);
    const { remotePort = 0, localPort = 0 } = socket;
    const owner = await this.#owners.findOwner(remotePort, localPort);
    if (socket.destroyed) return;
    // A connection that is already closed only checked that the port is open, so it need not be forwarded.
    if (owner === "gone") return void socket.destroy();
    const party = owner === undefined ? undefined : this.#parties().get(owner);
    this.link(party ?? this.#others, node).accept(socket, port);
  }
}
