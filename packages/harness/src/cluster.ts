import { join } from "node:path";
import { connect, QuorateError } from "@quorate/client";
import { type Certificates, makeCertificates } from "./certificates.ts";
import { createTempDirectory } from "./cleanup.ts";
import { type NodeProcess, type ReadyNode, spawnNode, waitUntilReady } from "./node-process.ts";
import { freePort } from "./ports.ts";
import { formatLastLogLines, type ManagedProcess } from "./process.ts";
import { waitUntilSettled } from "./settle.ts";
import { eventually, hangMs } from "./wait.ts";

export interface ClusterOptions {
  /** The names of the initial members. */
  readonly names: readonly string[];
  /** Flags every node gets, such as `--machines FILE`. */
  readonly flags: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Whether all connections use TLS, with generated certificates. */
  readonly tls?: boolean;
  /** The script of another `quorate`, such as an installed one; by default that of this workspace. */
  readonly script?: string | undefined;
}

/** The settings of one node, besides its flags. */
export interface NodeSettings {
  /** The data directory. Default: a subdirectory of the cluster's, named after the node. */
  readonly directory?: string;
  /** Added to the cluster's environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** The script of another release's `quorate`. */
  readonly script?: string | undefined;
  /** A command that runs the node, such as `unshare`. */
  readonly by?: readonly string[];
  /** If false, only the node's ready line is awaited; for a cluster that cannot settle, or must not yet. */
  readonly settle?: boolean;
}

/** An initial member. */
export interface InitialMember extends NodeSettings {
  readonly name: string;
  /** Added to the cluster's flags. Must not include a bootstrap flag. */
  readonly flags?: readonly string[];
}

/** A set of node processes, with their data in one temporary directory. */
export interface Cluster {
  readonly directory: string;
  /** The TLS options for clients; undefined without TLS. */
  readonly tls: Certificates["client"] | undefined;
  /** The nodes that are still running, in start order. */
  runningNodes(): readonly ReadyNode[];
  /** The most recently started node with this name. Throws if there is none. */
  node(name: string): ReadyNode;
  /** Starts the nodes concurrently; the first forms the cluster and adds the others. Resolves when it has settled. */
  form(...initialMembers: readonly InitialMember[]): Promise<void>;
  /** Starts or restarts a node. Resolves when it is ready and its cluster, if it has one, has settled. */
  start(name: string, flags: readonly string[], settings?: NodeSettings): Promise<ReadyNode>;
  /** Starts a node without waiting for it to become ready. The cluster still stops it and collects its log. */
  spawn(name: string, flags: readonly string[], settings?: NodeSettings): NodeProcess;
  /** Waits until the live members of this node's cluster agree on the epoch and are healthy. */
  settle(name: string, token?: string): Promise<void>;
  /** Includes another process in `logs` and `close`. */
  adopt<Process extends ManagedProcess>(started: Process): Process;
  /** The gRPC URLs of the running nodes, that of `preferred` first. */
  endpoints(preferred?: string): string[];
  /** Stops every process and removes the directory. May be called more than once. */
  close(): Promise<void>;
  /** The last log lines of every node, for error messages. */
  logs(): string;
}

/** Starts a cluster and resolves when every node is a member. On failure it stops the nodes that it started. */
export async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const cluster = await createCluster(options);
  try {
    await cluster.form(...options.names.map((name) => ({ name })));
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

/** Creates a cluster without nodes. Its processes are killed and its directory is removed when this process exits. */
export async function createCluster(options: Omit<ClusterOptions, "names">): Promise<Cluster> {
  const { path: directory, remove } = createTempDirectory("cluster");
  const certificates = options.tls === true ? await makeCertificates(directory, options.script) : undefined;
  const tls = certificates?.client;
  const processes: ManagedProcess[] = [];
  const nodes: ReadyNode[] = [];
  let closed = false;
  const launch = async (name: string, flags: readonly string[], settings?: NodeSettings): Promise<ReadyNode> => {
    const hasUrl = [...options.flags, ...flags].some((flag) => flag.startsWith("--listen-url"));
    const url = hasUrl
      ? []
      : ["--listen-url", `${tls === undefined ? "http" : "https"}://127.0.0.1:${await freePort()}`];
    return await waitUntilReady(cluster.spawn(name, [...url, ...flags], settings));
  };
  const cluster: Cluster = {
    directory,
    tls,
    runningNodes: () => nodes.filter((node) => node.running()),
    node(name) {
      const found = nodes.findLast((node) => node.name === name);
      if (found === undefined) throw new Error(`no node "${name}" was started`);
      return found;
    },
    adopt(started) {
      processes.push(started);
      if (!closed) return started;
      started.child.kill("SIGKILL");
      throw new Error("the cluster is closed");
    },
    spawn(name, own, settings = {}) {
      const flags = [...(certificates?.flags ?? []), ...options.flags, ...own];
      const [env, script] = [{ ...options.env, ...settings.env }, settings.script ?? options.script];
      return cluster.adopt(spawnNode({ directory: join(directory, name), ...settings, name, flags, env, script }));
    },
    async form(...members) {
      const ready = await Promise.all(
        members.map((one, index) =>
          launch(one.name, [index === 0 ? "--form" : "--standby", ...(one.flags ?? [])], one),
        ),
      );
      nodes.push(...ready);
      if (ready.length > 1) await addAllMembers(ready, tls);
      if (members.every(({ settle }) => settle !== false)) await cluster.settle(members[0]?.name ?? "");
    },
    async start(name, flags, settings) {
      const node = await launch(name, flags, settings);
      nodes.push(node);
      if (settings?.settle ?? !flags.some((flag) => /^--(standby|wait-to-join)$/.test(flag)))
        await waitUntilSettled(node, nodes);
      return node;
    },
    settle: (name, token) => waitUntilSettled(cluster.node(name), nodes, token),
    endpoints(preferred) {
      const all = cluster.runningNodes();
      const first = all.filter(({ name }) => name === preferred);
      return [...first, ...all.filter(({ name }) => name !== preferred)].map(({ info }) => info.grpcUrl);
    },
    async close() {
      closed = true;
      // A graceful stop of the other processes would wait for nodes that are gone.
      await Promise.allSettled(processes.map((one) => ("ready" in one ? one.stop() : one.kill())));
      remove();
    },
    logs: () => processes.map((one) => `${one.name}${formatLastLogLines(one.logs())}`).join("\n"),
  };
  return cluster;
}

/** Adds all nodes as members, through the first. */
async function addAllMembers(nodes: readonly ReadyNode[], tls: Cluster["tls"]): Promise<void> {
  const members = nodes.map(({ name, info }) => ({ name, peerUrl: info.grpcUrl }));
  const client = connect({ endpoints: members.slice(0, 1).map(({ peerUrl }) => peerUrl), timeoutMs: hangMs, tls });
  try {
    const result = await eventually(() =>
      client.reconfigure(members).catch((error: unknown) => {
        // A node that has just started may be slow to respond, so retry a rejected change, as a joining node does.
        if (error instanceof QuorateError && error.outcome === "not-applied") throw error;
        return error;
      }),
    );
    if (result instanceof Error) throw result;
    for (const { name, peerUrl } of members)
      await eventually(`${name} to become a member`, async () => (await client.status(peerUrl)).stage === "member");
  } finally {
    client.close();
  }
}
