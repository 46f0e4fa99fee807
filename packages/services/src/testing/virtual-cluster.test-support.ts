import { setImmediate } from "node:timers/promises";
import {
  type Clock,
  type BackupEntry,
  type NodeId,
  type ReconfigureRequest,
  type FreeSpace,
  defaultReplicaLimits,
  restoreCluster,
  openReplica,
} from "@quorate/replica";
import {
  type MemoryDisk,
  type MemoryNetwork,
  createMemoryDisk,
  createMemoryNetwork,
  createMemoryStore,
} from "@quorate/replica/memory";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { onTestFinished } from "vitest";
import { type RequestContext, type ServicesOptions, createServices } from "../assembly/services.ts";
import { withCaller } from "../auth/context.ts";
import { payloadLimits } from "../base/limits.ts";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { silentLog as log } from "./platform.test-support.ts";

/** The virtual time that passes in one turn of the event loop. */
const stepMs = 10;

/** What a node keeps across restarts. */
export interface Host {
  readonly disk: MemoryDisk;
  ageLog: string;
  room: FreeSpace;
  wallErrorMs: number;
}

export interface VirtualClusterOptions {
  /** The initial format level. Default: the newest. */
  readonly level?: number;
  /** The registers of a backup to restore. */
  readonly restore?: readonly BackupEntry[];
  /** Further options of a node's services. */
  readonly optionsOf?: (name: string) => Partial<ServicesOptions>;
}

/** The services on real replicas in virtual time, which passes while the test waits. It is closed with the test. */
export class VirtualCluster {
  readonly #clock = new ManualClock();
  readonly network: MemoryNetwork = createMemoryNetwork({ clock: this.#clock });
  readonly #random: Stream = streamOf(1);
  readonly #hosts = new Map<string, Host>();
  readonly #nodes = new Map<string, RequestContext>();
  #optionsOf: VirtualClusterOptions["optionsOf"];
  #isClosed = false;

  /** Starts the members with these names. The address of a node is its name, by default. */
  static async of(names: readonly [string, ...string[]], options: VirtualClusterOptions = {}): Promise<VirtualCluster> {
    const cluster = new VirtualCluster();
    cluster.#optionsOf = options.optionsOf;
    const running = cluster.#run();
    onTestFinished(async () => {
      await Promise.all([...cluster.#nodes.keys()].map((name) => cluster.stop(name)));
      cluster.#isClosed = true;
      await running;
    });
    const [first] = names;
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

  now(): number {
    return this.#clock.now();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#clock.after(ms, resolve));
  }

  node(name: string): RequestContext {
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
    const { defer } = this.#clock;
    // A smaller delay can vanish in rounding, and a timer that waits for the remainder would then repeat forever.
    const after: Clock["after"] = (ms, task) => this.#clock.after(ms > 0 ? Math.max(ms, 1e-6) : ms, task);
    const wall = (): number => 1_700_000_000_000 + this.now() + host.wallErrorMs;
    const clock: Clock = { now: () => this.now() - startedAt, after, defer, wall };
    const services = createServices({ name, clock, random, log, ...this.#optionsOf?.(name) });
    services.leaseExpiry.ages.resume(host.ageLog, {
      append: async (lines) => void (host.ageLog += [...lines].join("")),
      replace: async (lines) => void (host.ageLog = [...lines].join("")),
    });
    const replica = await openReplica({
      ...services.replicaOptions,
      node: name as NodeId,
      address,
      clock,
      random,
      store: Object.assign(createMemoryStore(host.disk), { room: () => host.room }),
      transport: this.network.transport(address),
      limits: { ...defaultReplicaLimits, ...payloadLimits(services.valueBytesMax) },
      observe: (event) => {
        if (event.kind === "fatal") throw event.error;
      },
      failpoint: async () => {},
    });
    services.start(replica);
    this.#nodes.set(name, withCaller(services, services.access.anonymous));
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
    await this.until(() => names.every((name) => this.node(name).replica().status().configuration?.epoch === epoch));
  }

  /** Resolves with the time at which the condition first held. Rejects after a virtual minute. */
  async until(condition: () => boolean | Promise<boolean>): Promise<number> {
    for (const endMs = this.now() + 60_000; this.now() < endMs; await this.sleep(50)) {
      if (await condition()) return this.now();
    }
    throw new Error(`the condition did not hold within a virtual minute: ${String(condition)}`);
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      await setImmediate();
      await this.#clock.advance(stepMs);
    }
  }
}
