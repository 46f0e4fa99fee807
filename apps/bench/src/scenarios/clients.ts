import { type Client, connect } from "@quorate/client";
import type { StoreCluster } from "../clusters/cluster.ts";
import { type QuorateOptions, startQuorate } from "../clusters/quorate.ts";

/** Runs a measurement on a new cluster, with one client per node. */
export async function withCluster(
  options: QuorateOptions,
  measure: (cluster: StoreCluster, clients: readonly Client[]) => Promise<void>,
): Promise<void> {
  await using cluster = await startQuorate(options);
  const clients = cluster.nodes.map(({ endpoint }) => connect({ endpoints: [endpoint] }));
  try {
    await measure(cluster, clients);
  } finally {
    for (const client of clients) client.close();
  }
}

/** Runs `count` copies of a task, spread evenly over the clients. */
export async function runInParallel(
  count: number,
  clients: readonly Client[],
  task: (client: Client) => Promise<void>,
): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, index) => task(clients[index % clients.length] as Client)));
}
