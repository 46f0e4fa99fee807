import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { expect, it, onTestFinished } from "vitest";
import { keyAt, prefix } from "../chaos/load/lists.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { readGauges } from "../cluster/support/resources.ts";
import { Callers, formWithAccounts, percentileOf, startTransfers, voters } from "./support/lists/accounts.ts";
import type { ListerOptions, ListerReport, ListerRequest } from "./support/lists/lister.ts";

const keys = 2_500;
const rounds = 5;
const periodMs = 3_000;

/** The periods take turns, so that a change in the speed of the host affects all of them. */
const periods = { "no lists": undefined, "lists without snapshots": false, lists: true } as const;

type List = (request: ListerRequest) => Promise<ListerReport>;

it.for([
  { place: "on one host", roundTripsMs: undefined, shareMin: 0.8 },
  { place: "between regions", roundTripsMs: [30, 70, 90], shareMin: 0.7 },
])("writers keep their throughput beside continuous lists $place", async ({ place, roundTripsMs, shareMin }) => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const urls = await form(cluster, roundTripsMs);
    const clientOf = (at: number): Client => {
      const client = connect({ endpoints: urls.slice(at, at + 1), discovery: false });
      onTestFinished(() => client.close());
      return client;
    };
    const list = startLister({ endpoint: urls[0] ?? "", prefix });
    const writes = await measureWrites([0, 1, 2, 0].map(clientOf), list, place);
    expect.soft((writes.get("lists") ?? 0) / (writes.get("no lists") ?? 0)).toBeGreaterThanOrEqual(shareMin);

    // n3 now writes only outside the range, so it must not delay any write. Transactions could be relayed to it.
    const countPaused = (name: string) =>
      readGauges(cluster, name, ["quorate_list_write_pause_duration_seconds_count"]).then(([count = 0]) => count);
    const before = await Promise.all(voters.map(countPaused));
    let puts = 0;
    await using _inside = new Callers([0, 1, 0, 1, 0, 1, 0, 1].map(clientOf), (client) =>
      client.put(keyAt(puts++ % keys), ""),
    );
    await using outside = new Callers([clientOf(2)], (client) => client.put("other", ""));
    await list({ snapshot: true, forMs: 2 * periodMs });
    const paused = await Promise.all(voters.map(async (name, at) => (await countPaused(name)) - (before[at] ?? 0)));
    console.log(`${place}: ${outside.durationsMs.length} writes outside the range; paused writes: ${paused.join("/")}`);
    expect(paused.map((count) => count > 0)).toEqual([true, true, false]);
  });
});

it("a list of busy keys at a distant voter takes at most three round trips on average", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const urls = await form(cluster, [22, 169, 189]);
    const near = connect({ endpoints: urls.slice(0, 1), discovery: false });
    onTestFinished(() => near.close());
    const distant = connect({ endpoints: urls.slice(2), discovery: false });
    onTestFinished(() => distant.close());
    let puts = 0;
    const put = (client: Client) => client.put(`busy/${puts++ % 50}`, String(puts));
    await Promise.all(Array.from({ length: 50 }, () => put(near)));
    await using _writer = new Callers([near], put);
    const timesMs: number[] = [];
    while (timesMs.length < 30) {
      const startMs = performance.now();
      expect(await Array.fromAsync(distant.list({ prefix: "busy/" }))).toHaveLength(50);
      timesMs.push(Math.round(performance.now() - startMs));
    }
    const averageMs = timesMs.reduce((sum, each) => sum + each) / timesMs.length;
    console.log(`lists at a distant voter: ${averageMs.toFixed(0)} ms on average (${timesMs.join(" ")}), ${puts} puts`);
    expect(averageMs).toBeLessThanOrEqual(3 * 169);
  });
});

/** Forms the cluster, and resolves with the URLs for clients. `roundTripsMs` has n1 to n2, n1 to n3, and n2 to n3. */
async function form(cluster: Cluster, roundTripsMs: readonly number[] | undefined): Promise<readonly string[]> {
  if (roundTripsMs === undefined) {
    await formWithAccounts(cluster, keys);
    return voters.map((name) => cluster.node(name).info.grpcUrl);
  }
  const pids = new Map<number, string>();
  const network = new Network({ namesByPid: () => pids });
  onTestFinished(() => network.close());
  const [urls, flags] = [[] as string[], new Map<string, readonly string[]>()];
  for (const name of voters) {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    urls.push(url);
    flags.set(name, ["--listen-url", url, "--advertise-url", await network.openProxy(name, port)]);
  }
  const pairs = [
    ["n1", "n2"],
    ["n1", "n3"],
    ["n2", "n3"],
  ] as const;
  for (const [at, [one, other]] of pairs.entries()) network.delay(one, other, (roundTripsMs[at] ?? 0) / 2);
  // The network must know a process before it connects to a peer.
  const spawn = cluster.spawn.bind(cluster);
  cluster.spawn = (name, ...rest) => {
    const node = spawn(name, ...rest);
    pids.set(node.pid ?? 0, name);
    return node;
  };
  await formWithAccounts(cluster, keys, (name) => flags.get(name) ?? []);
  return urls;
}

function startLister(workerData: ListerOptions): List {
  const worker = new Worker(join(import.meta.dirname, "support/lists/lister.ts"), { workerData });
  onTestFinished(async () => void (await worker.terminate()));
  return async (request) => {
    worker.postMessage(request, []);
    return (await once(worker, "message"))[0] as ListerReport;
  };
}

/** Resolves with the transfers per second in each kind of period. */
async function measureWrites(clients: readonly Client[], list: List, place: string): Promise<Map<string, number>> {
  await using transfers = startTransfers(clients, keys);
  // This compiles the code of the nodes.
  await list({ snapshot: true, forMs: 3 * periodMs });
  const results = Object.entries(periods).map(([name, snapshot]) => {
    return { name, snapshot, tookMs: 0, writesMs: [] as number[], lists: [] as ListerReport[number][] };
  });
  for (let round = 0; round < rounds; round++) {
    for (const result of results) {
      const [{ snapshot }, startMs, start] = [result, performance.now(), transfers.durationsMs.length];
      if (snapshot === undefined) await sleep(periodMs);
      else result.lists.push(...(await list({ snapshot, forMs: periodMs })));
      result.tookMs += performance.now() - startMs;
      result.writesMs.push(...transfers.durationsMs.slice(start));
    }
  }
  const spread = (samples: readonly number[]) =>
    [0.5, 0.99].map((at) => percentileOf(samples, at).toFixed(0)).join("/");
  return new Map(
    results.map(({ name, snapshot, tookMs, writesMs, lists }) => {
      const [perSecond, torn] = [(1_000 * writesMs.length) / tookMs, lists.filter(({ total }) => total !== 0).length];
      const listsMs = lists.map(({ durationMs }) => durationMs);
      const listed = lists.length === 0 ? "" : `; ${lists.length} lists of ${spread(listsMs)} ms, ${torn} torn`;
      console.log(
        `${place}, ${name}: ${perSecond.toFixed(1)} transfers/s of ${spread(writesMs)} ms (p50/p99)${listed}`,
      );
      if (snapshot === true) expect(torn).toBe(0);
      return [name, perSecond];
    }),
  );
}
