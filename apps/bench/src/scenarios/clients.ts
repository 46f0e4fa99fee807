import type { Client } from "@quorate/client";
import { importClient } from "../client-module.ts";
import { type QuorateCluster, type QuorateOptions, startQuorate } from "../clusters/quorate.ts";
import type { DeployContext } from "../suite.ts";

/** Starts a quorate cluster, with one client per node in this process. */
export async function deployWithClients(
  { system, onClose }: DeployContext,
  options: QuorateOptions & { readonly timeoutMs?: number } = {},
): Promise<{ readonly cluster: QuorateCluster; readonly clients: readonly [Client, ...Client[]] }> {
  const cluster = await startQuorate(system, options);
  onClose(() => cluster.close());
  const { connect } = await importClient(system.clientModule);
  const clients: Client[] = cluster.nodes.map(({ endpoint }) =>
    connect({ endpoints: [endpoint], timeoutMs: options.timeoutMs }),
  );
  for (const client of clients) onClose(() => client.close());
  return { cluster, clients: clients as [Client, ...Client[]] };
}

/** Runs `count` copies of a task, spread evenly over the clients. */
export async function runInParallel(
  count: number,
  clients: readonly Client[],
  task: (client: Client) => Promise<void>,
): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, index) => task(clients[index % clients.length] as Client)));
}

/** Runs a task for each index below `count`, with this many callers, spread evenly over the clients. */
export async function runForEachIndex(
  count: number,
  callers: number,
  clients: readonly Client[],
  task: (client: Client, index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  await runInParallel(callers, clients, async (client) => {
    while (next < count) await task(client, next++);
  });
}
