import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, QuorateError } from "@quorate/client";
import { type Certificates, makeCertificates } from "./certificates.ts";
import { withTimeout } from "./wait.ts";
import { formatLastLogLines, type NodeProcess, type ReadyNode, spawnNode, waitUntilReady } from "./node-process.ts";
import { freePort } from "./ports.ts";

export interface ClusterOptions {
  /** The names of the initial members. */
  readonly names: readonly string[];
  /** Flags every node gets, such as `--machines FILE`. */
  readonly flags: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Whether all connections use TLS, with generated certificates. */
  readonly tls?: boolean;
}

/** The settings of one node, besides its flags. */
export interface NodeSettings {
  /** The data directory. Default: a subdirectory of the cluster's, named after the node. */
  readonly directory?: string;
  /** Added to the cluster's environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** The script of another release's `quorate`. */
  readonly script?: string | undefined;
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
  /** Starts the nodes concurrently; the first forms the cluster and adds the others. Resolves when all are members. */
  form(...initialMembers: readonly InitialMember[]): Promise<void>;
  /** Starts one more node and resolves when it is ready. */
  start(name: string, flags: readonly string[], settings?: NodeSettings): Promise<ReadyNode>;
  /** Starts a node without waiting for it to become ready. The cluster still stops it and collects its log. */
  spawn(name: string, flags: readonly string[], settings?: NodeSettings): NodeProcess;
  /** The gRPC URLs of the running nodes, that of `preferred` first. */
  endpoints(preferred?: string): string[];
  /** Stops every node and removes the directory. May be called more than once. */
  close(): Promise<void>;
  /** The last log lines of every node, for error messages. */
  logs(): string;
}

const MEMBERS_MS = 60_000;
const POLL_MS = 20;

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
  const directory = await mkdtemp(join(tmpdir(), "quorate-cluster-"));
  const certificates = options.tls === true ? await makeCertificates(directory) : undefined;
  const common = [...(certificates?.flags ?? []), ...options.flags];
  const tls = certificates?.client;
  const processes: NodeProcess[] = [];
  const nodes: ReadyNode[] = [];
  let closed = false;
  const cleanUpAtExit = (): void => {
    for (const node of processes) if (node.running() && node.pid !== undefined) killNow(node.pid);
    rmSync(directory, { recursive: true, force: true });
  };
  process.on("exit", cleanUpAtExit);

  const runningNodes = (): readonly ReadyNode[] => nodes.filter((node) => node.running());
  const spawnTrackedNode = (name: string, flags: readonly string[], settings: NodeSettings = {}): NodeProcess => {
    if (closed) throw new Error("the cluster is closed");
    const node = spawnNode({
      name,
      directory: settings.directory ?? join(directory, name),
      flags: [...common, ...flags],
      env: { ...options.env, ...settings.env },
      script: settings.script,
    });
    processes.push(node);
    return node;
  };
  const withListenUrl = async (flags: readonly string[]): Promise<readonly string[]> => {
    if ([...options.flags, ...flags].some((flag) => flag.startsWith("--listen-url"))) return flags;
    return ["--listen-url", `${tls === undefined ? "http" : "https"}://127.0.0.1:${await freePort()}`, ...flags];
  };
  return {
    directory,
    tls,
    runningNodes,
    node(name) {
      const found = nodes.findLast((node) => node.name === name);
      if (found === undefined) throw new Error(`no node "${name}" was started`);
      return found;
    },
    spawn: spawnTrackedNode,
    async form(...initialMembers) {
      const bootstrapFlag = (index: number) => (index === 0 ? "--form" : "--standby");
      const starting = initialMembers.map(async ({ name, flags = [], ...settings }, index) =>
        waitUntilReady(spawnTrackedNode(name, [bootstrapFlag(index), ...(await withListenUrl(flags))], settings)),
      );
      const ready = await Promise.all(starting);
      nodes.push(...ready);
      if (ready.length > 1)
        await withTimeout("the initial members to form a cluster", MEMBERS_MS, addAllMembers(ready, tls));
    },
    async start(name, flags, settings) {
      const node = await waitUntilReady(spawnTrackedNode(name, await withListenUrl(flags), settings));
      nodes.push(node);
      return node;
    },
    endpoints(preferred) {
      const all = runningNodes();
      const first = all.filter(({ name }) => name === preferred);
      return [...first, ...all.filter(({ name }) => name !== preferred)].map(({ info }) => info.grpcUrl);
    },
    async close() {
      closed = true;
      await Promise.allSettled(processes.filter((one) => one.running()).map((one) => stopNode(one)));
      await rm(directory, { recursive: true, force: true });
      process.off("exit", cleanUpAtExit);
    },
    logs: () => processes.map((node) => `${node.name}${formatLastLogLines(node.logs())}`).join("\n"),
  };
}

/** Adds all nodes as members, through the first. */
async function addAllMembers(nodes: readonly ReadyNode[], tls: Cluster["tls"]): Promise<void> {
  const members = nodes.map(({ name, info }) => ({ name, peerUrl: info.grpcUrl }));
  const client = connect({ endpoints: members.slice(0, 1).map(({ peerUrl }) => peerUrl), timeoutMs: MEMBERS_MS, tls });
  const endMs = performance.now() + MEMBERS_MS;
  try {
    for (let isDone = false; !isDone; ) {
      isDone = await client.reconfigure(members).then(
        () => true,
        (error: unknown) => {
          // A node that has just started may be slow to respond, so retry a rejected change, as a joining node does.
          const isRejected = error instanceof QuorateError && error.outcome === "not-applied";
          if (isRejected && performance.now() < endMs) return false;
          throw error;
        },
      );
    }
    for (const { peerUrl } of members) {
      while ((await client.status(peerUrl)).stage !== "member") await sleep(POLL_MS);
    }
  } finally {
    client.close();
  }
}

async function stopNode(node: NodeProcess): Promise<void> {
  // A paused process would not handle SIGTERM.
  node.resume();
  await node.stop();
}

function killNow(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}
