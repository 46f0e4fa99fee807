import {
  type Clock,
  type NodeId,
  type ReconfigureRequest,
  type FreeSpace,
  type Transport,
  defaultReplicaLimits,
} from "@quorate/replica";
import { type BackupEntry, restoreCluster } from "@quorate/replica/internal";
import { type MemoryDisk, type MemoryNetwork, createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import {
  type VirtualCluster as ReplicaCluster,
  startVirtualCluster,
} from "@quorate/replica/test-support/virtual-cluster.test-support";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { onTestFinished } from "vitest";
import { type Services, type ServicesOptions, createServices } from "../assembly/services.ts";
import { payloadLimits } from "../store/base/limits.ts";
import { startServices } from "./memory-cluster.test-support.ts";
import { silentLog as log, virtualEpochMs } from "./platform.test-support.ts";
import type { ServiceFactory, TestServices, WithCaller } from "./service-factory.test-support.ts";

/** What a node keeps across restarts. */
export interface Host {
  readonly disk: MemoryDisk;
  ageLog: string;
  room: FreeSpace;
  /** The time that each sync takes. A change also applies to a sync in progress. */
  syncMs?: number;
  wallErrorMs: number;
  /** The time that each page of a scan of the registers takes. */
  scanMs?: number;
}

export interface VirtualClusterOptions {
  /** The initial format level. Default: the newest. */
  readonly level?: number;
  /** The registers of a backup to restore. */
  readonly restore?: readonly BackupEntry[];
  /** The initial state of the first node's host. */
  readonly host?: Partial<Host>;
  /** The size of the windows over the index of pending work. */
  readonly windowEntriesMax?: number;
  /** Wraps the transport of each node. */
  readonly transport?: (transport: Transport, clock: Clock) => Transport;
  /** Further options of a node's services. */
  readonly optionsOf?: (name: string) => Partial<ServicesOptions>;
}

/** The services on real replicas in virtual time, which passes while the test waits. It is closed with the test. */
export class VirtualCluster<Node extends TestServices = Services> {
  readonly network: MemoryNetwork;
  /** The cluster's time. A deadline belongs on the clock of its node instead, which begins when the node starts. */
  readonly clock: Pick<ReplicaCluster["clock"], "now" | "after" | "sleep">;
  readonly #replicas: ReplicaCluster;
  readonly #random: Stream = streamOf(1);
  readonly #hosts = new Map<string, Host>();
  readonly #nodes = new Map<string, WithCaller<Node>>();
  readonly #create: ServiceFactory<Node>;
  readonly #options: VirtualClusterOptions;

  private constructor(replicas: ReplicaCluster, create: ServiceFactory<Node>, options: VirtualClusterOptions) {
    this.network = replicas.network;
    this.clock = replicas.clock;
    this.#replicas = replicas;
    this.#create = create;
    this.#options = options;
  }

  /** Starts the members with these names. The address of a node is its name, by default. */
  static of(names: readonly [string, ...string[]], options: VirtualClusterOptions = {}): Promise<VirtualCluster> {
    return VirtualCluster.running(createServices, names, options);
  }

  /** Like {@link of}, for nodes with other services. */
  static async running<Node extends TestServices>(
    create: ServiceFactory<Node>,
    names: readonly [string, ...string[]],
    options: VirtualClusterOptions = {},
  ): Promise<VirtualCluster<Node>> {
    const { transport } = options;
    const cluster = new VirtualCluster(await startVirtualCluster([], 1, transport && { transport }), create, options);
    onTestFinished(() => cluster.close());
    const [first] = names;
    Object.assign(cluster.host(first), options.host);
    const pages = async function* (): AsyncGenerator<readonly BackupEntry[]> {
      yield options.restore ?? [];
    };
    const store = createMemoryStore(cluster.host(first).disk);
    const level = options.level === undefined ? {} : { firstLevel: options.level };
    await restoreCluster({ node: first as NodeId, address: first, store, random: cluster.#random, ...level }, pages());
    for (const name of names) await cluster.start(name);
    if (names.length > 1) await cluster.reconfigure(first, names);
    return cluster;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#nodes.keys()].map((name) => this.stop(name)));
    await this.#replicas.close();
  }

  now(): number {
    return this.#replicas.now();
  }

  sleep(ms: number): Promise<void> {
    return this.#replicas.pause(ms);
  }

  node(name: string): WithCaller<Node> {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} is not running`);
    return node;
  }

  host(name: string): Host {
    const host = this.#hosts.get(name) ?? { disk: createMemoryDisk(), ageLog: "", room: "ample", wallErrorMs: 0 };
    this.#hosts.set(name, host);
    return host;
  }

  /** Starts a process of a node. Its monotonic clock begins at 0. */
  async start(name: string, address = name): Promise<void> {
    const [host, startedAt, random] = [this.host(name), this.now(), this.#random];
    const { clock: shared } = this.#replicas;
    // A smaller delay can vanish in rounding, and a timer that waits for the remainder would then repeat forever.
    const after: Clock["after"] = (ms, task) => shared.after(ms > 0 ? Math.max(ms, 1e-6) : ms, task);
    const wall = (): number => virtualEpochMs + this.now() + host.wallErrorMs;
    const clock: Clock = { now: () => this.now() - startedAt, after, defer: shared.defer, wall };
    const services = this.#create({ name, clock, random, log, ...this.#options.optionsOf?.(name) });
    services.leaseExpiry.ages.resume(host.ageLog, {
      append: async (lines) => void (host.ageLog += [...lines].join("")),
      replace: async (lines) => void (host.ageLog = [...lines].join("")),
    });
    const probe = async (): Promise<void> => {
      for (const from = this.now(); this.now() - from < (host.syncMs ?? 0);) await this.sleep(50);
    };
    const store = Object.assign(createMemoryStore(host.disk), { room: () => host.room, probe });
    const write = store.write.bind(store);
    store.write = (batch) => (host.syncMs ? probe().then(() => write(batch)) : write(batch));
    const list = store.list.bind(store);
    store.list = (...page) => (host.scanMs ? this.sleep(host.scanMs).then(() => list(...page)) : list(...page));
    const { windowEntriesMax } = this.#options;
    const windows = windowEntriesMax === undefined ? {} : { windowEntriesMax };
    const limits = { ...defaultReplicaLimits, ...payloadLimits(services.valueBytesMax), ...windows };
    this.#nodes.set(name, await startServices(this.#replicas, services, { address, store, limits }));
  }

  async stop(name: string): Promise<void> {
    const node = this.node(name);
    this.#nodes.delete(name);
    node.stop();
    await node.replica().close();
  }

  /** Makes these running nodes the members. */
  async reconfigure(via: string, names: readonly string[], changes: Partial<ReconfigureRequest> = {}): Promise<void> {
    const target = names.map((name) => ({ node: name as NodeId, address: name }));
    const request = { target, replace: [], expectedEpoch: undefined, dryRun: false, ...changes };
    const { replica, clock } = this.node(via);
    const { epoch } = (await replica().reconfigure(request, () => {}, clock.now() + 60_000)).configuration;
    await this.waitUntil(() =>
      names.every((name) => this.node(name).replica().status().configuration?.epoch === epoch),
    );
  }

  /** Resolves with the time at which the condition first held. Rejects after a virtual minute. */
  async waitUntil(condition: () => boolean | Promise<boolean>): Promise<number> {
    for (const endMs = this.now() + 60_000; this.now() < endMs; await this.sleep(50)) {
      if (await condition()) return this.now();
    }
    throw new Error(`the condition did not hold within a virtual minute: ${String(condition)}`);
  }
}
