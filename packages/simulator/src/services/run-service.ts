import type { Stream } from "../random.ts";
import type { Violation } from "../watching/invariant-monitor.ts";
import type { GuestOf } from "../world/guest.ts";
import { Simulation } from "./simulation.ts";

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
