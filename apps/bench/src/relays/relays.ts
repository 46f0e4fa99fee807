import { connect, createServer, type Server, type Socket } from "node:net";
import { forwardDelayed, type Impairment } from "./delay-pipe.ts";
import { ownerOf } from "./socket-owner.ts";

/**
 * TCP proxies at the advertised addresses of a cluster's nodes. The source node of a connection is looked up in /proc.
 * Connections from other processes are forwarded unchanged.
 */
export interface Relays {
  /** Opens the proxy for a node that listens on this port, and resolves with the proxy's URL. */
  front(node: string, port: number): Promise<string>;
  /** Registers the process of a node. Call it before the node connects to a peer. */
  know(node: string, pid: number): void;
  /** Sets the one-way delay between two nodes, in both directions. */
  delay(one: string, other: string, delayMs: number): void;
  /** Silently drops all traffic between this node and its peers. */
  isolate(node: string): void;
  /** Ends the isolation, and resets the affected connections so that the nodes reconnect. */
  rejoin(): void;
  close(): void;
}

interface Connection {
  readonly from: string;
  readonly to: string;
  readonly sockets: readonly Socket[];
}

export function createRelays(): Relays {
  const names = new Map<number, string>();
  const delays = new Map<string, number>();
  const isolated = new Set<string>();
  const servers: Server[] = [];
  const connections = new Set<Connection>();

  const isCut = ({ from, to }: Pick<Connection, "from" | "to">): boolean =>
    from !== "" && (isolated.has(from) || isolated.has(to));

  const carry = async (near: Socket, to: string, port: number): Promise<void> => {
    near.on("error", () => undefined);
    const { remotePort = 0, localPort = 0 } = near;
    const pid = await ownerOf(remotePort, localPort, names.keys()).catch(() => undefined);
    const from = (pid === undefined ? undefined : names.get(pid)) ?? "";
    if (near.destroyed) return;
    const far = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
    const connection = { from, to, sockets: [near, far] };
    connections.add(connection);
    const impairment = (): Impairment => ({ delayMs: delays.get(linkOf(from, to)) ?? 0, isCut: isCut(connection) });
    forwardDelayed(near, far, impairment);
    forwardDelayed(far, near, impairment);
    far.on("error", () => near.resetAndDestroy());
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      one.on("close", () => {
        connections.delete(connection);
        // A close does not cross a partition.
        if (!isCut(connection)) other.destroy();
      });
    }
    near.resume();
  };

  return {
    async front(node, port) {
      const server = createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: true }, (socket) => {
        void carry(socket, node, port);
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
    know: (node, pid) => void names.set(pid, node),
    delay: (one, other, delayMs) => void delays.set(linkOf(one, other), delayMs),
    isolate: (node) => void isolated.add(node),
    rejoin() {
      const cut = [...connections].filter(isCut);
      isolated.clear();
      for (const { sockets } of cut) for (const socket of sockets) socket.resetAndDestroy();
    },
    close() {
      for (const server of servers) server.close();
      for (const { sockets } of connections) for (const socket of sockets) socket.destroy();
    },
  };
}

function linkOf(one: string, other: string): string {
  return [one, other].toSorted().join(" ");
}
