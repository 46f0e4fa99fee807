import type { Client, ReloadOptions, Worker } from "@quorate/client";
import type { AnyMachine } from "@quorate/machine";
import { checkOptions } from "@quorate/primitives";
import { inlineMachines } from "@quorate/services";
import { type Incompatibility, checkCompatibility } from "@quorate/services/internal";
import { ClientProcess } from "./client-process.ts";
import { type Duration, millisecondsOf } from "./duration.ts";
import type { Partitionable } from "./networks.ts";
import {
  type ClusterOptions,
  checkOption,
  checkMachines,
  clusterOptionNames,
  resolveClusterOptions,
  isSeed,
} from "./options.ts";
import { World } from "./world.ts";

/** The options of {@link testCluster}. */
export interface TestClusterOptions extends ClusterOptions {
  /** Determines the IDs, the jitter and the `random` of transitions. Default: 1. */
  readonly seed?: number | undefined;
}

/** The name of a node, a client of the cluster, or a worker that `client.work` returned. */
export type Participant = string | Client | Worker;

/** An in-memory cluster in virtual time. Close it with `close()` or `await using`. */
export interface TestCluster extends AsyncDisposable {
  /** The real client. Each `client.work` starts a simulated process, which can crash on its own. */
  readonly client: Client;
  /** Starts another client in a simulated process of its own, with its own connections and leases. */
  connect(this: void): Client;
  /** The names of the nodes. */
  readonly nodes: readonly string[];
  /** The cluster's time, as Unix time in milliseconds. */
  readonly now: number;
  /**
   * Lets the duration pass, and then waits up to 5 more seconds for the alarms, messages and effects that are due. It
   * does not wait for later retries.
   */
  advance(this: void, duration: Duration): Promise<void>;
  /**
   * Lets time pass until no alarm is due, every message is delivered, and every effect that a running worker handles has
   * succeeded or used up its attempts. Rejects with the pending work after `timeout` of virtual time; default: 1 hour.
   * It does not wait for future runs of recurring alarms.
   */
  settle(this: void, options?: { readonly timeout?: Duration | undefined }): Promise<void>;
  /** Resolves after the duration in virtual time. In a handler, it waits for the test to let that time pass. */
  sleep(this: void, duration: Duration): Promise<void>;
  /**
   * Kills a node, a client or a worker. A node keeps its disk. A client's calls reject, and its leases and locks last until
   * they expire. A worker's running handlers are aborted, and their results are lost.
   */
  crash(this: void, participant: Participant): void;
  /** Starts a node or a worker again, after killing it if it is running. */
  restart(this: void, participant: Exclude<Participant, Client>): void;
  /** Restarts these nodes with other state machine code. Without names, it restarts all nodes. */
  deploy(this: void, machines: readonly AnyMachine[], ...nodes: readonly string[]): void;
  /**
   * Replaces the code of all nodes without restarting them, as `quorate machines reload` does after their files have
   * changed. Even if it rejects, a node that restarts later loads these machines.
   */
  reload(this: void, machines: readonly AnyMachine[], options?: ReloadOptions): Promise<void>;
  /** Lists the stored states and pending work that these machines would fail on, as `quorate machines check` does. */
  check(this: void, machines: readonly AnyMachine[]): Promise<readonly Incompatibility[]>;
  /**
   * Cuts these nodes, clients and workers off from all others. Only the nodes among them still reach each other. A restart
   * does not end a partition.
   */
  partition(this: void, ...participants: readonly Participant[]): void;
  /** Ends all partitions. */
  heal(this: void): void;
  /** Stops the clients, the workers and the nodes. Rejects if a node has failed with an internal error. */
  close(this: void): Promise<void>;
}

/** An alarm fires within a second, or within a few if the node that set it is down. */
const dueWorkMsMax = 5_000;

/**
 * Starts an in-memory cluster of the real services and replicas. Its time is virtual: it passes at full speed while the
 * test waits for a call, `advance` or `settle`, and otherwise no faster than real time. No global is replaced.
 */
export async function testCluster(options: TestClusterOptions): Promise<TestCluster> {
  checkOptions(options, { ...clusterOptionNames, seed: true });
  const shared = resolveClusterOptions(options);
  const { seed = 1 } = options;
  checkOption(isSeed(seed), "seed must be a non-negative integer", seed);
  return await startCluster(new World({ ...shared, seed, latencyMs: 0, isDeterministic: false }));
}

/** Bootstraps the cluster that `world` simulates, and returns its test interface. */
export async function startCluster(world: World): Promise<TestCluster> {
  await world.boot().catch(async (error: unknown) => {
    await world.close();
    throw error;
  });
  const nodes = world.nodes.map(({ name }) => name);
  return {
    client: world.client,
    connect: () => world.connect(),
    nodes,
    get now() {
      return world.time.wallMs;
    },
    async advance(duration) {
      await world.sleep(millisecondsOf("duration", duration));
      await world.finishWork(dueWorkMsMax, false);
    },
    async settle(options = {}) {
      checkOptions(options, { timeout: true });
      const { timeout = "1h" } = options;
      const pending = await world.finishWork(millisecondsOf("timeout", timeout), true);
      if (pending === undefined) return;
      const limit = typeof timeout === "number" ? `${timeout}ms` : timeout;
      throw new Error(`the cluster did not settle within ${limit} of virtual time: ${pending}`);
    },
    sleep: async (duration) => world.sleep(millisecondsOf("duration", duration), !world.driver.realIo.isInside),
    crash(participant) {
      const found = findParticipant(world, participant);
      if (found instanceof ClientProcess) world.crashClient(found);
      else world.crash(found);
    },
    restart(participant) {
      const found = findParticipant(world, participant);
      if (found instanceof ClientProcess)
        throw new TypeError("a client cannot be restarted; crash it, and call connect()");
      world.crash(found)();
    },
    deploy(machines, ...names) {
      world.checkOpen();
      checkMachines(machines);
      for (const name of names) checkOption(nodes.includes(name), `expected a node (${nodes.join(", ")})`, name);
      for (const node of world.nodes.filter(({ name }) => names.length === 0 || names.includes(name))) {
        node.machines = inlineMachines(machines);
        world.crash(node)();
      }
    },
    async reload(machines, options) {
      // The client checks them too, but only after the nodes have been given the new code.
      checkOptions(options, { dryRun: true, force: true, skipUnreachable: true, timeoutMs: true, signal: true });
      checkMachines(machines);
      for (const node of world.nodes) node.machines = inlineMachines(machines);
      // Lets a node that was just restarted open its store, and the client notice that its connection is gone.
      await world.sleep(1);
      await world.client.machines.reload(options);
    },
    async check(machines) {
      checkMachines(machines);
      const problems: Incompatibility[] = [];
      const { entries } = await world.client.backup();
      await checkCompatibility(inlineMachines(machines), entries, (problem) => problems.push(problem));
      return problems;
    },
    partition(...participants) {
      checkOption(participants.length > 0, "partition needs at least one node, client or worker", participants);
      world.partition(participants.map((each) => findParticipant(world, each)));
    },
    heal: () => world.heal(),
    close: () => world.close(),
    [Symbol.asyncDispose]: () => world.close(),
  };
}

function findParticipant(world: World, participant: Participant): Partitionable {
  world.checkOpen();
  const found =
    world.nodes.find(({ name }) => name === participant) ??
    world.clients.get(participant as Client) ??
    world.workers.find(({ handle }) => handle === participant);
  const nodes = world.nodes.map(({ name }) => name).join(", ");
  checkOption(found !== undefined, `expected a node (${nodes}), a client or a worker of this cluster`, participant);
  return found;
}
