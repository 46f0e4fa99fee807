import type { AnyMachine } from "@quorate/machine";
import { type ReplicaOptions, defaultReplicaLimits } from "@quorate/replica";
import {
  type TestCluster,
  formCluster,
  startTestCluster,
  until,
} from "@quorate/replica/test-support/cluster.test-support";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import { type RequestContext, type Services, createServices } from "../assembly/services.ts";
import { withCaller } from "../auth/context.ts";
import { realClock as clock, realRandom as random, silentLog as log, throwIfFatal } from "./platform.test-support.ts";

/** The members of a cluster in this process, each for a caller without credentials. */
export interface MemoryCluster {
  readonly nodes: readonly RequestContext[];
  readonly close: () => Promise<void>;
}

/** A deadline that no test reaches. */
export const farDeadline = (): number => clock.now() + 50_000;

/** Starts the services on a new node of a replica test cluster. Returns them for a caller without credentials. */
export async function startServices(
  cluster: TestCluster,
  services: Services,
  overrides: Partial<ReplicaOptions> = {},
): Promise<RequestContext> {
  const { replica } = await cluster.start(services.name, {
    ...services.replicaOptions,
    clock: services.clock,
    random: services.random,
    limits: defaultReplicaLimits,
    observe: throwIfFatal,
    ...overrides,
  });
  services.start(replica);
  return withCaller(services, services.access.anonymous);
}

/** Starts a cluster in real time. */
export async function startMemoryCluster(
  size: number,
  definitions: readonly AnyMachine[] = [],
): Promise<MemoryCluster> {
  const cluster = await startTestCluster([], 1, { clock });
  const nodes: RequestContext[] = [];
  for (let number = 1; number <= size; number++) {
    const machines = forwardableMachines(definitions);
    const services = createServices({ name: `n${number}`, clock, random, log, machines, requestTimeoutMs: 50_000 });
    nodes.push(await startServices(cluster, services));
  }
  await formCluster(cluster);
  await until("all nodes are members", () => nodes.every((node) => node.replica().status().stage.kind === "member"));
  return {
    nodes,
    async close() {
      for (const node of nodes) node.stop();
      await cluster.close();
    },
  };
}
