import type { ManagedProcess } from "@quorate/harness";
import type { Network } from "@quorate/harness/network";

/** The size of a cluster unless a cell varies it. */
export const defaultMembers = 3;

export interface ClusterOptions {
  readonly members?: number;
  /** Routes peer traffic through these proxies. By default the nodes connect directly. */
  readonly proxies?: Network | undefined;
}

/** One node process of a cluster under test. */
export interface StoreNode extends Pick<ManagedProcess, "name" | "pause" | "resume"> {
  /** The client URL, `http://127.0.0.1:port`. */
  readonly endpoint: string;
  /** The URL of its Prometheus metrics. */
  readonly metricsUrl: string;
  readonly pid: number;
  /** Sends SIGKILL and waits for the process to exit. */
  kill(): Promise<void>;
}

/** A cluster under test: real processes with real disks on this machine. */
export interface StoreCluster extends AsyncDisposable {
  readonly system: "quorate" | "etcd";
  readonly nodes: readonly StoreNode[];
  /** Other processes whose CPU time and memory count as the cluster's. */
  readonly gatewayPids?: readonly number[];
  /** The leader, or the first node if the system has no leader. */
  leader(): Promise<StoreNode>;
  /** Makes the node with this index the leader. Only etcd has it. */
  readonly moveLeader?: (index: number) => Promise<void>;
  /** Stops the nodes and removes their data. */
  close(): Promise<void>;
}

/** Describes a started process as a node that serves clients at `endpoint`. */
export function toStoreNode(node: ManagedProcess, endpoint: string, httpUrl: string): StoreNode {
  const kill = async (): Promise<void> => void (await node.kill());
  return { ...node, pid: node.pid ?? 0, endpoint, metricsUrl: `${httpUrl}/metrics`, kill };
}

/** Throws if no node has this name. */
export function getNodeByName(cluster: Pick<StoreCluster, "system" | "nodes">, name: string): StoreNode {
  const found = cluster.nodes.find((node) => node.name === name);
  if (found === undefined) throw new Error(`${cluster.system} has no node ${name}`);
  return found;
}

/** The nodes, beginning with the leader, so that results through one node do not depend on an election. */
export async function leaderFirst(cluster: StoreCluster): Promise<readonly StoreNode[]> {
  const leader = await cluster.leader();
  return [leader, ...cluster.nodes.filter((node) => node !== leader)];
}

/** The server processes of a cluster. */
export function pidsOf({ nodes, gatewayPids = [] }: StoreCluster): readonly number[] {
  return [...nodes.map(({ pid }) => pid), ...gatewayPids];
}
