import { Network, type Owner, type Stream, noFaults } from "@quorate/simulator/services";
import { ClientNetwork, type SimulatedConnection } from "./client-network.ts";
import type { ClientProcess } from "./client-process.ts";
import type { TestNode } from "./node.ts";
import type { Timeline } from "./timeline.ts";
import type { WorkerProcess } from "./worker.ts";

/** A process that can crash and restart. */
export type Target = TestNode | WorkerProcess;

/** A process that can be partitioned. A client is its own process, and a worker starts a new one at each restart. */
export type Partitionable = Target | ClientProcess;

/** The networks between the nodes and between clients and nodes, and their partitions. A partition outlasts a restart. */
export class Networks {
  /** The network between nodes, which loses frames only in a partition. */
  readonly peers: Network;
  /** The current latency, which an injected fault may change. */
  readonly latency: { delayMs: number; lateResponses: number };
  readonly clients: ClientNetwork;
  readonly #nodes: () => readonly TestNode[];
  /** The targets that are cut off, each with an object that identifies its side of the partition. */
  readonly #sides = new Map<Partitionable, object>();

  constructor(time: Timeline, stream: Stream, latencyMs: number, nodes: () => readonly TestNode[]) {
    const ignore = (): void => {};
    const peerStream = stream.fork("peers");
    this.#nodes = nodes;
    this.latency = { delayMs: latencyMs, lateResponses: 0 };
    this.peers = new Network({
      time,
      stream: peerStream,
      delayMs: 0,
      faults: () => noFaults,
      carry: ({ arrive, to }) => void time.after(peerStream.between(0, this.latency.delayMs), arrive, to.owner),
      onArrival: () => true,
      onFault: ignore,
      onSent: ignore,
      die: ignore,
    });
    this.clients = new ClientNetwork({ time, stream }, this.latency, (url, client) => {
      const node = nodes().find((each) => each.url === url);
      return node === undefined || this.isPartitioned(node) || this.#isPartitionedClient(client)
        ? undefined
        : node.running;
    });
  }

  isPartitioned(target: Partitionable): boolean {
    return this.#sides.has(target);
  }

  /**
   * Cuts the targets off from all other nodes, clients and workers. The returned function reconnects
   * those that no later partition has cut off again.
   */
  partition(targets: readonly Partitionable[]): () => void {
    const side = {};
    for (const target of targets) this.#sides.set(target, side);
    const processes = this.#nodes().flatMap((node) => (this.isPartitioned(node) ? [node.running] : []));
    this.dropConnections(
      ({ client, server }) => processes.some((each) => each === server) || this.#isPartitionedClient(client),
    );
    this.#applyPeerPartitions();
    return () => {
      for (const target of targets) if (this.#sides.get(target) === side) this.#sides.delete(target);
      this.#applyPeerPartitions();
    };
  }

  /** Ends all partitions. */
  heal(): void {
    this.#sides.clear();
    this.#applyPeerPartitions();
  }

  /** Breaks the selected connections, and loses their data in flight. */
  dropConnections(selects: (connection: SimulatedConnection) => boolean): void {
    for (const connection of this.clients.connections) if (selects(connection)) connection.drop();
  }

  #isPartitionedClient(client: Owner): boolean {
    return [...this.#sides.keys()].some((target) => ("handle" in target ? target.process : target) === client);
  }

  #applyPeerPartitions(): void {
    this.peers.heal();
    for (const from of this.#nodes()) {
      for (const to of this.#nodes()) {
        if (this.#sides.get(from) !== this.#sides.get(to)) this.peers.cut(from.url, to.url);
      }
    }
  }
}
