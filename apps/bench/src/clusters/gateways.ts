import { createTempDirectory, startGateway, startMembers } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import type { System } from "../systems.ts";
import { type ClusterOptions, type StoreCluster, type StoreNode, toStoreNode } from "./cluster.ts";
import { startQuorate } from "./quorate.ts";

/** Starts a quorate cluster with an etcd gateway beside each node. The endpoints are those of the gateways. */
export async function startGateways(system: System, options: ClusterOptions): Promise<StoreCluster> {
  const cluster = await startQuorate(system, options);
  const gatewayPids: number[] = [];
  const nodes: StoreNode[] = [];
  try {
    for (const node of cluster.nodes) {
      const flags = ["--name", node.name, "--log-level", "error"];
      const ownNode = { adopt: cluster.adopt, endpoints: () => [node.endpoint] };
      const { pid = 0, url } = await startGateway(ownNode, { flags, stdio: ["ignore", "pipe", "inherit"] });
      gatewayPids.push(pid);
      nodes.push({ ...node, endpoint: url });
    }
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return { ...cluster, nodes, gatewayPids, leader: () => findWriter(nodes) };
}

/** Starts three `quorate-etcd --data-dir` processes, each of which is a node and its gateway. */
export async function startMemberCluster(): Promise<StoreCluster> {
  const { path: directory, remove } = createTempDirectory("bench-members");
  const members = await startMembers({ directory, flags: ["--log-level=error"] });
  const nodes = members.map((member) => toStoreNode(member, member.url, member.url));
  const close = (): Promise<void> => Promise.all(nodes.map((node) => node.kill())).then(remove);
  return { system: "quorate", nodes, leader: () => findWriter(nodes), close, [Symbol.asyncDispose]: close };
}

async function findWriter(nodes: readonly StoreNode[]): Promise<StoreNode> {
  for (const node of nodes) {
    const response = await fetch(`${node.endpoint}/metrics`, { signal: AbortSignal.timeout(hangMs) });
    if (/^etcd_server_is_leader 1$/m.test(await response.text())) return node;
  }
  throw new Error("no gateway has written the log");
}
