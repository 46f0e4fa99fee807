import type { AnyMachine } from "@quorate/machine";
import {
  type Clock,
  type Frame,
  type NodeId,
  type Transport,
  defaultReplicaLimits,
  openReplica,
} from "@quorate/replica";
import { createMemoryDisk, createMemoryNetwork, createMemoryStore } from "@quorate/replica/memory";
import { streamOf } from "@quorate/simulator/services";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { withCaller } from "../auth/context.ts";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import { silentLog as log } from "./platform.test-support.ts";

/** A clock that jumps to the next timer whenever nothing else can run. */
export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #timers: { readonly atMs: number; task: () => void }[] = [];

  readonly now = (): number => this.#nowMs;
  readonly wall = (): number => 1_700_000_000_000 + this.#nowMs;
  readonly defer = (task: () => void): void => void this.after(0, task);

  readonly after = (ms: number, task: () => void): (() => void) => {
    const timer = { atMs: this.#nowMs + Math.max(0, ms), task };
    this.#timers.splice(this.#timers.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer);
    return () => void (timer.task = () => {});
  };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.after(ms, resolve));
  }

  /** Advances the time until the promise settles. */
  async run<Result>(promise: Promise<Result>): Promise<Result> {
    const state = { isSettled: false };
    void Promise.allSettled([promise]).then(() => (state.isSettled = true));
    for (const untilMs = this.#nowMs + 600_000; ; ) {
      await new Promise(setImmediate);
      if (state.isSettled) return await promise;
      const timer = this.#timers.shift();
      if (timer === undefined || timer.atMs > untilMs) throw new Error("the promise did not settle in virtual time");
      this.#nowMs = timer.atMs;
      timer.task();
    }
  }
}

/** Three nodes with real replicas, in virtual time. */
export interface RoutedCluster {
  readonly clock: VirtualClock;
  /** In the order of their store ids, so the first is the transaction coordinator. */
  readonly nodes: readonly [RequestContext, RequestContext, RequestContext];
  /** Controls the delivery of each frame. `deliver` may be called any number of times, at any time. */
  route: (frame: Frame, deliver: () => void) => void;
}

const latencyMs = 0.5;

/** Starts a cluster. It needs no cleanup, because nothing runs unless its clock is advanced. */
export async function startRoutedCluster({
  machines = [],
  firstLevel,
}: {
  readonly machines?: readonly AnyMachine[];
  readonly firstLevel?: number;
} = {}): Promise<RoutedCluster> {
  const clock = new VirtualClock();
  const network = createMemoryNetwork({ clock });
  const routing: Pick<RoutedCluster, "route"> = { route: (_, deliver) => deliver() };
  const target = [1, 2, 3].map((number) => ({ node: `n${number}` as NodeId, address: `memory://n${number}` }));
  const opening = target.map(async ({ node, address }) => {
    const random = streamOf(1).fork(node);
    const services = createServices({
      name: node,
      clock,
      random,
      log,
      machines: forwardableMachines(machines),
    });
    const replica = await openReplica({
      ...services.replicaOptions,
      ...(firstLevel !== undefined && { firstLevel }),
      node,
      address,
      clock,
      random,
      store: createMemoryStore(createMemoryDisk()),
      transport: interceptTransport(network.transport(address), (frame, deliver) => {
        clock.after(latencyMs, () => routing.route(frame, deliver));
      }),
      limits: defaultReplicaLimits,
      observe: (event) => {
        if (event.kind === "fatal") throw event.error;
      },
      failpoint: async () => {},
    });
    services.start(replica);
    return withCaller(services, services.access.anonymous);
  });
  const nodes = await clock.run(Promise.all(opening));
  const first = nodes.at(0)!.replica();
  await clock.run(first.form());
  await clock.run(
    first.reconfigure({ target, replace: [], expectedEpoch: undefined, dryRun: false }, () => {}, 60_000),
  );
  await clock.run(clock.sleep(1_500));
  const sorted = nodes.toSorted((a, b) => (a.replica().status().store < b.replica().status().store ? -1 : 1));
  return Object.assign(routing, { clock, nodes: [sorted.at(0)!, sorted.at(1)!, sorted.at(2)!] as const });
}

function interceptTransport(transport: Transport, route: RoutedCluster["route"]): Transport {
  const listen = transport.listen.bind(transport);
  transport.listen = (receive) => listen((frame, link) => route(frame, () => receive(frame, link)));
  return transport;
}
