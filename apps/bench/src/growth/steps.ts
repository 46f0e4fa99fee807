import { setTimeout as sleep } from "node:timers/promises";
import type { QuorateError } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { job } from "../machines/backlog.ts";
import type { Metrics } from "../samples/sample.ts";
import { runForEachIndex } from "../scenarios/clients.ts";
import { type SizedCluster, voters } from "./sized-cluster.ts";

/** One operation or background task, on a cluster that keeps the data of the earlier steps. */
export interface Step {
  readonly title: string;
  /** The steps that create its data. */
  readonly needs?: readonly string[];
  run(cluster: SizedCluster, size: number): Promise<Metrics>;
}

const callers = 256;
const dayMs = 86_400_000;
const idleSeconds = 10;
/** More frequent checks would add to the measured CPU time. */
const pollMs = 500;
/** Long enough to kill the nodes before the alarm is due. */
const overdueAlarmMs = 2_000;
const backlog = ["put", "alarms", "effects"];

/** In the order of measurement. */
export const steps: Readonly<Record<string, Step>> = {
  put: calls("N puts of new keys", 1, ({ client }, at) => client.put(`key/${at % 5}/${at}`, createValue())),
  get: { ...calls("N/10 gets", 10, ({ client }, at) => client.get(`key/0/${10 * at}`)), needs: ["put"] },
  list: {
    title: "a list of N keys",
    needs: ["put"],
    run: (cluster, size) => cluster.measure(size, () => expectCount(cluster.client.list({ prefix: "key/" }), size)),
  },
  watch: { title: "a watch of N/5 keys", needs: ["put"], run: watchPrefix },
  "large-watch": {
    title: "a watch of N keys, which may be refused",
    needs: ["put"],
    run: (cluster) => watchOrBeRefused(cluster, ["key/"]),
  },
  "small-watches": {
    title: "N/100 watches that start together, and may be refused",
    needs: ["put"],
    run: (cluster, size) =>
      watchOrBeRefused(
        cluster,
        Array.from({ length: size / 100 }, (_, at) => `key/0/${size / 10 + 5 * at}`),
      ),
  },
  backup: { title: "a backup of N keys", needs: ["put"], run: readBackup },
  alarms: calls("N instances with a sleeping alarm", 1, ({ client }, at) =>
    client.machine(job, `alarm/${at}`).execute("sleep", dayMs),
  ),
  effects: calls("N instances with an effect and no worker", 1, ({ client }, at) =>
    client.machine(job, `effect/${at}`).execute("enqueue"),
  ),
  restart: { title: "an overdue alarm after a restart", needs: backlog, run: (cluster) => restart(cluster, voters) },
  compare: { title: "the restarted voters compare their stores", needs: ["restart"], run: waitForComparison },
  idle: {
    title: "a second without calls",
    needs: ["compare"],
    run: (cluster) => cluster.measure(idleSeconds, () => sleep(1_000 * idleSeconds)),
  },
  degraded: {
    title: "a restart with a voter down and N/10 tombstones, and their collection when it returns",
    needs: backlog,
    run: restartDegraded,
  },
  drain: { title: "a worker runs the N effects", needs: ["effects"], run: drainEffects },
  messages: { title: "N/10 messages", run: deliverMessages },
  ttl: calls("N/10 puts with a TTL", 10, ({ client }, at) => client.put(`ttl/${at}`, createValue(), { ttlMs: dayMs })),
  idempotent: calls("N/10 idempotent puts", 10, ({ client }, at) =>
    client.put(`once/${at}`, createValue(), { idempotencyKey: `once/${at}` }),
  ),
  join: { title: "a fourth voter joins", needs: ["put"], run: addVoter },
};

/** The store cannot compress random bytes. */
function createValue(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(100));
}

/** `call` must be idempotent. It is repeated after a timeout, so that one stall does not discard an hour of steps. */
function calls(title: string, divisor: number, call: (cluster: SizedCluster, at: number) => Promise<unknown>): Step {
  return {
    title,
    async run(cluster, size) {
      let timeouts = 0;
      const callAgain = (at: number, error: unknown) => {
        if ((error as QuorateError).outcome !== "unknown") throw error;
        timeouts++;
        return call(cluster, at);
      };
      const task = () =>
        repeat(cluster, size / divisor, (at) => call(cluster, at).catch((error) => callAgain(at, error)));
      return { ...(await cluster.measure(size / divisor, task)), timeouts };
    },
  };
}

function repeat({ client }: SizedCluster, count: number, call: (at: number) => Promise<unknown>): Promise<void> {
  return runForEachIndex(count, callers, [client], (_, at) => call(at));
}

async function expectCount<Item>(
  items: AsyncIterable<Item>,
  expected: number,
  isCorrect: (item: Item) => boolean = () => true,
) {
  let count = 0;
  for await (const item of items) if (isCorrect(item)) count++;
  if (count !== expected) throw new Error(`expected ${expected} correct entries, got ${count}`);
}

/** Waits until a gauge is 0 on all nodes, for as long as it keeps falling. */
async function waitForZero(cluster: SizedCluster, gauge: string): Promise<void> {
  for (let left = await cluster.readMetric(gauge); left > 0;) {
    const before = left;
    const readIfLower = async () => {
      await sleep(pollMs);
      const now = await cluster.readMetric(gauge);
      return now < before && now;
    };
    left = await eventually(`${gauge} to fall below ${before}`, readIfLower, 5 * hangMs);
  }
}

/** Returns the number of keys that a watch delivers before `synced`. */
async function countInitialKeys(events: AsyncIterator<{ readonly type: string }>): Promise<number> {
  let count = 0;
  for (let next = await events.next(); !next.done && next.value.type !== "synced"; next = await events.next())
    if (next.value.type === "put") count++;
  return count;
}

async function watchPrefix(cluster: SizedCluster, size: number): Promise<Metrics> {
  const events = cluster.client.watch({ prefix: "key/0/" });
  try {
    // The watch stays open until the heap has been measured.
    return await cluster.measure(size / 5, async () => {
      const count = await countInitialKeys(events);
      if (count !== size / 5) throw new Error(`expected ${size / 5} watched keys, got ${count}`);
    });
  } finally {
    events.close();
  }
}

/** Omits the CPU time, because a refusal and a served watch are not the same work. */
async function watchOrBeRefused(cluster: SizedCluster, prefixes: readonly string[]): Promise<Metrics> {
  const watches = prefixes.map((prefix) => cluster.client.watch({ prefix }));
  let refused = 0;
  const countRefusal = (error: unknown): void => {
    if ((error as QuorateError).reason !== "OVERLOADED") throw error;
    refused++;
  };
  try {
    const { nodeMicros: _, ...metrics } = await cluster.measure(watches.length, () =>
      Promise.all(watches.map((events) => countInitialKeys(events).catch(countRefusal))),
    );
    return { ...metrics, served: watches.length - refused, refused };
  } finally {
    for (const events of watches) events.close();
  }
}

function readBackup(cluster: SizedCluster, size: number): Promise<Metrics> {
  return cluster.measure(size, async () => {
    let count = 0;
    for await (const { length } of (await cluster.client.backup()).entries) count += length;
    if (count < size) throw new Error(`expected at least ${size} entries in the backup, got ${count}`);
  });
}

/** Kills the running voters, and restarts them once an alarm is overdue. */
async function restart(cluster: SizedCluster, names: readonly string[]): Promise<Metrics> {
  const instance = cluster.client.machine(job, `overdue/${names.length}`);
  await instance.execute("sleep", overdueAlarmMs);
  await Promise.all([sleep(overdueAlarmMs), ...names.map((name) => cluster.nodes.node(name).kill())]);
  const startedAt = performance.now();
  await cluster.resume(names);
  const url = `${cluster.nodes.node("n1").info.httpUrl}/readyz`;
  await eventually("readiness", async () => (await fetch(url)).ok);
  const readyAt = performance.now();
  // Unlike a transition, a read does not fire the alarm.
  await eventually("the overdue alarm", async () => (await instance.get()).state === 1, 30 * hangMs);
  return { resumeMs: performance.now() - startedAt, afterReadyMs: performance.now() - readyAt };
}

/** A restarted voter reads its whole store to find the writes that it missed (R29), and is not idle until then. */
function waitForComparison(cluster: SizedCluster, size: number): Promise<Metrics> {
  const isHealthy = async (name: string) => (await fetch(`${cluster.nodes.node(name).info.httpUrl}/healthz`)).ok;
  const areAllHealthy = async () => {
    await sleep(pollMs);
    return (await Promise.all(voters.map(isHealthy))).every(Boolean);
  };
  return cluster.measure(size, () => eventually("the voters to catch up", areAllHealthy, 30 * hangMs));
}

async function restartDegraded(cluster: SizedCluster, size: number): Promise<Metrics> {
  await cluster.nodes.node("n3").kill();
  await repeat(cluster, size / 10, (at) => cluster.client.delete(`key/0/${10 * at}`));
  const times = await restart(cluster, ["n1", "n2"]);
  await cluster.resume(["n3"]);
  return { ...times, ...(await cluster.measure(size / 10, () => waitForZero(cluster, "quorate_store_tombstones"))) };
}

async function drainEffects(cluster: SizedCluster, size: number): Promise<Metrics> {
  const { client } = cluster;
  const metrics = await cluster.measure(size, async () => {
    await using _ = client.work(job.name, { run: async () => null }, { concurrency: callers });
    await waitForZero(cluster, "quorate_machine_effects_pending");
  });
  await expectCount(client.list(job, { prefix: "effect/" }), size, ({ state }) => state === 1);
  return metrics;
}

async function deliverMessages(cluster: SizedCluster, size: number): Promise<Metrics> {
  const [{ client }, count] = [cluster, size / 10];
  const metrics = await cluster.measure(count, async () => {
    await repeat(cluster, count, (at) => client.machine(job, `sender/${at}`).execute("send", `receiver/${at}`));
    await waitForZero(cluster, "quorate_machine_messages_pending");
  });
  await expectCount(client.list(job, { prefix: "receiver/" }), count, ({ state }) => state === 1);
  return metrics;
}

async function addVoter(cluster: SizedCluster, size: number): Promise<Metrics> {
  const { info } = await cluster.nodes.start("n4", ["--standby"]);
  return await cluster.measure(size, () => cluster.client.addMember("n4", info.grpcUrl, { timeoutMs: 30 * hangMs }));
}
