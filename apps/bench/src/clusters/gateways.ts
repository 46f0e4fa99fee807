import { createTempDirectory, planMember, spawnMember, startGateway } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import type { System } from "../systems.ts";
import { type ClusterOptions, type StoreCluster, type StoreNode, defaultMembers, toStoreNode } from "./cluster.ts";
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
export async function startMemberCluster({ proxies }: ClusterOptions): Promise<StoreCluster> {
  const { path: directory, remove } = createTempDirectory("bench-members");
  const planAdvertised = async (_: unknown, index: number) => {
    const plan = await planMember(directory, `m${index + 1}`);
    const advertise = async (url: string) => (await proxies?.openProxy(plan.name, Number(new URL(url).port))) ?? url;
    // Gateways forward writes to each other's client URLs, so these need the delay too.
    return { plan, peerUrl: await advertise(plan.peerUrl), clientUrl: await advertise(plan.url) };
  };
  const plans = await Promise.all(Array.from({ length: defaultMembers }, planAdvertised));
  const peers = plans.map(({ plan, peerUrl }) => `${plan.name}=${peerUrl}`).join();
  const members = plans.map(({ plan, peerUrl, clientUrl }) =>
    spawnMember(plan, [
      `--initial-cluster=${peers}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      "--log-level=error",
    ]),
  );
  const nodes = members.map((member) => toStoreNode(member, member.url, member.url));
  for (const { name, pid } of nodes) proxies?.registerProcess(name, pid);
  const close = (): Promise<void> => Promise.all(nodes.map((node) => node.kill())).then(remove);
  await Promise.all(members.map((member) => member.ready())).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  return { system: "quorate", nodes, leader: () => findWriter(nodes), close, [Symbol.asyncDispose]: close };
}

async function findWriter(nodes: readonly StoreNode[]): Promise<StoreNode> {
  for (const node of nodes) {
    const response = await fetch(`${node.endpoint}/metrics`, { signal: AbortSignal.timeout(hangMs) });
    if (/^etcd_server_is_leader 1$/m.test(await response.text())) return node;
  }
  throw new Error("no gateway has written the log");
}
