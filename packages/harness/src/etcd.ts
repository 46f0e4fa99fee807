import { join } from "node:path";
import type { Cluster } from "./cluster.ts";
import { freePort } from "./ports.ts";
import { killOnFailure, type ManagedProcess, type ProcessOptions, spawnProcess } from "./process.ts";

/** A gateway that is serving. */
export interface GatewayProcess extends ManagedProcess {
  readonly url: string;
  /** Kills the gateway if it is running, and starts a new one at the same URL. */
  restart(): Promise<GatewayProcess>;
}

export interface GatewaySettings extends ProcessOptions {
  /** The node that comes first in `--endpoints`. */
  readonly node?: string;
  /** The listen URL. Default: a free port on loopback. */
  readonly url?: string;
  readonly flags?: readonly string[];
  /** The script of another `quorate-etcd`; by default that of this workspace. */
  readonly script?: string | undefined;
  readonly startTimeoutMs?: number;
}

/** The script of the binary `quorate-etcd`, to be run with `process.execPath`. */
export function resolveGatewayScript(): string {
  return join(import.meta.dirname, "../../../apps/etcd/dist/main.js");
}

/** Starts an etcd gateway on the running nodes of a cluster, and resolves when it serves. It ends with the cluster. */
export async function startGateway(
  cluster: Pick<Cluster, "endpoints" | "adopt">,
  settings: GatewaySettings = {},
): Promise<GatewayProcess> {
  const { node, flags = [], script = resolveGatewayScript(), url = `http://127.0.0.1:${await freePort()}` } = settings;
  const args = [script, `--endpoints=${cluster.endpoints(node).join(",")}`, `--listen-client-urls=${url}`, ...flags];
  const gateway = cluster.adopt(spawnProcess(process.execPath, args, { name: `the gateway at ${url}`, ...settings }));
  await killOnFailure(gateway, gateway.waitFor(/^quorate-etcd is ready/m, settings.startTimeoutMs));
  return { ...gateway, url, restart: () => gateway.kill().then(() => startGateway(cluster, { ...settings, url })) };
}

interface EtcdOptions {
  /** The parent of the members' data directories. */
  readonly directory: string;
  readonly program?: string;
  readonly members?: number;
  readonly flags?: readonly string[];
  /** Returns the URL of a proxy for a member's peer port. */
  readonly advertise?: (name: string, peerPort: number) => Promise<string> | undefined;
}

/** The addresses of a member of a real etcd cluster. */
export interface EtcdPlan {
  readonly name: string;
  /** The client URL. */
  readonly url: string;
  readonly peerPort: number;
  readonly peerUrl: string;
}

export type EtcdProcess = ManagedProcess & EtcdPlan;

/** Starts the members e1, e2, … of a real etcd cluster, and does not wait for them. */
export async function spawnEtcd(options: EtcdOptions): Promise<EtcdProcess[]> {
  const { members: length = 1 } = options;
  const plans = await Promise.all(Array.from({ length }, (_, index) => planEtcdMember(`e${index + 1}`, options)));
  return plans.map((plan) => spawnEtcdMember(plan, plans, options));
}

/** Chooses free ports. */
export async function planEtcdMember(name: string, { flags = [], advertise }: EtcdOptions): Promise<EtcdPlan> {
  const scheme = flags.some((flag) => flag.startsWith("--cert-file")) ? "https" : "http";
  const [url, peerPort] = [`${scheme}://127.0.0.1:${await freePort()}`, await freePort()];
  return { name, url, peerPort, peerUrl: (await advertise?.(name, peerPort)) ?? `http://127.0.0.1:${peerPort}` };
}

/** Starts or restarts one member, and does not wait for it. `peers` includes the member itself. */
export function spawnEtcdMember(
  { name, url, peerPort, peerUrl }: EtcdPlan,
  peers: readonly Pick<EtcdPlan, "name" | "peerUrl">[],
  { directory, program = "etcd", flags = [] }: EtcdOptions,
): EtcdProcess {
  const args = [
    `--name=${name}`,
    `--data-dir=${join(directory, name)}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${peers.map((peer) => `${peer.name}=${peer.peerUrl}`).join(",")}`,
  ];
  return { ...spawnProcess(program, [...args, ...flags], { name }), url, peerPort, peerUrl };
}
