import { readFileSync } from "node:fs";
import type { Client } from "@quorate/client";
import { type Cluster, httpRequest, type ReadyNode } from "@quorate/harness";
import { mapConcurrently } from "@quorate/primitives";
import type { Counters, Launch } from "./checks.ts";
import icbm from "./machines/icbm.ts";
import type { CounterState } from "./machines/counter.ts";

const READ_WITHIN_MS = 10_000;
const READ_CONCURRENCY = 32;

/** Reads every counter through each node separately, over REST. */
export async function readCounters(
  nodes: readonly ReadyNode[],
  counters: readonly string[],
  tls: Cluster["tls"],
): Promise<Readonly<Record<string, Counters>>> {
  const byNode: Record<string, Counters> = {};
  for (const { name, info } of nodes) {
    const states = await Promise.all(
      counters.map(async (id) => [id, await readCounter(info.httpUrl, id, tls)] as const),
    );
    byNode[name] = Object.fromEntries(states);
  }
  return byNode;
}

/** Reads the states of the missile launch instances, spreading the reads over the clients. */
export async function readLaunches(clients: readonly Client[], ids: readonly string[]): Promise<readonly Launch[]> {
  const launches = await mapConcurrently(ids, READ_CONCURRENCY, async (id, index) => {
    const client = clients[index % clients.length];
    if (client === undefined) throw new Error("at least one client is required to read the launches");
    return { id, state: (await client.machine(icbm, id).get({ timeoutMs: READ_WITHIN_MS })).state };
  });
  return launches.toSorted((one, other) => (one.id < other.id ? -1 : 1));
}

async function readCounter(httpUrl: string, id: string, tls: Cluster["tls"]): Promise<CounterState> {
  const url = `${httpUrl}/v1/machines/counter/${encodeURIComponent(id)}`;
  const [ca, cert, key] = tls === undefined ? [] : [tls.ca, tls.cert, tls.key].map((file) => readFileSync(file));
  const { status, body } = await httpRequest(url, { ca, cert, key, signal: AbortSignal.timeout(READ_WITHIN_MS) });
  if (status !== 200) throw new Error(`GET ${url} returned ${status}: ${body.slice(0, 500)}`);
  return (JSON.parse(body) as { readonly state: CounterState }).state;
}
