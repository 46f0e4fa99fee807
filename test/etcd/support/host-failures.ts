import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster, GatewayProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { sameUrlFlags, withEmptyCluster } from "../../cluster/support/cluster-fixture.ts";
import { startGateways } from "./gateways.ts";

/** A running program that uses etcd. */
export interface Application {
  readonly name: string;
  /** Makes the program write to etcd. Each call has a higher number. */
  step(number: number): Promise<void>;
  /** Checks that the program lost nothing, given the numbers of the steps that succeeded. */
  verify(succeeded: readonly number[]): Promise<void>;
}

export const hosts = ["n1", "n2", "witness"] as const;

export interface Failure {
  readonly host: (typeof hosts)[number];
  readonly withGateway: boolean;
}

/** What an application saw from a failure until the cluster was healthy again. */
export interface Impact extends Failure {
  readonly application: string;
  /** The longest time between two successful steps. */
  readonly pauseMs: number;
  readonly errors: readonly string[];
}

const stepIntervalMs = 100;

/** Runs applications on two voters and a witness, each with a gateway, and kills and restarts one host at a time. */
export async function runWithHostFailures(
  failures: readonly Failure[],
  start: (urls: readonly string[]) => readonly Promise<Application>[],
): Promise<readonly Impact[]> {
  const impacts: Impact[] = [];
  const scenario = async (cluster: Cluster): Promise<void> => {
    await cluster.form({ name: "n1" }, { name: "n2" });
    await cluster.start("witness", ["--join", cluster.node("n1").info.grpcUrl, "--role", "witness"]);
    const gateways = await startGateways(cluster);
    const probes = (await Promise.all(start(gateways.map(({ url }) => url)))).map((started) => new Probe(started));
    const progress = async (): Promise<void> => void (await Promise.all(probes.map((probe) => probe.progress())));
    try {
      await progress();
      for (const failure of failures) {
        for (const probe of probes) probe.reset();
        await failHost(cluster, gateways, failure, progress);
        await progress();
        for (const { application, pauseMs, errors } of probes) {
          impacts.push({ application: application.name, ...failure, pauseMs, errors });
        }
      }
    } finally {
      await Promise.all(probes.map((probe) => probe.stop()));
    }
    await Promise.all(probes.map(({ application, succeeded }) => application.verify(succeeded)));
  };
  await withEmptyCluster({ flags: [] }, scenario);
  return impacts;
}

async function failHost(
  cluster: Cluster,
  gateways: GatewayProcess[],
  { host, withGateway }: Failure,
  whileDown: () => Promise<void>,
): Promise<void> {
  const gateway = withGateway ? gateways[hosts.indexOf(host)] : undefined;
  // An overloaded machine can cause a failover at any time, and a degraded cluster tolerates no failure.
  await cluster.settle(host);
  await Promise.all([cluster.node(host).kill(), gateway?.kill()]);
  await whileDown();
  await cluster.start(host, sameUrlFlags(cluster, host), { settle: false });
  if (gateway !== undefined) gateways[hosts.indexOf(host)] = await gateway.restart();
  await cluster.settle(host);
}

/** Runs the steps of an application in sequence. */
export class Probe {
  readonly application: Application;
  readonly succeeded: number[] = [];
  errors: string[] = [];
  pauseMs = 0;
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(application: Application) {
    this.application = application;
    this.#running = this.#run();
  }

  reset(): void {
    this.errors = [];
    this.pauseMs = 0;
  }

  /** Waits for enough successful steps to reach every gateway, not counting one that has already started. */
  async progress(): Promise<void> {
    const target = this.succeeded.length + 1 + hosts.length;
    await eventually(`progress of ${this.application.name}`, () => {
      if (this.succeeded.length < target) throw new Error(this.errors.at(-1) ?? "a step is blocked");
      return true;
    });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #run(): Promise<void> {
    for (let number = 1, succeededAt = performance.now(); !this.#isStopped; number++) {
      try {
        await this.application.step(number);
        this.succeeded.push(number);
        this.pauseMs = Math.max(this.pauseMs, Math.round(performance.now() - succeededAt));
        succeededAt = performance.now();
      } catch (error) {
        this.errors.push(String(error));
      }
      await sleep(stepIntervalMs);
    }
  }
}
