import type { AnyMachine } from "@quorate/machine";
import { type NodeId, defaultReplicaLimits, openReplica } from "@quorate/replica";
import { createMemoryDisk, createMemoryNetwork, createMemoryStore } from "@quorate/replica/memory";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { withCaller } from "../auth/context.ts";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import { realClock as clock, realRandom as random, silentLog as log } from "./platform.test-support.ts";

/** The members of a cluster in this process, each for a caller without credentials. */
export interface MemoryCluster {
  readonly nodes: readonly RequestContext[];
  readonly close: () => Promise<void>;
}

/** A deadline that no test reaches. */
export const farDeadline = (): number => clock.now() + 50_000;

/** Starts the services on real replicas with in-memory stores and an in-memory network. */
export async function startMemoryCluster(
  size: number,
  definitions: readonly AnyMachine[] = [],
): Promise<MemoryCluster> {
  const network = createMemoryNetwork({ clock });
  const target = Array.from({ length: size }, (_, index) => ({
    node: `n${index + 1}` as NodeId,
    address: `memory://n${index + 1}`,
  }));
  const opening = target.map(async ({ node, address }) => {
    const machines = forwardableMachines(definitions);
    const services = createServices({ name: node, clock, random, log, machines, requestTimeoutMs: 50_000 });
    const replica = await openReplica({
      ...services.replicaOptions,
      node,
      address,
      clock,
      random,
      store: createMemoryStore(createMemoryDisk()),
      transport: network.transport(address),
      limits: defaultReplicaLimits,
      observe: (event) => {
        if (event.kind === "fatal") throw event.error;
      },
      failpoint: async () => {},
    });
    services.start(replica);
    return withCaller(services, services.access.anonymous);
  });
  const nodes = await Promise.all(opening);
  const first = nodes.at(0)!.replica();
  await first.form();
  const request = { target, replace: [], expectedEpoch: undefined, dryRun: false };
  if (size > 1) await first.reconfigure(request, () => {}, farDeadline());
  while (nodes.some((node) => node.replica().status().stage.kind !== "member")) {
    await new Promise<void>((resolve) => void clock.after(1, resolve));
  }
  return {
    nodes,
    async close() {
      for (const node of nodes) node.stop();
      await Promise.all(nodes.map((node) => node.replica().close()));
    },
  };
}
