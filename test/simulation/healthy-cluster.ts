import type { Client } from "@quorate/client";
import type { AnyMachine } from "@quorate/machine";
import { defaultReplicaLimits } from "@quorate/replica";
import { Simulation, type Stream } from "@quorate/simulator/services";
import { ClientNetwork, drainMicrotasks } from "@quorate/testing/internal";
import { ClientProcess, longTimeoutMs } from "./context.ts";
import { VirtualGlobals, runInProcess } from "./globals.ts";
import { Nodes, urlOf } from "./nodes.ts";
import { generatePlan } from "./plan.ts";

/** One call that a caller repeats in a loop. */
export type Work = (client: Client, stream: Stream, sleep: (ms: number) => Promise<void>) => Promise<unknown>;

export interface Setting {
  readonly seed?: number;
  /** Default: 3. */
  readonly voters?: number;
  /** Machines to serve besides those of the workloads. */
  readonly machines?: readonly AnyMachine[];
  readonly roundTripMs?: number;
  readonly isSlowFromStart?: boolean;
  /** The index of the only node whose links are slow. They are slow from the start. */
  readonly distantNode?: number;
  /** Whether the replicas have the limits of a real node instead of the simulator's tiny ones. */
  readonly hasDefaultLimits?: boolean;
  /** The default timeout of the clients. */
  readonly timeoutMs?: number;
}

const noFaults = { loss: 0, duplicate: 0, thrifty: 0, writeDeath: 0, broadcastDeath: 0, eio: 0, fullDisk: 0 };

const likeProduction = {
  nodes: 3,
  delayMs: 2,
  syncMs: 1,
  roundMs: 1_000,
  watchMs: 1_000,
  repairMs: 5_000,
  settleMs: 5_000,
  cachedRegisters: 1_000,
  cachedPromises: 1_000,
};

/** Runs a script on healthy nodes in virtual time, with a client at each node. It replaces globals meanwhile. */
export async function withHealthyCluster(
  {
    seed = 5,
    machines,
    roundTripMs = 0,
    timeoutMs = longTimeoutMs,
    distantNode,
    isSlowFromStart = distantNode !== undefined,
    hasDefaultLimits = distantNode !== undefined,
    voters,
  }: Setting,
  script: (simulation: Simulation, processes: readonly ClientProcess[], nodes: Nodes) => Promise<void>,
): Promise<void> {
  const plan = { ...generatePlan(5), delayMs: 1, lateResponses: 0, sandboxMs: 0, requestTimeoutMs: 5_000 };
  const latencyOf = (...ends: readonly string[]): number =>
    distantNode === undefined || ends.includes(cluster.nodes[distantNode]?.name ?? "") ? roundTripMs / 2 : 0;
  const simulation: Simulation = new Simulation(seed, {
    plan: {
      ...plan.cluster,
      ...(roundTripMs > 0 && likeProduction),
      ...(voters && { nodes: voters }),
      changes: 0,
      forwarding: true,
      faults: noFaults,
    },
    guestOf: (name, clock) => ({
      ...nodes.start(name, clock, network, (replica) => replica),
      // With the tiny pages of the simulator, a list would need many more round trips.
      ...(hasDefaultLimits && {
        limits: { ...defaultReplicaLimits, retainedLinks: simulation.plan.retainedLinks },
      }),
    }),
    addressOf: urlOf,
    ...(isSlowFromStart && { latencyOf }),
    settle: drainMicrotasks,
  });
  const { time, stream, cluster, watch } = simulation;
  const nodes = new Nodes(simulation, plan, () => {}, machines);
  const network: ClientNetwork = new ClientNetwork(simulation, plan, (url) => nodes.serverAt(url), runInProcess);
  await new Promise(setImmediate);
  const globals = new VirtualGlobals(time, stream.fork("globals"));
  try {
    await simulation.bootstrap();
    await simulation.run("workload", 600_000, async () => {
      await time.sleep(2_000);
      for (const from of isSlowFromStart ? [] : cluster.nodes) {
        for (const to of cluster.nodes) cluster.network.slow(from.address, to.address, roundTripMs / 2);
      }
      // With discovery, the client of the distant node would escape to a nearer one.
      const discovery = distantNode === undefined;
      await script(
        simulation,
        cluster.nodes.map(
          ({ name }) => new ClientProcess(`at ${name}`, network, [urlOf(name)], discovery, timeoutMs / longTimeoutMs),
        ),
        nodes,
      );
    });
  } finally {
    globals.restore();
  }
  if (watch.violation !== undefined) throw new Error(JSON.stringify(watch.violation));
}

/** Runs each caller in a loop on one of the nodes. Returns the sorted latencies of each caller. */
export async function measureLatencies(
  callers: readonly Work[],
  forMs: number,
  setting: Setting = {},
): Promise<readonly (readonly number[])[]> {
  const latencies = callers.map((): number[] => []);
  await withHealthyCluster(setting, async ({ time, stream }, processes) => {
    const untilMs = time.nowMs + forMs;
    const runCaller = async (work: Work, index: number, { client }: ClientProcess): Promise<void> => {
      for (let beganAtMs = time.nowMs; beganAtMs < untilMs; beganAtMs = time.nowMs) {
        await work(client, stream, (ms) => time.sleep(ms));
        latencies[index]?.push(time.nowMs - beganAtMs);
      }
    };
    await Promise.all(
      callers.map((work, index) => {
        const process = processes.at(index % processes.length)!;
        return process.spawn(() => runCaller(work, index, process));
      }),
    );
  });
  return latencies.map((each) => each.toSorted((a, b) => a - b));
}

/** Repeats `work` in each process until `script` has ended. Rejects if any call fails. */
export async function whileRepeating(
  { time, stream }: Simulation,
  processes: readonly ClientProcess[],
  work: Work,
  script: () => Promise<void>,
): Promise<void> {
  const ended = new AbortController();
  const repeat = async ({ client }: ClientProcess): Promise<void> => {
    while (!ended.signal.aborted) await work(client, stream, (ms) => time.sleep(ms));
  };
  await Promise.all([
    ...processes.map((each) => each.spawn(() => repeat(each))),
    script().finally(() => ended.abort()),
  ]);
}
