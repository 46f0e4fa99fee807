import { Administrator } from "../administrator.ts";
import { bootstrapCluster, bootstrapMsMax } from "../bootstrap.ts";
import { type Cluster, actorOptionsFor, createRun } from "../cluster.ts";
import { FaultInjector } from "../fault-injector.ts";
import { checkCleanup, waitForStableCluster } from "../liveness.ts";
import { runPhase } from "../phase.ts";
import { planWith } from "../plan-with.ts";
import type { Plan } from "../plan.ts";
import { type Stream, streamOf } from "../random.ts";
import { votersOnlyPlanOf } from "../run-seed.ts";
import type { Trace } from "../trace.ts";
import type { InvariantMonitor, Violation } from "../watching/invariant-monitor.ts";
import type { GuestOf } from "../world/guest.ts";
import type { Carry } from "../world/network.ts";
import type { SimNode } from "../world/node.ts";
import type { Settle, VirtualTime } from "../world/virtual-time.ts";

/** The options of a {@link Simulation}. */
export interface SimulationOptions {
  /** Overrides for the plan that the seed generates, which has no witness. */
  readonly plan: Readonly<Record<string, unknown>>;
  /** Creates the services of each node process. */
  readonly guestOf: GuestOf;
  /** Returns the address that a node advertises; `sim://NAME` by default. */
  readonly addressOf?: (node: string) => string;
  /** Returns the one-way latency between two nodes, which is added to the plan's delay; 0 by default. */
  readonly latencyOf?: (from: string, to: string) => number;
  /** Waits until the microtask queue is empty. The default is portable, but assumes short promise chains. */
  readonly settle?: Settle;
  /** The number of most recent events that the trace keeps; 0 by default. */
  readonly traceEvents?: number;
}

/** A simulated cluster with fault injection and the replica's invariants, for workloads defined outside this package. */
export class Simulation {
  readonly plan: Plan;
  readonly stream: Stream;
  readonly time: VirtualTime;
  readonly trace: Trace;
  /** Checks the invariants and keeps the first violation. */
  readonly watch: InvariantMonitor;
  readonly cluster: Cluster;
  readonly #faultInjector: FaultInjector;
  readonly #administrator: Administrator;
  #areFaultsOver = false;

  constructor(seed: number, options: SimulationOptions) {
    const { plan, guestOf, addressOf, latencyOf, settle, traceEvents } = options;
    const carry: Carry | undefined =
      latencyOf &&
      (({ from, to, delayMs, arrive }) =>
        void this.time.after(delayMs + latencyOf(from.node, to.node), arrive, to.owner));
    this.plan = planWith(votersOnlyPlanOf(seed), plan);
    this.stream = streamOf(seed).fork("service");
    const run = createRun(this.plan, this.stream, { settle, traceEvents, carry, guestOf, addressOf });
    this.time = run.time;
    this.trace = run.trace;
    this.watch = run.watch;
    this.cluster = run.cluster;
    this.#administrator = new Administrator(actorOptionsFor(run, "administrator"));
    const asked = () => this.#administrator.requestedTargets;
    this.#faultInjector = new FaultInjector({ ...actorOptionsFor(run, "storm"), asked });
  }

  /** Forms the initial cluster. Resolves with false if an invariant was violated. */
  bootstrap(): Promise<boolean> {
    return this.run("bootstrap", bootstrapMsMax, () => bootstrapCluster(actorOptionsFor(this, "birth")));
  }

  /** Advances virtual time until `script` ends. Resolves with false on a violation, which includes exceeding `limitMs`. */
  run(phase: string, limitMs: number, script: () => Promise<void>): Promise<boolean> {
    return runPhase(this, phase, limitMs, script);
  }

  /** Starts injecting the plan's network, process and disk faults. */
  startFaults(): void {
    this.#faultInjector.start();
  }

  /** Stops injecting faults, heals the network and restarts the nodes. */
  stopFaults(): void {
    this.#areFaultsOver = true;
    this.#faultInjector.stop();
  }

  /** Requests the plan's membership changes until the faults stop. Resolves when the last one has ended. */
  changeMembers(): Promise<void> {
    return this.#administrator.run(() => this.#areFaultsOver);
  }

  /** Resolves with the voters once all members have adopted the same stable configuration. */
  stableMembers(): Promise<readonly SimNode[]> {
    return waitForStableCluster(this);
  }

  /** Checks that no transaction lock, commit record, tombstone or pending operation remains on any member. */
  checkCleanup(): Promise<void> {
    return checkCleanup(this);
  }
}

/** The environment of a service's clients. */
export interface ServiceEnvironment {
  readonly stream: Stream;
  /** The true time, from which the cluster's clocks may differ. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  /** The nodes that are currently serving. */
  readonly serving: () => readonly string[];
  /** Runs a function in a node's process. Rejects with `ProcessDied` if the process dies first. */
  readonly ask: <Result>(node: string, act: () => Promise<Result>) => Promise<Result>;
  /** Whether fault injection has stopped. */
  readonly isCalm: () => boolean;
  /** Reports a violation. The first one ends the run. */
  readonly accuse: (invariant: string, rule: string, detail: string) => void;
}

export interface Service {
  /** Overrides for the plan that the seed generates. */
  readonly plan: Readonly<Record<string, unknown>>;
  readonly guestOf: GuestOf;
  /** Runs the clients. The run ends when they finish. */
  readonly clients: (environment: ServiceEnvironment) => Promise<void>;
}

/** The time limit for the clients to finish after the faults stop. */
const recoveryMsMax = 120_000;

/**
 * Runs a service and its clients on simulated replicas, under the faults of a seed. Resolves with the violation, if
 * any.
 */
export async function runService(seed: number, service: Service): Promise<Violation | undefined> {
  const simulation = new Simulation(seed, service);
  const { plan, stream, time, watch, cluster } = simulation;
  let isCalm = false;
  const environment: ServiceEnvironment = {
    stream: stream.fork("clients"),
    now: () => time.nowMs,
    sleep: (ms) => time.sleep(ms),
    serving: () => cluster.nodes.filter((node) => node.isUp).map(({ name }) => name),
    ask: (node, act) => cluster.call(cluster.node(node), act),
    isCalm: () => isCalm,
    accuse: (invariant, rule, detail) => watch.reportViolation(invariant, rule, detail),
  };
  if (!(await simulation.bootstrap())) return watch.violation;
  simulation.startFaults();
  time.after(plan.calmAtMs, () => {
    isCalm = true;
    simulation.stopFaults();
  });
  await simulation.run("service", plan.calmAtMs + recoveryMsMax, () => service.clients(environment));
  return watch.violation;
}
