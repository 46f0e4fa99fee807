import { inspect } from "node:util";
import type { Call, CallEvents } from "@quorate/client/local";
import type { AnyMachine } from "@quorate/machine";
import { type PeerChannelHandler, type Replica, defaultReplicaLimits } from "@quorate/replica";
import { withPrefix } from "@quorate/replica/internal";
import { type Services, createServices, inlineMachines, withCaller } from "@quorate/services";
import {
  RpcServer,
  ServiceError,
  decodeRequest,
  inProcessConnection,
  leasePrefix,
  lockOperations,
  peerProtocol,
  registerOfKey,
} from "@quorate/services/internal";
import { minimumMemoryBytes, planMemory } from "@quorate/services/plan";
import { payloadLimits } from "@quorate/services/values";
import type { Clock, Guest, Simulation } from "@quorate/simulator/services";
import type { ClientNetwork, Server } from "@quorate/testing/internal";
import { sleep } from "@quorate/primitives";
import { callBytes } from "../../packages/services/src/store/admission/heap.ts";
import { article, order } from "../actors/machines.ts";
import { account } from "./account.ts";
import { epochMs } from "./globals.ts";
import { type Version, paymentMachines } from "./payments.ts";
import { auction } from "./workloads/deadlines.ts";
import { journal } from "./workloads/repairs.ts";
import { workflow } from "./workloads/results.ts";
import { throttled } from "./workloads/effect-limits.ts";
import { metronome } from "./workloads/recurring-alarms.ts";
import { leastReplicaLimits } from "./dimensions.ts";
import { type Plan, zoneOf } from "./plan.ts";
import { simulateSandbox } from "./sandbox.ts";
import { runStandbyLifecycle } from "./standbys.ts";

/** Stands for `POST /v1/locks/NAME`. HTTP is not simulated, but the route's operation is. */
export const restLockPath = "/rest/lock";

/** The JSON request of {@link restLockPath}. The response is the fencing token. */
export interface RestLockRequest {
  readonly name: string;
  readonly lease: string;
  readonly waitMs: number;
}

export function urlOf(node: string): string {
  return `http://${node}:2380`;
}

/** Runs the real services and request pipeline in every node process. */
export class Nodes {
  readonly #simulation: Simulation;
  readonly #plan: Plan;
  readonly #count: (event: string) => void;
  readonly #extraMachines: readonly AnyMachine[];
  readonly #servedSlots = new Set<string>();
  /** The latest process of each node, by URL. */
  readonly #processes = new Map<string, Server & { readonly services: Services }>();
  /** The ages of leases and TTLs that each node has saved, by name. */
  readonly #ageLogs = new Map<string, string>();
  /** The version of the payment machines that each node loads when it starts, and that a new node gets. */
  readonly #versions = new Map<string, Version>();
  #newNodeVersion: Version = 1;

  constructor(
    simulation: Simulation,
    plan: Plan,
    count: (event: string) => void,
    machines: readonly AnyMachine[] = [],
  ) {
    this.#extraMachines = machines;
    this.#count = count;
    this.#simulation = simulation;
    this.#plan = plan;
  }

  /** Creates the services of a new process. They accept connections immediately, and serve once the replica is open. */
  start(name: string, steady: Clock, network: ClientNetwork, wrapReplica: (replica: Replica) => Replica): Guest {
    const { cluster, time, watch } = this.#simulation;
    const process = cluster.node(name).owner;
    const stream = this.#simulation.stream.fork(`services ${process.name}`);
    const clock: Clock = { ...steady, wall: () => epochMs + time.nowMs };
    const { sandboxMs, requestTimeoutMs, layout, sizes } = this.#plan;
    const delay = () => sleep(clock, stream.between(0, sandboxMs));
    const loadMachines = () => {
      const machines = [
        account,
        article,
        auction,
        journal,
        metronome,
        order,
        throttled,
        workflow,
        ...this.#extraMachines,
        ...this.#paymentMachinesOf(name),
      ];
      return sandboxMs === 0
        ? inlineMachines(machines)
        : new Map(machines.flatMap((machine) => [...simulateSandbox(machine, delay)]));
    };
    const ignore = (): void => {};
    const error = (...args: readonly unknown[]): void => {
      // The shop workload causes failures on purpose and checks them itself, so ignore their log messages.
      if (String(args[1]).includes("quorate failures list")) return;
      if (process.alive) watch.reportViolation("no node logs an error", "R18", `${name}: ${inspect(args)}`);
    };
    const services = createServices({
      name,
      clock,
      random: stream.fork("random"),
      log: { debug: ignore, info: ignore, warn: ignore, error },
      machines: loadMachines(),
      machineSource: { load: async () => loadMachines() },
      requestTimeoutMs,
      ...(sizes && { valueBytesMax: sizes.valueBytesMax }),
      ...(sizes?.hasLeastMemory && {
        memory: planMemory({ memoryBytes: minimumMemoryBytes(sizes.valueBytesMax, false) }),
      }),
      zone: layout && zoneOf(layout, name),
      connect: (url) => network.transportOf(process, () => this.#count("standby call")).connect(url),
    });
    if (layout !== undefined) services.access.pass = `the token of the node ${name}`;
    if (this.#plan.callsMax !== undefined) limitCallsAtFirst(services, this.#plan.callsMax);
    const ageLogs = this.#ageLogs;
    services.leaseExpiry.ages.resume(ageLogs.get(name) ?? "", {
      append: async (lines) => void ageLogs.set(name, [ageLogs.get(name), ...lines].join("")),
      replace: async (lines) => void ageLogs.set(name, [...lines].join("")),
    });
    const server = new RpcServer(services);
    const connection = inProcessConnection(server);
    const call: Server["call"] = (path, timeoutMs, events, metadata) =>
      path === restLockPath ? serveRestLock(server, events) : connection.call(path, timeoutMs, events, metadata);
    this.#processes.set(urlOf(name), { process, services, call });
    const onRelay = this.#withDuplicateCheck(services.replicaOptions.onRelay);
    const opened = (replica: Replica): void => {
      services.start(wrapReplica(replica));
      if (layout !== undefined) void runStandbyLifecycle(this.#simulation, services, this.#count);
    };
    return { clock, ...services.replicaOptions, onRelay, opened, ...this.limits() };
  }

  /** Sets the version that a node loads at its next start or reload. Without a name, it sets the version of new nodes. */
  deploy(name: string | undefined, version: Version): void {
    if (name === undefined) this.#newNodeVersion = version;
    else this.#versions.set(name, version);
  }

  #paymentMachinesOf(name: string): readonly AnyMachine[] {
    if (this.#plan.deployment === undefined) return [];
    const version = this.#versions.getOrInsert(name, this.#newNodeVersion);
    return paymentMachines(this.#plan, version).all;
  }

  /** The replica simulator's limits and timeouts are tiny. Large sizes and distances need those of a real node. */
  limits(): Pick<Guest, "limits"> {
    const { sizes, distance, requestTimeoutMs } = this.#plan;
    if (sizes === undefined && distance === undefined) return {};
    const limits = {
      ...defaultReplicaLimits,
      ...(sizes && payloadLimits(sizes.valueBytesMax)),
      ...(sizes?.hasLeastMemory && leastReplicaLimits),
      roundMs: Math.min(defaultReplicaLimits.roundMs, requestTimeoutMs / 4),
      retainedLinks: this.#simulation.plan.retainedLinks,
    };
    return { limits };
  }

  /** The services of a node's latest process. */
  servicesOf(name: string): Services {
    return this.#processes.get(urlOf(name))!.services;
  }

  /** Wraps the handler to count forwarded transactions, and to check that no node serves a write twice. */
  #withDuplicateCheck(onRelay: PeerChannelHandler): PeerChannelHandler {
    return (request, origin, deadline) => {
      if (request[0] !== peerProtocol.transaction) return onRelay(request, origin, deadline);
      this.#count("relayed transaction");
      const { slot } = decodeRequest(request);
      const name = slot && `${slot.register} ${slot.number}`;
      if (name !== undefined && this.#servedSlots.has(name)) {
        this.#simulation.watch.reportViolation("a relayed write is served at most once", "R16", name);
      }
      if (name !== undefined) this.#servedSlots.add(name);
      return onRelay(request, origin, deadline);
    };
  }

  serverAt(url: string): Server | undefined {
    return this.#processes.get(url);
  }

  /** Describes a resource that a node still holds although all clients are gone; undefined if there is none. */
  async findLeak(member: string): Promise<string | undefined> {
    for (const { process, services } of this.#processes.values()) {
      if (!process.alive) continue;
      const { inFlight, watchers, priorities, relay } = services;
      if (relay.pending > 0) return `${process.name} is relaying ${relay.pending} calls`;
      const lane = services.gate.usages.find(({ bytes, waiting }) => bytes !== 0 || waiting !== 0);
      if (lane !== undefined) return `${process.name} counts ${lane.bytes} bytes in the lane ${lane.name}`;
      if (callBytesOf(services) + services.heap.sessionUsage.bytes !== 0)
        return `${process.name} counts memory for calls`;
      if (priorities.size > 0) return `${process.name} has ${priorities.size} priorities`;
      if (inFlight.count > 0) return `${process.name} has ${inFlight.count} requests in flight`;
      if (watchers.streams > 0 || watchers.watches !== 0)
        return `${process.name} has ${watchers.streams} watch streams and ${watchers.watches} watches`;
    }
    const { replica, clock } = this.#processes.get(urlOf(member))!.services;
    const deadline = clock.now() + 5_000;
    const query = { ...withPrefix(leasePrefix), entriesMax: 1_000, bytesMax: 1_000_000, keysOnly: true };
    const { entries } = await replica().list(query, deadline);
    // The record of an idempotency key is a lease of ten minutes, which is longer than a run.
    const lease = entries.find(({ key }) => !key.includes("~done."));
    if (lease !== undefined) return `${lease.key} has not expired`;
    for (const key of this.#plan.keys) {
      const tag = (await replica().read(registerOfKey(key), deadline))?.tag;
      if (tag !== undefined) return `${key} has outlived its lease ${tag}`;
    }
    return await this.findLeftoverLock(member);
  }

  /** Describes a lock or a page of a wait queue that still exists; undefined if there is none. */
  async findLeftoverLock(member: string): Promise<string | undefined> {
    const { replica, clock } = this.#processes.get(urlOf(member))!.services;
    const query = { ...withPrefix("time/lock"), entriesMax: 1, bytesMax: 1_000_000, keysOnly: true };
    const [entry] = (await replica().list(query, clock.now() + 5_000)).entries;
    return entry && `${entry.key} has not been deleted`;
  }
}

function serveRestLock({ services, pipeline }: RpcServer, events: CallEvents): Call {
  const closed = new AbortController();
  const { signal } = closed;
  const serve = async (request: RestLockRequest): Promise<void> => {
    const context = withCaller(services, services.access.anonymous);
    const deadline = services.clock.now() + request.waitMs + 2 * services.requestTimeoutMs;
    const call = { name: restLockPath, deadline, signal, isClosed: () => signal.aborted };
    const { fence } = await pipeline.invoke(
      context,
      lockOperations.acquireWithKeepAlive,
      { ...request, value: "" },
      call,
    );
    events.message(Buffer.from(String(fence)));
  };
  return {
    write: (message) => {
      // The caller treats every error response alike, so none needs a status.
      const end = (): void => events.ended({ kind: "ok" });
      serve(JSON.parse(Buffer.from(message).toString()) as RestLockRequest).then(end, end);
      return true;
    },
    cancel: () => closed.abort(),
    end: () => {},
    pause: () => {},
    resume: () => {},
  };
}

/** The limit ends, because a watch stream that holds the only slot would keep the other workloads from finishing. */
function limitCallsAtFirst({ heap, clock }: Services, callsMax: number): void {
  const openCall = heap.openCall.bind(heap);
  heap.openCall = (hasPriority, elements) => {
    if (callBytesOf({ heap }) < (hasPriority ? 9 / 8 : 1) * callsMax * callBytes)
      return openCall(hasPriority, elements);
    throw new ServiceError("OVERLOADED", "waiting calls have reached their limit", {
      limit: String(callsMax * callBytes),
    });
  };
  clock.after(3_000, () => void (heap.openCall = openCall));
}

function callBytesOf({ heap }: Pick<Services, "heap">): number {
  return heap.usages.find(({ use }) => use.endsWith("waiting calls"))?.bytes ?? Number.NaN;
}
