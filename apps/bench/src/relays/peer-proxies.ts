import { connect, createServer, type Server, type Socket } from "node:net";
import { forwardDelayed, type Impairment } from "./delay-pipe.ts";
import { findSocketOwner } from "./socket-owner.ts";

/**
 * TCP proxies at the advertised addresses of a cluster's nodes. The source node of a connection is looked up in /proc.
 * Connections from other processes are forwarded unchanged.
 */
export interface PeerProxies extends Disposable {
  /** Opens the proxy for a node that listens on this port, and resolves with the proxy's URL. */
  openProxy(node: string, port: number): Promise<string>;
  /** Registers the process of a node. Call it before the node connects to a peer. */
  registerProcess(node: string, pid: number): void;
  /** Sets the one-way delay between two nodes, in both directions. */
  delay(one: string, other: string, delayMs: number): void;
  /** Silently drops all traffic between this node and its peers. */
  isolate(node: string): void;
  /** Ends the isolation, and resets the affected connections so that the nodes reconnect. */
  heal(): void;
}

interface Connection {
  readonly from: string;
  readonly to: string;
  readonly sockets: readonly Socket[];
}

export function createPeerProxies(): PeerProxies {
  const names = new Map<number, string>();
  const delays = new Map<string, number>();
  const isolated = new Set<string>();
  const servers: Server[] = [];
  const connections = new Set<Connection>();

  const isPartitioned = ({ from, to }: Pick<Connection, "from" | "to">): boolean =>
    from !== "" && (isolated.has(from) || isolated.has(to));

  const proxyConnection = async (inbound: Socket, to: string, port: number): Promise<void> => {
    inbound.on("error", () => undefined);
    const { remotePort = 0, localPort = 0 } = inbound;
    const pid = await findSocketOwner(remotePort, localPort, names.keys()).catch(() => undefined);
    const from = (pid === undefined ? undefined : names.get(pid)) ?? "";
    if (inbound.destroyed) return;
    const outbound = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
    const connection = { from, to, sockets: [inbound, outbound] };
    connections.add(connection);
    const currentImpairment = (): Impairment => ({
      delayMs: delays.get(pairKey(from, to)) ?? 0,
      isPartitioned: isPartitioned(connection),
    });
    forwardDelayed(inbound, outbound, currentImpairment);
    forwardDelayed(outbound, inbound, currentImpairment);
    outbound.on("error", () => inbound.resetAndDestroy());
    for (const [one, other] of [
      [inbound, outbound],
      [outbound, inbound],
    ] as const) {
      one.on("close", () => {
        connections.delete(connection);
        // During a partition, the other side must not learn that the connection has closed.
        if (!isPartitioned(connection)) other.destroy();
      });
    }
    inbound.resume();
  };

  return {
    async openProxy(node, port) {
      const server = createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: true }, (socket) => {
        void proxyConnection(socket, node, port);
      });
      await new Promise<void>((resolve, reject) => {
        server.once("error", reject);
        server.listen(0, "127.0.0.1", resolve);
      });
      servers.push(server);
      const address = server.address();
      if (address === null || typeof address === "string") throw new Error(`the relay of ${node} has no port`);
      return `http://127.0.0.1:${address.port}`;
    },
    registerProcess: (node, pid) => void names.set(pid, node),
    delay: (one, other, delayMs) => void delays.set(pairKey(one, other), delayMs),
    isolate: (node) => void isolated.add(node),
    heal() {
      const cut = [...connections].filter(isPartitioned);
      isolated.clear();
      for (const { sockets } of cut) for (const socket of sockets) socket.resetAndDestroy();
    },
    [Symbol.dispose]() {
      for (const server of servers) server.close();
      for (const { sockets } of connections) for (const socket of sockets) socket.destroy();
    },
  };
}

function pairKey(one: string, other: string): string {
  return [one, other].toSorted().join(" ");
}
