import { join } from "node:path";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { root } from "../../../tools/workspace.ts";
import { type ServerProcess, startProcess } from "./server-process.ts";

/** A gateway that is serving. */
export interface GatewayProcess extends ServerProcess {
  readonly url: string;
  /** Kills the gateway if it is running, and starts a new one at the same URL. */
  restart(): Promise<GatewayProcess>;
}

export interface GatewaySettings {
  /** The node that comes first in `--endpoints`. */
  readonly node?: string;
  /** The listen URL. Default: a free port on loopback. */
  readonly url?: string;
  readonly flags?: readonly string[];
  readonly startTimeoutMs?: number;
}

/** Runs `quorate-etcd` from source until the test ends. */
export function spawnQuorateEtcd(args: readonly string[]): ServerProcess {
  return startProcess(process.execPath, ["--conditions=@quorate/source", join(root, "apps/etcd/src/main.ts"), ...args]);
}

/** Starts a gateway on the running nodes of a cluster, and resolves when it serves. */
export async function startGateway(cluster: Cluster, settings: GatewaySettings = {}): Promise<GatewayProcess> {
  const { node, flags = [], url = `http://127.0.0.1:${await freePort()}` } = settings;
  const endpoints = cluster.endpoints(node).join(",");
  const gateway = spawnQuorateEtcd([`--endpoints=${endpoints}`, `--listen-client-urls=${url}`, ...flags]);
  await gateway.waitFor(/^quorate-etcd is ready/m, settings.startTimeoutMs);
  const restart = async (): Promise<GatewayProcess> => {
    await gateway.kill();
    return await startGateway(cluster, { ...settings, url });
  };
  return { ...gateway, url, restart };
}

/** Starts one gateway for each running node, named after it. */
export function startGateways(cluster: Cluster, flags: readonly string[] = []): Promise<GatewayProcess[]> {
  return Promise.all(
    cluster.runningNodes().map(({ name }) => startGateway(cluster, { node: name, flags: ["--name", name, ...flags] })),
  );
}
