import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { bothWays, type Fault } from "./fault.ts";
import { Link } from "./link.ts";
import { OwnerResolver } from "./owner.ts";
import { type Bandwidth, Wire } from "./wire.ts";

interface NetworkOptions {
  /** Returns a number in [0, 1), for jitter. */
  readonly random?: () => number;
  /** Returns the node name of each process id. Default: those given to {@link Network.registerProcess}. */
  readonly namesByPid?: () => ReadonlyMap<number, string>;
}

/**
 * TCP proxies in front of the nodes, with one link for each pair of source (a node or the clients) and target node.
 * Peers get a node's address from the configuration, so they all connect to the same proxy. The proxy finds a
 * connection's link by asking the kernel which process owns it.
 */
export class Network implements Disposable {
  /** The source name of connections that do not come from a node's process. */
  static readonly clients = "clients";

  readonly #random: () => number;
  readonly #registered = new Map<number, string>();
  readonly #namesByPid: () => ReadonlyMap<number, string>;
  readonly #owners = new OwnerResolver(() => this.#namesByPid().keys());
  readonly #servers = new Map<Server, string>();
  readonly #links = new Map<string, Link>();

  constructor({ random = Math.random, namesByPid }: NetworkOptions = {}) {
    this.#random = random;
    this.#namesByPid = namesByPid ?? (() => this.#registered);
  }

  /** Opens a proxy for a node that listens on this loopback port, and resolves with the proxy's URL. */
  async openProxy(node: string, port: number): Promise<string> {
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => {
      socket.on("error", () => undefined);
      void this.#findSource(socket).then((source) => {
        if (source === undefined || socket.destroyed || !server.listening) socket.destroy();
        else this.link(source, node).accept(socket, port);
      });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    this.#servers.set(server, node);
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** Call this before the node connects to a peer. */
  registerProcess(node: string, pid: number): void {
    this.#registered.set(pid, node);
  }

  link(from: string, to: string): Link {
    const name = `${from}>${to}`;
    return this.#links.getOrInsertComputed(name, () => new Link(this.#random));
  }

  /** Sets the one-way delay between two nodes, in both directions. */
  delay(one: string, other: string, delayMs: number): void {
    this.#setBetween(one, other, bothWays({ kind: "delay", delayMs }));
  }

  /** Gives each pair of these nodes a wire in each direction, and returns the wires. */
  limit(nodes: readonly string[], bandwidth: Bandwidth): readonly Wire[] {
    return nodes.flatMap((one, index) =>
      nodes.slice(0, index).flatMap((other) => {
        const there = { kind: "wire", wire: new Wire(bandwidth) } as const;
        const back = { kind: "wire", wire: new Wire(bandwidth) } as const;
        this.link(one, other).set({ kind: "impair", there, back });
        this.link(other, one).set({ kind: "impair", there: back, back: there });
        return [there.wire, back.wire];
      }),
    );
  }

  /** Silently drops all traffic between a node and its peers. Clients still reach it. */
  isolate(node: string): void {
    for (const peer of new Set([...this.#servers.values(), ...this.#namesByPid().values()])) {
      this.#setBetween(node, peer, bothWays({ kind: "drop" }));
    }
  }

  /** Ends all faults, including delays. */
  heal(): void {
    for (const link of this.#links.values()) link.heal();
  }

  async close(): Promise<void> {
    const closed = [...this.#servers.keys()].map((server) => new Promise((resolve) => server.close(resolve)));
    for (const link of this.#links.values()) link.close();
    await Promise.all(closed);
  }

  [Symbol.dispose](): void {
    void this.close();
  }

  #setBetween(one: string, other: string, fault: Fault): void {
    this.link(one, other).set(fault);
    this.link(other, one).set(fault);
  }

  /** Undefined if the connection is already closed, because it only checked that the port is open. */
  async #findSource({ remotePort = 0, localPort = 0 }: Socket): Promise<string | undefined> {
    const owner = this.#namesByPid().size === 0 ? undefined : await this.#owners.findOwner(remotePort, localPort);
    if (owner === "gone") return undefined;
    return (owner === undefined ? undefined : this.#namesByPid().get(owner)) ?? Network.clients;
  }
}

/** Starts a proxy in front of one loopback server. All connections share one link, so it does not need Linux. */
export async function startProxy(
  targetUrl: string,
): Promise<{ readonly url: string; readonly link: Link; readonly close: () => Promise<void> }> {
  const network = new Network();
  const url = await network.openProxy("server", Number(new URL(targetUrl).port));
  return { url, link: network.link(Network.clients, "server"), close: () => network.close() };
}
