import { type Client, connect, type NodeStatus } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { longTimeoutFlags } from "./support/flags.ts";
import { shareCluster } from "./support/shared-cluster.ts";

// Tests garbage collection (R14) with real processes, disks and sockets.

const NAMES = ["n1", "n2", "n3"];
const KEYS = Array.from({ length: 2_000 }, (_, index) => `orders/${index}`);
const WIDTH = 256;
/**
 * Only the configuration register remains after garbage collection. This is a constant because a count taken at startup
 * could include a promise left by the first readiness check.
 */
const REGISTERS_LEFT = 1;

const getCluster = shareCluster({ names: NAMES, flags: longTimeoutFlags });

describe("garbage collection of deleted keys", () => {
  it("waits for an unresponsive member, names it in the status and metrics, and completes when it responds", async () => {
    await withClients(async (cluster, clients) => {
      await clientAt(clients, 0).put("key", "value");
      cluster.node("n3").pause();
      await clientAt(clients, 0).delete("key");
      const endpoint = cluster.node("n1").info.grpcUrl;
      const status = () => quorate(["endpoint", "status", "--endpoints", endpoint, "-w", "json"]);
      const blocked = await eventually("a status that names n3", async () => {
        const found = parseStatus((await status()).stdout);
        return found.collection.blockedBy.join() === "n3" ? found : undefined;
      });
      expect(blocked.collection).toEqual({ waiting: 1, blockedBy: ["n3"], collected: 0 });
      const table = await quorate(["endpoint", "status", "--endpoints", endpoint, "-w", "table", "--verbose"]);
      expect(table.stdout).toMatch(/DELETED +\| BLOCKED BY/);
      const metrics = await (await fetch(new URL("/metrics", cluster.node("n1").info.httpUrl))).text();
      expect(metrics).toContain('quorate_gc_blocked{peer="n3"} 1');
      const rest = await (await fetch(new URL("/v1/status", cluster.node("n1").info.httpUrl))).json();
      expect(rest).toMatchObject({ collection: { waiting: 1, blockedBy: ["n3"] } });
      cluster.node("n3").resume();
      await eventually("the collection", () => assertCollected(cluster, clients));
      expect(parseStatus((await status()).stdout).collection).toMatchObject({ waiting: 0, blockedBy: [] });
    });
  });

  it("removes 2,000 deleted keys, and the registers of missing keys that were accessed, from every store", async () => {
    await withClients(async (cluster, clients) => {
      const startedAt = performance.now();
      const client = (key: string): Client => clientAt(clients, key.length);
      await mapConcurrently(KEYS, WIDTH, async (key) => void (await client(key).put(key, "value")));
      // A write is acknowledged once a quorum has it, so the third store may be behind.
      await eventually("the replication of all keys", async () => {
        expect(Math.min(...(await countRegisters(cluster, clients)))).toBeGreaterThanOrEqual(KEYS.length);
        return true;
      });
      await mapConcurrently(KEYS, WIDTH, async (key) => void (await client(`${key}.`).delete(key)));
      const missing = KEYS.slice(0, 500).map((key) => `missing/${key}`);
      await mapConcurrently(missing, WIDTH, async (key) => {
        await client(key).delete(key);
        await client(key).get(key);
      });
      const deletedAt = performance.now();
      await eventually("the collection of all keys", () => assertCollected(cluster, clients));
      const formatSeconds = (ms: number) => (ms / 1_000).toFixed(1);
      const [written, collected] = [deletedAt - startedAt, performance.now() - deletedAt].map(formatSeconds);
      console.log(`${KEYS.length} keys were written and deleted in ${written} s, and collected ${collected} s later`);
      expect(await clientAt(clients, 1).get("orders/7")).toBeUndefined();
      const again = await clientAt(clients, 2).put("orders/7", "again");
      expect(again).toMatchObject({ version: 1, created: true });
    });
  });
});

interface Status {
  readonly collection: { readonly waiting: number; readonly blockedBy: readonly string[]; readonly collected: number };
}

function parseStatus(stdout: string): Status {
  const [found] = JSON.parse(stdout) as readonly Status[];
  if (found === undefined) throw new Error(`there is no status in ${stdout}`);
  return found;
}

async function withClients(body: (cluster: Cluster, clients: readonly Client[]) => Promise<void>): Promise<void> {
  const cluster = getCluster();
  const clients = NAMES.map((name) => connect({ endpoints: [cluster.node(name).info.grpcUrl], timeoutMs: hangMs }));
  try {
    await body(cluster, clients);
  } finally {
    for (const client of clients) client.close();
  }
}

function clientAt(clients: readonly Client[], index: number): Client {
  const client = clients[index % clients.length];
  if (client === undefined) throw new Error("there is no client to pick");
  return client;
}

/** Rejects with every node's garbage collection status while any store has more registers than expected. */
async function assertCollected(cluster: Cluster, clients: readonly Client[]): Promise<true> {
  const found = await fetchStatuses(cluster, clients);
  if (found.every(({ registers }) => registers === REGISTERS_LEFT)) return true;
  const descriptions = found.map(({ member, registers, collection }) =>
    JSON.stringify({ member, registers, collection }),
  );
  throw new Error(`${REGISTERS_LEFT} register is to be left: ${descriptions.join(" ")}`);
}

/** Returns the number of registers in each node's store. */
async function countRegisters(cluster: Cluster, clients: readonly Client[]): Promise<readonly number[]> {
  return (await fetchStatuses(cluster, clients)).map(({ registers }) => registers);
}

async function fetchStatuses(cluster: Cluster, clients: readonly Client[]): Promise<readonly NodeStatus[]> {
  const statusOf = (name: string, index: number) => clientAt(clients, index).status(cluster.node(name).info.grpcUrl);
  return await Promise.all(NAMES.map(statusOf));
}
