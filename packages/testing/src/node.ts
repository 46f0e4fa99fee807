import { setFlagsFromString } from "node:v8";
import { type Current, type NodeId, defaultReplicaLimits, openReplica } from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { type Logger, type Machines, type Services, createServices } from "@quorate/services";
import { RpcServer, inProcessConnection, leasePrefix, machinePrefix } from "@quorate/services/internal";
import { type Network, Owner, type Stream } from "@quorate/simulator/services";
import type { Server } from "./client-network.ts";
import type { Timeline } from "./timeline.ts";

/** What the nodes of a cluster share. */
export interface NodeHost {
  readonly time: Timeline;
  readonly stream: Stream;
  readonly peers: Network;
  readonly machines: Machines;
  readonly log: Logger;
  /** Called when a node stores pending work, a lock or an expiring key, but not when it renews a lease. */
  readonly onWrite: () => void;
  readonly onFailure: (error: unknown) => void;
}

/** One process of a node. */
export interface NodeProcess extends Server {
  readonly services: Services;
  /** The leases in the local store, by register. */
  readonly leases: ReadonlyMap<string, Current>;
}

/** A node: the real services and replica on an in-memory disk, which survives crashes. */
export class TestNode {
  readonly name: string;
  readonly url: string;
  /** Undefined while the node is down or starting. */
  running: NodeProcess | undefined;
  /**
   * The metadata tags of the state machine instances on the disk, by register. They hold the pending alarms, messages
   * and effects.
   */
  readonly tags: Map<string, string> = new Map();
  /** The state machine definitions that the node loads at its next start or reload. */
  machines: Machines;
  readonly #host: NodeHost;
  readonly #disk = createMemoryDisk();
  #ageLog = "";
  #owner: Owner | undefined;
  #starts = 0;

  constructor(name: string, host: NodeHost) {
    this.name = name;
    this.url = `http://${name}:4270`;
    this.#host = host;
    this.machines = host.machines;
  }

  /** Starts a process, unless there is one. Opening the store takes no virtual time. */
  start(): void {
    if (this.#owner !== undefined) return;
    const owner = new Owner(`${this.name} start ${++this.#starts}`);
    this.#owner = owner;
    this.#open(owner).catch((error: unknown) => owner.alive && this.#host.onFailure(error));
  }

  /** Kills the process. Its timers never run, and nothing that it sends arrives. */
  crash(): void {
    if (this.#owner !== undefined) this.#owner.alive = false;
    this.#owner = undefined;
    this.running = undefined;
  }

  async #open(owner: Owner): Promise<void> {
    const { time, stream, peers, log, onWrite, onFailure } = this.#host;
    const { machines } = this;
    const [clock, random] = [time.clockOf(owner), stream.fork(owner.name)];
    const code = { machines, machineSource: { load: async () => this.machines } };
    const services = createServices({ name: this.name, clock, random: random.fork("services"), log, ...code });
    services.leaseExpiry.ages.resume(this.#ageLog, {
      append: async (lines) => void (this.#ageLog += [...lines].join("")),
      replace: async (lines) => void (this.#ageLog = [...lines].join("")),
    });
    const leases = new Map<string, Current>();
    const revisions = new Map<string, string>();
    const { attention } = services.replicaOptions;
    const onStored: typeof attention.stored = (register, current, isOwn) => {
      const isRenewal = current !== undefined && leases.has(register);
      // Storing a Paxos promise is not a change: a node without a quorum stores new ones indefinitely.
      const isChange = revisions.get(register) !== current?.revision;
      setOrDelete(revisions, register, current?.revision);
      if (register.startsWith(machinePrefix)) setOrDelete(this.tags, register, current?.tag);
      if (register.startsWith(leasePrefix)) setOrDelete(leases, register, current && copyOf(current));
      attention.stored(register, current, isOwn);
      if (isChange && !isRenewal && owner.alive) onWrite();
    };
    // Node.js 26 can abort during a fast API call, such as `Buffer.compare` of two small values.
    setFlagsFromString("--no-turbo-fast-api-calls");
    const replica = await openReplica({
      ...services.replicaOptions,
      attention: { ...attention, stored: onStored },
      node: this.name as NodeId,
      address: this.url,
      clock,
      random,
      store: createMemoryStore(this.#disk),
      transport: peers.connect(this.name, this.url, owner),
      limits: defaultReplicaLimits,
      observe: (event) => {
        if (event.kind === "fatal" && owner.alive) onFailure(event.error);
      },
      failpoint: async () => {},
    });
    if (!owner.alive) return;
    // The subscription above does not select keys with a TTL.
    replica.index.subscribe("ttl", () => owner.alive && onWrite());
    services.start(replica);
    const connection = inProcessConnection(new RpcServer(services), { isServing: () => services.health.isServing });
    this.running = { process: owner, services, leases, call: (...args) => connection.call(...args) };
  }
}

function setOrDelete<Value>(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

/** Copies a value, because its payload may be a view of a buffer that is reused. */
function copyOf({ payload, revision, version }: Current): Current {
  return { payload: Uint8Array.from(payload), revision, version };
}
