import type { ManagedProcess } from "@quorate/harness";
import type { Network } from "@quorate/harness/network";

/** The systems that are compared. */
export type System = "quorate" | "etcd";

export interface ClusterOptions {
  readonly members: number;
  /** Routes peer traffic through these proxies. By default the nodes connect directly. */
  readonly proxies?: Network;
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
  readonly system: System;
  readonly nodes: readonly StoreNode[];
  /** Other processes whose CPU time counts as the cluster's. */
  readonly gatewayPids?: readonly number[];
  /** The leader, or the first node if the system has no leader. */
  leader(): Promise<StoreNode>;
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
