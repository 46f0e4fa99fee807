import type { Stream } from "@quorate/simulator/services";
import type { ClientNetwork, SimulatedConnection } from "@quorate/testing/internal";
import type { ClientProcess, Context } from "./context.ts";
import type { FaultKind } from "./plan.ts";

/** Injects the faults that affect clients. The replica simulator adds faults between nodes and on disks. */
export class ClientFaults {
  readonly #context: Context;
  readonly #network: ClientNetwork;
  readonly #processes: readonly ClientProcess[];
  readonly #stream: Stream;
  /** When the last fault ends. */
  endsAtMs = 0;

  constructor(context: Context, network: ClientNetwork, processes: readonly ClientProcess[]) {
    this.#context = context;
    this.#network = network;
    this.#processes = processes;
    this.#stream = context.simulation.stream.fork("client faults");
  }

  /** Injects faults until the workloads are over. */
  async inject(): Promise<void> {
    const { plan, simulation, isOver } = this.#context;
    for (;;) {
      await simulation.time.sleep(this.#stream.between(1, 2 * plan.faultMs));
      if (isOver()) return;
      this.#injectFault(this.#stream.pick(plan.faults));
    }
  }

  /** Resets the connections of crashed nodes, promptly after a process crash and late after a power failure. Runs forever. */
  resetDeadConnections(): void {
    for (const connection of this.#network.connections) {
      if (!connection.server.process.alive) connection.reset(this.#stream.pick([0, 0, 0, 1_500]), 0);
      // A standby that proxies calls is a client too.
      else if (!connection.client.alive) connection.reset(0, this.#stream.pick([0, 0, 0, 1_500]));
    }
    this.#context.simulation.time.after(10, () => this.resetDeadConnections());
  }

  #injectFault(kind: FaultKind): void {
    const { time, watch, cluster } = this.#context.simulation;
    const stream = this.#stream;
    // The longest duration exceeds both the client's timeout for one attempt and the shortest TTL.
    const forMs = stream.between(1, stream.pick([50, 400, 400, 2_000]));
    const connection = this.#pickConnection();
    const process = stream.pick(this.#processes);
    const node = cluster.nodes.find(({ owner }) => owner === connection?.server.process) ?? stream.pick(cluster.nodes);
    this.endsAtMs = Math.max(this.endsAtMs, time.nowMs + forMs);
    watch.fault(
      kind,
      kind.endsWith("Node") ? node.name : kind.endsWith("Client") ? process.name : `${connection?.client.name}`,
    );
    switch (kind) {
      case "reset":
        return connection?.reset(stream.between(0, 5), stream.pick([0, forMs]));
      case "loseResponses":
        return connection?.reset(forMs, forMs);
      case "stallRequests":
        return connection?.requests.stall(forMs);
      case "stallResponses":
        return connection?.responses.stall(forMs);
      case "freezeClient":
        if (process.paused) return;
        process.paused = true;
        time.after(forMs, () => {
          process.frozenMs += forMs;
          time.resume(process);
        });
        return;
      case "closeClient":
        return void time.after(0, () => process.reconnect(), process);
      case "freezeNode":
        return cluster.pause(node, forMs);
      case "crashNode":
        // Crash one node at a time, so that the cluster usually keeps its quorum.
        if (cluster.nodes.some(({ owner }) => !owner.alive)) return;
        cluster.crash(node, "by a fault");
        return void time.after(2 * forMs, () => cluster.start(node));
    }
  }

  /** Prefers a connection with active calls: a fault on an idle one shows little. */
  #pickConnection(): SimulatedConnection | undefined {
    const all = [...this.#network.connections];
    const busy = all.filter(({ isBusy }) => isBusy);
    return all.length === 0 ? undefined : this.#stream.pick(busy.length > 0 ? busy : all);
  }
}
