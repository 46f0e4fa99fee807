import type { Member, NodeId, Target } from "@quorate/membership";
import { mixBits } from "@quorate/primitives";
import {
  type MemoryDisk,
  type MemoryNetwork,
  createMemoryDisk,
  createMemoryNetwork,
  createMemoryStore,
} from "../memory/index.ts";
import { openReplica } from "../open-replica.ts";
import type { AcceptorStore, Clock, Random, ReplicaEvent, Transport } from "../api/ports.ts";
import type { ReconfigureRequest, Replica, ReplicaLimits, ReplicaOptions } from "../api/replica.ts";
import { realClock } from "./real-clock.test-support.ts";

/** Returns a small deterministic generator. A test prints its seed. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return {
    uint32: () => {
      state = (state + 0x9e3779b9) >>> 0;
      return mixBits(state);
    },
  };
}

export const testLimits: ReplicaLimits = {
  change: {
    probeMs: 1000,
    reachMs: 1500,
    graceMs: 1000,
    retryMs: 50,
    catchUp: "copy",
    copyKeysPerSecond: 1_000_000,
    copyBytesPerSecond: 1_000_000_000,
  },
  keyBytesMax: 1024,
  payloadBytesMax: 1024 * 1024,
  frameBytesMax: 4 * 1024 * 1024,
  pageBytesMax: 64 * 1024,
  pageEntriesMax: 100,
  cachedRegistersBytesMax: 16 * 1024 * 1024,
  cachedPromisesBytesMax: 16 * 1024 * 1024,
  pendingOperationsMax: 10_000,
  roundMs: 300,
  backoffMinMs: 1,
  backoffMaxMs: 50,
  settleMs: 2_000,
  watchMs: 100,
};

export interface TestNode {
  readonly node: NodeId;
  address: string;
  replica: Replica;
  /** The disk from which the next restart opens the store. */
  disk: MemoryDisk;
  readonly events: ReplicaEvent[];
  /** Kills the process without a graceful shutdown. The disk is kept. */
  crash(): void;
  /** Restarts the node, at another address if one is given. */
  restart(address?: string): Promise<void>;
}

export interface TestCluster {
  readonly network: MemoryNetwork;
  readonly nodes: readonly TestNode[];
  node(name: string): TestNode;
  /** Starts a node that is not a member yet. `overrides` replace options of its replica. */
  start(name: string, overrides?: Partial<ReplicaOptions>): Promise<TestNode>;
  /** Like `start`, with a failpoint and a role. */
  add(name: string, failpoint?: ReplicaOptions["failpoint"], role?: "witness"): Promise<TestNode>;
  close(): Promise<void>;
}

/** The wrappers and settings that a test can apply to every node. */
export interface TestClusterOptions
  extends Partial<Pick<ReplicaOptions, "clock" | "firstLevel" | "commands" | "attention" | "delays" | "failpoint">> {
  readonly transport?: (transport: Transport, clock: Clock) => Transport;
  readonly store?: (store: AcceptorStore) => AcceptorStore;
  readonly limits?: Partial<ReplicaLimits>;
}

/** Starts nodes on in-memory stores and an in-memory network. The first node forms the cluster and adds the others. */
export async function startTestCluster(
  names: readonly string[],
  seed: number,
  {
    clock = realClock,
    transport = (same) => same,
    store = (same) => same,
    limits = {},
    ...rest
  }: TestClusterOptions = {},
): Promise<TestCluster> {
  const random = seededRandom(seed);
  const network = createMemoryNetwork({ clock });
  const nodes: TestNode[] = [];
  const cluster: TestCluster = {
    network,
    nodes,
    node: (name) => {
      const found = nodes.find(({ node }) => node === name);
      if (found === undefined) throw new Error(`no node ${name}`);
      return found;
    },
    add: (name, failpoint = () => Promise.resolve(), role?: "witness") => cluster.start(name, { failpoint, role }),
    start: async (name, { address = `memory://${name}`, ...overrides } = {}) => {
      const disk = createMemoryDisk();
      const events: ReplicaEvent[] = [];
      const open = (address: string, from: MemoryDisk) =>
        openReplica({
          node: name as NodeId,
          address,
          store: store(createMemoryStore(from)),
          transport: overrides.transport ?? transport(network.transport(address), clock),
          clock,
          random,
          limits: { ...testLimits, ...limits },
          observe: (event) => events.push(event),
          failpoint: () => Promise.resolve(),
          ...overrides,
          ...rest,
        });
      const added: TestNode = {
        node: name as NodeId,
        address,
        events,
        disk,
        replica: await open(address, disk),
        crash: () => {
          network.disconnect(added.address);
          void added.replica.close();
        },
        restart: async (moved = added.address) => {
          added.address = moved;
          added.replica = await open(moved, added.disk);
        },
      };
      nodes.push(added);
      return added;
    },
    close: async () => {
      await Promise.all(nodes.map(({ replica }) => replica.close()));
    },
  };
  for (const name of names) await cluster.start(name);
  await formCluster(cluster);
  return cluster;
}

/** Makes the first node form a cluster and add the others. */
export async function formCluster({ nodes }: TestCluster): Promise<void> {
  const [first] = nodes;
  if (first === undefined) return;
  await first.replica.form();
  if (nodes.length > 1) await reconfigure(first, nodes);
}

/**
 * Returns the members of the latest configuration if it is stable and all of them have adopted it, and otherwise none.
 */
export function agreedMembers(nodes: readonly TestNode[]): readonly TestNode[] {
  const latest = nodes
    .map(({ replica }) => replica.status().configuration)
    .reduce((a, b) => ((a?.epoch ?? 0) >= (b?.epoch ?? 0) ? a : b));
  if (latest?.kind !== "stable") return [];
  const members = nodes.filter(({ node }) => latest.members.some((member) => member.node === node));
  return members.every(({ replica }) => replica.status().configuration?.id === latest.id) ? members : [];
}

export function toTargets(nodes: readonly Pick<Member, "node" | "address">[]): readonly Target[] {
  return nodes.map(({ node, address }) => ({ node, address }));
}

/** Changes the members to exactly these nodes, with `by` as the coordinator. */
export function reconfigure(by: TestNode, to: readonly TestNode[], replace: readonly NodeId[] = []): Promise<void> {
  return changeMembersTo(by, toTargets(to), { replace });
}

/** Changes the members to `target`, with `by` as the coordinator. */
export async function changeMembersTo(
  by: TestNode,
  target: readonly Target[],
  options: Partial<ReconfigureRequest> = {},
  deadline: number = Number.POSITIVE_INFINITY,
): Promise<void> {
  const request = { target, replace: [], expectedEpoch: undefined, dryRun: false, ...options };
  await by.replica.reconfigure(request, () => {}, deadline);
}
