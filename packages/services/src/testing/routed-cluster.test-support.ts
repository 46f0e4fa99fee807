import type { AnyMachine } from "@quorate/machine";
import type { Clock, Frame, Transport } from "@quorate/replica";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import { type Services, createServices } from "../assembly/services.ts";
import type { ServiceFactory, TestServices, WithCaller } from "./service-factory.test-support.ts";
import { VirtualCluster } from "./virtual-cluster.test-support.ts";

/** A {@link VirtualCluster} of three nodes, whose frames the test can delay, repeat or drop. */
export interface RoutedCluster<Node = Services> {
  readonly clock: VirtualCluster["clock"];
  /** In the order of their store ids, so the first is the transaction coordinator. */
  readonly nodes: readonly [WithCaller<Node>, WithCaller<Node>, WithCaller<Node>];
  /** Controls the delivery of each frame. `deliver` may be called any number of times, at any time. */
  route: (frame: Frame, deliver: () => void) => void;
}

export interface RoutedClusterOptions {
  readonly machines?: readonly AnyMachine[];
  /** The one-way delay of every frame. */
  readonly latencyMs?: number;
}

/** Starts a cluster, which is closed with the test. */
export function startRoutedCluster(options: RoutedClusterOptions = {}): Promise<RoutedCluster> {
  return startRoutedClusterOf(createServices, options);
}

/** Like {@link startRoutedCluster}, for nodes with other services. */
export async function startRoutedClusterOf<Node extends TestServices>(
  create: ServiceFactory<Node>,
  { machines = [], latencyMs = 0.5 }: RoutedClusterOptions,
): Promise<RoutedCluster<Node>> {
  const routing: Pick<RoutedCluster, "route"> = { route: (_, deliver) => deliver() };
  const names = ["n1", "n2", "n3"] as const;
  const cluster = await VirtualCluster.running(create, names, {
    transport: (inner: Transport, clock: Clock) =>
      interceptTransport(inner, (frame, deliver) => clock.after(latencyMs, () => routing.route(frame, deliver))),
    optionsOf: () => ({ machines: forwardableMachines(machines) }),
  });
  await cluster.sleep(1_500);
  const sorted = names
    .map((name) => cluster.node(name))
    .toSorted((a, b) => (a.replica().status().store < b.replica().status().store ? -1 : 1));
  const nodes = [sorted.at(0)!, sorted.at(1)!, sorted.at(2)!] as const;
  return Object.assign(routing, { clock: cluster.clock, nodes });
}

function interceptTransport(transport: Transport, route: RoutedCluster["route"]): Transport {
  const listen = transport.listen.bind(transport);
  transport.listen = (receive) => listen((frame, link) => route(frame, () => receive(frame, link)));
  return transport;
}
