import type { ChildProcess } from "node:child_process";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { withTimeout } from "@quorate/harness/wait";
import { connectEtcd, etcd, type StatusResponse } from "../etcd/api.ts";
import { killAndWait, createTempDir, removeTempDir, spawnChild } from "./cleanup.ts";
import type { StoreCluster, StoreNode, ClusterOptions } from "./cluster.ts";

interface NodeConfig {
  readonly name: string;
  readonly clientUrl: string;
  readonly listenPeerUrl: string;
  readonly peerUrl: string;
}

const READY_WITHIN_MS = 20_000;
const STATUS_MS = 1_000;
const POLL_MS = 50;
const KILL_WITHIN_MS = 5_000;
const LOG_LENGTH_MAX = 1_000;
/** Long runs exceed the default quota of 2 GiB, because etcd keeps old revisions. The quota has no other effect. */
const QUOTA_BYTES = 8 * 1024 ** 3;

/** Starts etcd nodes e1, e2, … with default settings, including fsync. Resolves when every node reports a leader. */
export async function startEtcd({ members, proxies }: ClusterOptions): Promise<StoreCluster> {
  const folder = await createTempDir("etcd");
  const plans: NodeConfig[] = [];
  for (let index = 0; index < members; index++) plans.push(await allocateNodeConfig(`e${index + 1}`, proxies));
  const initial = plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(",");
  const nodes = plans.map((plan) => startNode(plan, initial, folder));
  for (const { name, pid } of nodes) proxies?.registerProcess(name, pid);
  const close = async (): Promise<void> => {
    await Promise.all(nodes.map(({ child }) => killAndWait(child)));
    await removeTempDir(folder);
  };
  try {
    await withTimeout(
      "etcd to elect a leader",
      READY_WITHIN_MS,
      Promise.race([waitUntilAllReady(nodes), ...nodes.map(rejectOnExit)]),
    );
  } catch (error) {
    const logs = nodes.map((node) => `${node.name}: ${node.log()}`).join("\n");
    await close();
    throw new Error(`etcd did not start: ${String(error)}\n${logs}`, { cause: error });
  }
  return { system: "etcd", nodes, leader: () => findLeader(nodes), close, [Symbol.asyncDispose]: close };
}

type EtcdNode = StoreNode & { readonly child: ChildProcess; log(): string };

async function allocateNodeConfig(name: string, proxies: Network | undefined): Promise<NodeConfig> {
  const peerPort = await freePort();
  const listenPeerUrl = `http://127.0.0.1:${peerPort}`;
  return {
    name,
    clientUrl: `http://127.0.0.1:${await freePort()}`,
    listenPeerUrl,
    peerUrl: (await proxies?.openProxy(name, peerPort)) ?? listenPeerUrl,
  };
}

function startNode({ name, clientUrl, listenPeerUrl, peerUrl }: NodeConfig, initial: string, folder: string): EtcdNode {
  const flags = {
    name,
    "data-dir": join(folder, name),
    "listen-client-urls": clientUrl,
    "advertise-client-urls": clientUrl,
    "listen-peer-urls": listenPeerUrl,
    "initial-advertise-peer-urls": peerUrl,
    "initial-cluster": initial,
    "initial-cluster-state": "new",
    "initial-cluster-token": basename(folder),
    "quota-backend-bytes": String(QUOTA_BYTES),
    logger: "zap",
    "log-outputs": "stderr",
    "log-level": "error",
  };
  const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  const child = spawnChild("etcd", args, { stdio: ["ignore", "ignore", "pipe"], env: envWithoutEtcdVariables() });
  let log = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    log = (log + text).slice(-LOG_LENGTH_MAX);
  });
  const gone = new Promise<void>((resolve) => child.once("close", () => resolve()));
  return {
    name,
    endpoint: clientUrl,
    metricsUrl: `${clientUrl}/metrics`,
    pid: child.pid ?? 0,
    child,
    log: () => log,
    async kill() {
      child.kill("SIGKILL");
      await withTimeout(`${name} to exit`, KILL_WITHIN_MS, gone);
    },
    pause: () => void child.kill("SIGSTOP"),
    resume: () => void child.kill("SIGCONT"),
  };
}

/** etcd reads its flags from `ETCD_*` variables too, so those must not be inherited. */
function envWithoutEtcdVariables(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("ETCD_")));
}

function rejectOnExit({ name, child }: EtcdNode): Promise<never> {
  return new Promise((_, reject) => {
    child.once("close", (code) => reject(new Error(`${name} exited with ${code ?? "a signal"}`)));
    child.once("error", reject);
  });
}

async function waitUntilAllReady(nodes: readonly EtcdNode[]): Promise<void> {
  for (const node of nodes) {
    const { child } = node;
    const isAlive = (): boolean => child.exitCode === null && child.signalCode === null;
    while (isAlive() && [undefined, "0"].includes((await fetchStatus(node))?.leader)) await sleep(POLL_MS);
  }
}

async function findLeader(nodes: readonly EtcdNode[]): Promise<StoreNode> {
  const deadline = performance.now() + READY_WITHIN_MS;
  while (performance.now() < deadline) {
    for (const node of nodes) {
      const status = await fetchStatus(node);
      if (status?.header?.memberId !== undefined && status.header.memberId === status.leader) return node;
    }
    await sleep(POLL_MS);
  }
  throw new Error(`etcd did not elect a leader within ${READY_WITHIN_MS} ms`);
}

async function fetchStatus({ endpoint }: StoreNode): Promise<StatusResponse | undefined> {
  const connection = connectEtcd(endpoint);
  try {
    return await connection.call(etcd.Status, {}, STATUS_MS);
  } catch {
    return undefined;
  } finally {
    connection.close();
  }
}
