import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

const loadMs = 1_000 * Number(process.env["OVERLOAD_SECONDS"] ?? 60);
const ttlMs = 5_000;
const value = randomBytes(1024 * 1024);

const machine = `import { defineMachine } from "@quorate/machine";
export default defineMachine({
  name: "job",
  initial: 0,
  transitions: { start: { apply: (state, _, { id }) => ({ state, effects: { run: { type: id, timeoutMs: 600_000 } } }) } },
});`;

/** One request of each load. */
const loads = {
  writes: (client: Client, caller: number) =>
    client.put(`large/${caller}`, caller % 4 === 0 ? value : value.subarray(0, 100_000)),
  lists: (client: Client) => client.list({ prefix: "listed/" }).next(),
};

/** Acquires a lease, a lock and an effect. Returns a function that lists those that were lost. */
async function hold(client: Client, name: string): Promise<() => string[]> {
  const [lease, lock] = [await client.lease({ ttlMs }), await client.lock(name, { ttlMs })];
  const started = Promise.withResolvers<AbortSignal>();
  const run = async (_: unknown, { signal }: { readonly signal: AbortSignal }): Promise<void> => {
    started.resolve(signal);
    await once(signal, "abort");
  };
  client.work("job", { [name]: run }, { ttlMs });
  await client.machine("job", name).execute("start");
  const held = Object.entries({ lease, lock, effect: { signal: await started.promise } });
  return () => held.filter(([, { signal }]) => signal.aborted).map(([kind]) => `${kind} of ${name}`);
}

/** Repeats a request for the duration of the load. */
async function repeat(request: () => Promise<unknown>, pauseMs: number) {
  const result = { succeeded: 0, slowestMs: 0, errors: [] as string[] };
  for (const endsAt = performance.now() + loadMs; performance.now() < endsAt; await sleep(pauseMs)) {
    const startedAt = performance.now();
    await request().then(
      () => result.succeeded++,
      (error: unknown) => result.errors.push(String(error)),
    );
    result.slowestMs = Math.max(result.slowestMs, Math.round(performance.now() - startedAt));
  }
  return result;
}

async function startNodes(cluster: Cluster): Promise<void> {
  const file = join(cluster.directory, "job.mjs");
  writeFileSync(file, machine);
  await cluster.form(...["n1", "n2", "n3"].map((name) => ({ name, flags: ["--machines", file] })));
  await cluster.start("s1", ["--role", "standby", "--join", cluster.node("n1").info.grpcUrl], { settle: false });
}

async function expectSurvival(cluster: Cluster, kind: keyof typeof loads): Promise<void> {
  await startNodes(cluster);
  const open = (name: string): Client => {
    const client = connect({ endpoints: [cluster.node(name).info.grpcUrl], discovery: false });
    onTestFinished(() => client.close());
    return client;
  };
  const probe = async (name: string, path: string): Promise<void> => {
    const response = await fetch(cluster.node(name).info.httpUrl + path);
    expect(response.status, await response.text()).toBe(200);
  };
  const clients = { busy: open("n1"), idle: open("n1"), busyRelayed: open("s1"), idleRelayed: open("s1") };
  await Promise.all(
    Array.from({ length: 1_000 }, (_, key) => clients.idle.put(`listed/${key}`, value.subarray(0, 500))),
  );
  await eventually(() => probe("n1", "/healthz"));
  const holders = await Promise.all(Object.entries(clients).map(([name, client]) => hold(client, name)));
  const { id } = await clients.idle.leases.grant(ttlMs);
  const checks: Record<string, () => Promise<unknown>> = {
    renewal: () => clients.busy.leases.keepAlive(id),
    relayedRenewal: () => clients.busyRelayed.leases.keepAlive(id),
    livez: () => probe("n1", "/livez"),
    readyz: () => probe("n1", "/readyz"),
    relayedReadyz: () => probe("s1", "/readyz"),
    healthz: () => probe("n1", "/healthz"),
  };
  const callers = Array.from({ length: 300 }, (_, caller) =>
    repeat(() => loads[kind](caller < 200 ? clients.busy : clients.busyRelayed, caller), 1),
  );
  const checked = await Promise.all(
    Object.entries(checks).map(async ([name, check]) => ({ name, ...(await repeat(check, 500)) })),
  );
  const completed = (await Promise.all(callers)).reduce((sum, { succeeded }) => sum + succeeded, 0);
  const slowest = checked.map(({ name, slowestMs }) => `${name} ${slowestMs} ms`).join(", ");
  console.info(`${completed} ${kind} completed; slowest: ${slowest}`);
  expect([...holders.flatMap((lost) => lost()), ...checked.flatMap(({ errors }) => errors)]).toEqual([]);
  expect(completed).toBeGreaterThan(loadMs / 1_000);
}

it.for(["writes", "lists"] as const)(
  "keeps leases, locks, workers and probes alive during a minute of large %s",
  { timeout: loadMs + 120_000 },
  (kind) => withEmptyCluster({ flags: [] }, (cluster) => expectSurvival(cluster, kind), loadMs + 90_000),
);
