import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import type { StoreCluster } from "../clusters/cluster.ts";
import { scrapeMetricTotal, measureUsage } from "../clusters/counters.ts";
import type { Sample } from "../samples/sample.ts";
import { type Cell, recordInterleaved } from "../workloads/cell.ts";
import { runInParallel, withCluster } from "./clients.ts";
import { countErrors } from "../samples/statistics.ts";

/** A workload in which each request makes one instance send a message to another. */
export interface MessageWorkload {
  readonly id: string;
  readonly title: string;
  readonly senders: number;
  readonly receivers: number;
  readonly wantsReply: boolean;
}

/** The message workloads. */
export const messageWorkloads: readonly MessageWorkload[] = [
  { id: "messages/spread", title: "10,000 receivers", senders: 10_000, receivers: 10_000, wantsReply: false },
  { id: "messages/hot", title: "5 receivers", senders: 10_000, receivers: 5, wantsReply: false },
  { id: "messages/replies", title: "5 receivers that reply", senders: 10_000, receivers: 5, wantsReply: true },
  { id: "messages/hot-senders", title: "5 senders", senders: 5, receivers: 10_000, wantsReply: false },
];

/** The names of the two loads in the results. */
export const messageContenders = { messages: "quorate messages", transactions: "quorate transactions" } as const;

/** The name of the cell that measures idle instances. */
export const idleId = "messages/idle";

const IN_FLIGHT = 64;
const DRAINED_WITHIN_MS = 120_000;
const POLL_MS = 25;
const IDLE_MS = 10_000;

const undelivered = "quorate_machine_messages_pending";
/** The gauges of background work that still causes Paxos rounds after the last request has ended. */
const backlogs = [undelivered, "quorate_proposer_pending", "quorate_store_tombstones", "quorate_repair_missing"];

type Operation = (client: Client) => Promise<unknown>;

/** Compares messages, from the request that sends one until it is applied, with transactions on the same two keys. */
export function messageCell({ id, title, senders, receivers, wantsReply }: MessageWorkload): Cell {
  const randomId = (prefix: string, count: number): string => `${prefix}${Math.floor(Math.random() * count)}`;
  const send: Operation = (client) =>
    client.machine("mailbox", randomId("s", senders)).execute("send", { to: randomId("r", receivers), wantsReply });
  const transact: Operation = (client) =>
    client.txn({
      // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
      then: [randomId("s", senders), randomId("r", receivers)].map((key) => ({ put: { key, value: "1" } })),
    });
  return {
    id,
    title: `messages and two-key transactions with ${title}, ${IN_FLIGHT} in flight`,
    run: ({ repetitions, measureMs, warmUpMs, jitWarmUpMs, record }) =>
      withCluster({ members: 3, machine: "mailbox" }, async (cluster, clients) => {
        const loads = [
          { contender: messageContenders.messages, operation: send, each: wantsReply ? 2 : 1 },
          { contender: messageContenders.transactions, operation: transact, each: 1 },
        ];
        for (const { operation } of loads)
          await measureClosedLoop(cluster, clients, operation, 1, warmUpMs + jitWarmUpMs);
        await recordInterleaved({ repetitions, record }, loads, async ({ contender, operation, each }, repetition) => {
          const measured = await measureClosedLoop(cluster, clients, operation, each, measureMs);
          return { contender, repetition, ...measured };
        });
      }),
  };
}

/** Measures an idle cluster before and after this many instances have sent and received a message. */
export function idleCell(instances: number): Cell {
  return {
    id: idleId,
    title: `work of an idle cluster with ${instances} instances`,
    run: ({ record, log }) =>
      withCluster({ members: 3, machine: "mailbox" }, async (cluster, clients) => {
        const empty = await measureIdleUsage(cluster);
        log(`creating ${instances} instances`);
        let next = 0;
        await runInParallel(IN_FLIGHT, clients, async (client) => {
          while (next < instances) {
            const [from, to] = [`i${next++}`, `i${next++}`];
            await client.machine("mailbox", from).execute("send", { to, wantsReply: true });
          }
        });
        const metrics = await measureIdleUsage(cluster);
        record({ contender: "quorate, empty", repetition: 1, metrics: empty, errors: {} });
        record({ contender: "quorate", repetition: 1, metrics, errors: {} });
      }),
  };
}

async function measureIdleUsage(cluster: StoreCluster): Promise<Sample["metrics"]> {
  await waitUntilDrained(cluster, backlogs);
  const countOperations = () => scrapeMetricTotal(cluster, "quorate_proposer_requests_total");
  const before = await countOperations();
  const { rounds, cpuSeconds, seconds } = await measureUsage(cluster, () => sleep(IDLE_MS));
  return {
    roundsPerSecond: rounds / seconds,
    operationsPerSecond: ((await countOperations()) - before) / seconds,
    cpuPerSecondMs: (1_000 * cpuSeconds) / seconds,
  };
}

/** Runs a closed loop for `ms`. The time includes the delivery of all messages that it has sent. */
async function measureClosedLoop(
  cluster: StoreCluster,
  clients: readonly Client[],
  operation: Operation,
  each: number,
  ms: number,
): Promise<Pick<Sample, "metrics" | "errors">> {
  const errors: Record<string, number> = {};
  let [count, drainMs] = [0, 0];
  const { rounds, syncs, cpuSeconds, seconds } = await measureUsage(cluster, async () => {
    const endsAt = performance.now() + ms;
    await runInParallel(IN_FLIGHT, clients, async (client) => {
      while (performance.now() < endsAt) {
        try {
          await operation(client);
          count += each;
        } catch (error) {
          if (!(error instanceof QuorateError)) throw error;
          errors[error.reason] = (errors[error.reason] ?? 0) + 1;
        }
      }
    });
    drainMs = await waitUntilDrained(cluster, [undelivered]);
  });
  const metrics = {
    perSecond: count / seconds,
    drainMs,
    nodeMicros: (1_000_000 * cpuSeconds) / count,
    rounds: rounds / count,
    syncs: syncs / count,
    failed: countErrors(errors),
  };
  return { metrics, errors };
}

/** Waits until each of these gauges in turn is zero on all nodes, and resolves with the time that took. */
async function waitUntilDrained(cluster: StoreCluster, gauges: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  for (const gauge of gauges) {
    while ((await scrapeMetricTotal(cluster, gauge)) > 0) {
      if (performance.now() - startedAt > DRAINED_WITHIN_MS) throw new Error(`${gauge} did not reach 0 in 2 minutes`);
      await sleep(POLL_MS);
    }
  }
  return performance.now() - startedAt;
}
