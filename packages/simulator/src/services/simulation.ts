import { Administrator } from "../administrator.ts";
import { bootstrapCluster, bootstrapMsMax } from "../bootstrap.ts";
import { runPhase } from "../phase.ts";
import { planWith } from "../plan-with.ts";
import type { Plan } from "../plan.ts";
import { type Stream, streamOf } from "../random.ts";
import { votersOnlyPlanOf } from "../run-seed.ts";
import { FaultInjector } from "../fault-injector.ts";
import type { Trace } from "../trace.ts";
import { checkCleanup, waitForStableCluster } from "../liveness.ts";
import type { InvariantMonitor } from "../watching/invariant-monitor.ts";
import { type Cluster, actorOptionsFor, createRun } from "../cluster.ts";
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
