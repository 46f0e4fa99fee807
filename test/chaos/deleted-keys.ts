import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, type NodeStatus, QuorateError } from "@quorate/client";
import { type Cluster, startCluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { sameUrlFlags } from "../cluster/support/cluster-fixture.ts";
import { sleepUnlessStopped } from "./faults/processes.ts";

/** The options of the deleted-keys test. */
export interface DeletedKeysOptions {
  readonly keys: number;
  readonly echo: (line: string) => void;
}

const NODES = ["n1", "n2", "n3"];
const WIDTH = 240;
const DISTURB_EVERY_MS = 20_000;
const DOWN_MS = 1_000;
const REPORT_EVERY_MS = 10_000;
/** The minimum time allowed for garbage collection after the last delete. More keys extend it. */
const GC_MIN_MS = 60_000;
const GC_PER_KEY_MS = 2;
const SAMPLE = 200;

/**
 * Creates and deletes `keys` keys while nodes are killed, then waits until no store has any trace of them. Resolves
 * with the violations.
 */
export async function runDeletedKeysTest({ keys, echo }: DeletedKeysOptions): Promise<readonly string[]> {
  const cluster = await startCluster({ names: NODES, flags: ["--request-timeout", "2s"] });
  try {
    const client = connect({ endpoints: cluster.endpoints() });
    const clients = NODES.map((name) => connect({ endpoints: cluster.endpoints(name) }));
    const before = await fetchStatuses(cluster, client);
    echo(`${before.map(({ registers }) => registers).join(", ")} registers before`);
    const startedAt = performance.now();
    const stop = new AbortController();
    const killing = killNodesInTurn(cluster, stop.signal, echo);
    await createAndDelete(clients, keys, (done) =>
      echo(`${done} keys deleted after ${formatElapsedSeconds(startedAt)} s`),
    );
    stop.abort();
    await killing;
    echo(`all ${keys} keys deleted after ${formatElapsedSeconds(startedAt)} s; ${await formatDiskUsage(cluster)}`);
    const base = Math.max(...before.map(({ registers }) => registers));
    const left = await waitForGarbageCollection(cluster, client, base, GC_MIN_MS + keys * GC_PER_KEY_MS, echo);
    echo(`nothing to collect after ${formatElapsedSeconds(startedAt)} s; ${await formatDiskUsage(cluster)}`);
    const problems = [...left, ...(await checkKeysCanBeRecreated(client, keys))];
    for (const one of [client, ...clients]) one.close();
    return problems;
  } finally {
    await cluster.close();
  }
}

/** Kills the nodes in turn, never two at a time. */
async function killNodesInTurn(cluster: Cluster, stop: AbortSignal, echo: (line: string) => void): Promise<void> {
  for (let turn = 0; !stop.aborted; turn++) {
    await sleepUnlessStopped(DISTURB_EVERY_MS, stop);
    if (stop.aborted) return;
    const name = NODES[turn % NODES.length] ?? "";
    echo(`${name} is killed and started again`);
    await cluster.node(name).kill();
    await sleep(DOWN_MS);
    await cluster.start(name, sameUrlFlags(cluster, name));
  }
}

async function createAndDelete(
  clients: readonly Client[],
  keys: number,
  onProgress: (done: number) => void,
): Promise<void> {
  let [done, reportedAt] = [0, performance.now()];
  await mapConcurrently(Array(keys).keys(), WIDTH, async (index) => {
    const client = clients.at(index % clients.length)!;
    await retryUntilAcknowledged(() => client.put(keyAt(index), `value of ${index}`));
    await retryUntilAcknowledged(() => client.delete(keyAt(index)));
    done++;
    if (performance.now() - reportedAt < REPORT_EVERY_MS) return;
    reportedAt = performance.now();
    onProgress(done);
  });
}

/** Retries an idempotent operation after any outcome. An error without an outcome is a bug, and is not retried. */
async function retryUntilAcknowledged<Result>(operation: () => Promise<Result>): Promise<Result> {
  const [attempt] = await eventually(async () => {
    const pending = operation();
    await pending.catch((error: unknown) => {
      if (error instanceof QuorateError) throw error;
    });
    return [pending] as const;
  });
  return await attempt;
}

async function waitForGarbageCollection(
  cluster: Cluster,
  client: Client,
  base: number,
  withinMs: number,
  echo: (line: string) => void,
): Promise<readonly string[]> {
  const until = performance.now() + withinMs;
  for (let reportedAt = 0; ;) {
    const all = await fetchStatuses(cluster, client);
    const waiting = all.filter(({ registers, collection }) => registers > base || collection.waiting > 0);
    if (waiting.length === 0) return [];
    const description = waiting.map((status) => formatStatus(status)).join("; ");
    if (performance.now() > until) return [`not collected within ${withinMs / 1_000} s: ${description}`];
    if (performance.now() - reportedAt > REPORT_EVERY_MS) {
      reportedAt = performance.now();
      echo(description);
    }
    await sleep(250);
  }
}

/** Checks that a sample of the deleted keys is absent and can be created again. */
async function checkKeysCanBeRecreated(client: Client, keys: number): Promise<readonly string[]> {
  const problems: string[] = [];
  const step = Math.max(1, Math.floor(keys / SAMPLE));
  await mapConcurrently(Array(Math.floor(keys / step)).keys(), 16, async (index) => {
    const key = keyAt(index * step);
    if ((await retryUntilAcknowledged(() => client.get(key))) !== undefined) problems.push(`${key} is back`);
    const { revision } = await client.compareAndSet(key, { absent: true }, "again");
    const found = await client.get(key);
    if (found?.revision !== revision) problems.push(`${key} was created again and is gone`);
  });
  return problems;
}

async function fetchStatuses(cluster: Cluster, client: Client): Promise<readonly NodeStatus[]> {
  return await Promise.all(
    cluster.runningNodes().map(({ info }) => retryUntilAcknowledged(() => client.status(info.grpcUrl))),
  );
}

async function formatDiskUsage(cluster: Cluster): Promise<string> {
  const all = await Promise.all(
    cluster.runningNodes().map(async ({ name, directory }) => {
      const files = await readdir(directory);
      // A compaction may delete a file at any time.
      const stats = await Promise.all(files.map((file) => stat(join(directory, file)).catch(() => ({ size: 0 }))));
      return `${name} ${(stats.reduce((sum, { size }) => sum + size, 0) / 1e6).toFixed(1)} MB`;
    }),
  );
  return `on disk: ${all.join(", ")}`;
}

function formatStatus({ member, registers, collection }: NodeStatus): string {
  const blocked = collection.blockedBy.length === 0 ? "" : `, blocked by ${collection.blockedBy.join()}`;
  return `${member} has ${registers} registers, ${collection.waiting} wait${blocked}`;
}

function keyAt(index: number): string {
  return `deleted/${index}`;
}

function formatElapsedSeconds(startedAt: number): string {
  return ((performance.now() - startedAt) / 1_000).toFixed(1);
}
