import type { AnyMachine } from "@quorate/machine";
import type { Frame, Transport } from "@quorate/replica";
import { formCluster, startTestCluster } from "@quorate/replica/test-support/cluster.test-support";
import { streamOf } from "@quorate/simulator/services";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { startServices } from "./memory-cluster.test-support.ts";
import { silentLog as log, virtualEpochMs } from "./platform.test-support.ts";

/** Three nodes with real replicas, in virtual time. */
export interface RoutedCluster {
  readonly clock: ManualClock;
  /** In the order of their store ids, so the first is the transaction coordinator. */
  readonly nodes: readonly [RequestContext, RequestContext, RequestContext];
  /** Controls the delivery of each frame. `deliver` may be called any number of times, at any time. */
  route: (frame: Frame, deliver: () => void) => void;
}

/** Starts a cluster. It needs no cleanup, because nothing runs unless its clock is advanced. */
export async function startRoutedCluster({
  machines = [],
  latencyMs = 0.5,
  ...options
}: {
  readonly machines?: readonly AnyMachine[];
  /** The one-way delay of every frame. */
  readonly latencyMs?: number;
  readonly firstLevel?: number;
} = {}): Promise<RoutedCluster> {
  const clock: ManualClock = Object.assign(new ManualClock(), { wall: () => virtualEpochMs + clock.now() });
  const routing: Pick<RoutedCluster, "route"> = { route: (_, deliver) => deliver() };
  const transport = (inner: Transport) =>
    interceptTransport(inner, (frame, deliver) => clock.after(latencyMs, () => routing.route(frame, deliver)));
  const cluster = await startTestCluster([], 1, { ...options, clock, transport });
  const nodes: RequestContext[] = [];
  for (const name of ["n1", "n2", "n3"]) {
    const random = streamOf(1).fork(name);
    const services = createServices({ name, clock, random, log, machines: forwardableMachines(machines) });
    nodes.push(await clock.run(startServices(cluster, services)));
  }
  await clock.run(formCluster(cluster));
  await clock.run(clock.sleep(1_500));
  const sorted = nodes.toSorted((a, b) => (a.replica().status().store < b.replica().status().store ? -1 : 1));
  return Object.assign(routing, { clock, nodes: [sorted.at(0)!, sorted.at(1)!, sorted.at(2)!] as const });
}

function interceptTransport(transport: Transport, route: RoutedCluster["route"]): Transport {
  const listen = transport.listen.bind(transport);
  transport.listen = (receive) => listen((frame, link) => route(frame, () => receive(frame, link)));
  return transport;
}
