import type { Stream } from "../random.ts";
import type { Violation } from "../watching/watch.ts";
import type { GuestOf } from "../world/guest.ts";
import { Simulation } from "./simulation.ts";

/** What surrounds the clients of a service. */
export interface Surroundings {
  readonly stream: Stream;
  /** The true time, which no clock in the cluster has to show. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  /** The nodes whose processes serve now. */
  readonly serving: () => readonly string[];
  /** Does something in the process of a node; rejects with a `ProcessDied` if that dies first. */
  readonly ask: <Result>(node: string, act: () => Promise<Result>) => Promise<Result>;
  /** Whether the faults are over. */
  readonly isCalm: () => boolean;
  /** Says that a promise was broken. The first one counts, and ends the run. */
  readonly accuse: (invariant: string, rule: string, detail: string) => void;
}

export interface Service {
  /** What is other than in the plan that the seed draws. */
  readonly plan: Readonly<Record<string, unknown>>;
  readonly guestOf: GuestOf;
  /** The clients; the run is over when they are. */
  readonly clients: (surroundings: Surroundings) => Promise<void>;
}

/** How long the clients may take to end after the faults. */
const calmMsMax = 120_000;

/** Runs a service that is built on replicas, with its clients, through the storm of a seed; resolves with what broke. */
export async function runService(seed: number, service: Service): Promise<Violation | undefined> {
  const simulation = new Simulation(seed, service);
  const { plan, stream, time, watch, cluster } = simulation;
  let isCalm = false;
  const surroundings: Surroundings = {
    stream: stream.fork("clients"),
    now: () => time.nowMs,
    sleep: (ms) => time.sleep(ms),
    serving: () => cluster.nodes.filter((node) => node.isUp).map(({ name }) => name),
    ask: (node, act) => cluster.call(cluster.node(node), act),
    isCalm: () => isCalm,
    accuse: (invariant, rule, detail) => watch.accuse(invariant, rule, detail),
  };
  if (!(await simulation.bootstrap())) return watch.violation;
  simulation.startFaults();
  time.after(plan.calmAtMs, () => {
    isCalm = true;
    simulation.stopFaults();
  });
  await simulation.run("service", plan.calmAtMs + calmMsMax, () => service.clients(surroundings));
  return watch.violation;
}
