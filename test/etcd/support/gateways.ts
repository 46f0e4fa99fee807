import {
  type Cluster,
  type GatewayProcess,
  type ManagedProcess,
  resolveGatewayScript,
  startGateway,
} from "@quorate/harness";
import { startProcess } from "./server-process.ts";

/** Runs `quorate-etcd` until the test ends. */
export function spawnQuorateEtcd(args: readonly string[]): ManagedProcess {
  return startProcess(process.execPath, [resolveGatewayScript(), ...args]);
}

/** Starts one gateway for each running node, named after it. */
export function startGateways(cluster: Cluster, flags: readonly string[] = []): Promise<GatewayProcess[]> {
  return Promise.all(
    cluster.runningNodes().map(({ name }) => startGateway(cluster, { node: name, flags: ["--name", name, ...flags] })),
  );
}
