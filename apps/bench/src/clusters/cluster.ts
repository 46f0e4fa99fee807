/** The systems that are compared. */
export type System = "quorate" | "etcd";

/** One node process of a cluster under test. */
export interface StoreNode {
  readonly name: string;
  /** The client URL, `http://127.0.0.1:port`. */
  readonly endpoint: string;
  /** The URL of its Prometheus metrics. */
  readonly metricsUrl: string;
  readonly pid: number;
  /** Sends SIGKILL and waits for the process to exit. */
  kill(): Promise<void>;
  /** Sends SIGSTOP. */
  pause(): void;
  /** Sends SIGCONT. */
  resume(): void;
}

/** A cluster under test: real processes with real disks on this machine. */
export interface StoreCluster {
  readonly system: System;
  readonly nodes: readonly StoreNode[];
  /** The leader, or the first node if the system has no leader. */
  leader(): Promise<StoreNode>;
  /** Stops the nodes and removes their data. */
  close(): Promise<void>;
}

/** Throws if no node has this name. */
export function nodeNamed(cluster: StoreCluster, name: string): StoreNode {
  const found = cluster.nodes.find((node) => node.name === name);
  if (found === undefined) throw new Error(`${cluster.system} has no node ${name}`);
  return found;
}
