import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import { pidsOf, type StoreCluster } from "../clusters/cluster.ts";
import { scrapeMetricTotal } from "../clusters/counters.ts";
import { measureUsage } from "../clusters/usage.ts";
import { errorLabel } from "../generators/recorder.ts";
import type { Measurement, Metrics } from "../samples/sample.ts";
import { countErrors } from "../samples/statistics.ts";
import type { Suite } from "../suite.ts";
import { deployWithClients, runForEachIndex, runInParallel } from "./clients.ts";

/** A workload in which each request makes one instance send a message to another. */
interface MessageWorkload {
  readonly id: string;
  readonly title: string;
  readonly senders: number;
  readonly receivers: number;
  readonly wantsReply: boolean;
}

const messageWorkloads: readonly MessageWorkload[] = [
  { id: "messages/spread", title: "10,000 receivers", senders: 10_000, receivers: 10_000, wantsReply: false },
  { id: "messages/hot", title: "5 receivers", senders: 10_000, receivers: 5, wantsReply: false },
  { id: "messages/replies", title: "5 receivers that reply", senders: 10_000, receivers: 5, wantsReply: true },
  { id: "messages/hot-senders", title: "5 senders", senders: 5, receivers: 10_000, wantsReply: false },
];

const IN_FLIGHT = 64;
const DRAINED_WITHIN_MS = 120_000;
const POLL_MS = 25;

const undelivered = "quorate_machine_messages_pending";
/** The gauges of background work that still causes Paxos rounds after the last request has ended. */
const backlogs = [undelivered, "quorate_proposer_pending", "quorate_store_tombstones", "quorate_repair_missing"];

type Operation = (client: Client) => Promise<unknown>;

/** Compares messages, from the request that sends one until it is applied, with transactions on the same two keys. */
export const messageSuites: readonly Suite[] = messageWorkloads.map(messageSuite);

function messageSuite({ id, title, senders, receivers, wantsReply }: MessageWorkload): Suite {
  const randomId = (prefix: string, count: number): string => `${prefix}${Math.floor(Math.random() * count)}`;
  const send: Operation = (client) =>
    client.machine("mailbox", randomId("s", senders)).execute("send", { to: randomId("r", receivers), wantsReply });
  const transact: Operation = (client) =>
    client.txn({
      // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
      then: [randomId("s", senders), randomId("r", receivers)].map((key) => ({ put: { key, value: "1" } })),
    });
  return {
    cells: [{ id, title: `messages and two-key transactions with ${title}, ${IN_FLIGHT} callers` }],
    supports: ["quorate"],
    variants: ["messages", "transactions"],
    reusesClusters: true,
    async deploy(context) {
      const { cluster, clients } = await deployWithClients(context, { machine: "mailbox" });
      const [operation, each] = context.variant === "messages" ? [send, wantsReply ? 2 : 1] : [transact, 1];
      return { measure: (_cell, { measureMs }) => measureClosedLoop(cluster, clients, operation, each, measureMs) };
    },
  };
}

/** Compares an empty idle cluster with one in which this many instances have sent and received a message. */
export function idleSuite(instances: number): Suite {
  return {
    cells: [{ id: "messages/idle", title: `work of an idle cluster with ${instances} instances` }],
    supports: ["quorate"],
    variants: ["empty", "populated"],
    timing: () => ({ repetitions: 1, jitWarmUpMs: 0, measureMs: 10_000 }),
    async deploy(context) {
      const { cluster, clients } = await deployWithClients(context, { machine: "mailbox" });
      const pairs = context.variant === "populated" ? instances / 2 : 0;
      await runForEachIndex(pairs, IN_FLIGHT, clients, (client, pair) =>
        client.machine("mailbox", `i${2 * pair}`).execute("send", { to: `i${2 * pair + 1}`, wantsReply: true }),
      );
      return {
        measure: async (_cell, run) => ({ metrics: await measureIdleUsage(cluster, run.measureMs), errors: {} }),
      };
    },
  };
}

async function measureIdleUsage(cluster: StoreCluster, ms: number): Promise<Metrics> {
  await waitUntilDrained(cluster, backlogs);
  const countOperations = () => scrapeMetricTotal(cluster, "quorate_proposer_requests_total");
  const before = await countOperations();
  const { seconds, per } = await measureUsage(pidsOf(cluster), cluster, () => sleep(ms));
  const { rounds = Number.NaN, nodeMicros = Number.NaN } = per(seconds);
  return {
    roundsPerSecond: rounds,
    operationsPerSecond: ((await countOperations()) - before) / seconds,
    cpuPerSecondMs: nodeMicros / 1_000,
  };
}

/** Runs a closed loop for `ms`. The time includes the delivery of all messages that it has sent. */
export async function measureClosedLoop(
  cluster: StoreCluster,
  clients: readonly Client[],
  operation: Operation,
  each: number,
  ms: number,
): Promise<Measurement> {
  const errors: Record<string, number> = {};
  let [count, drainMs] = [0, 0];
  const { seconds, per } = await measureUsage(pidsOf(cluster), cluster, async () => {
    const endsAt = performance.now() + ms;
    await runInParallel(IN_FLIGHT, clients, async (client) => {
      while (performance.now() < endsAt) {
        try {
          await operation(client);
          count += each;
        } catch (error) {
          errors[errorLabel(error)] = (errors[errorLabel(error)] ?? 0) + 1;
        }
      }
    });
    drainMs = await waitUntilDrained(cluster, [undelivered]);
  });
  return { metrics: { perSecond: count / seconds, drainMs, ...per(count), failed: countErrors(errors) }, errors };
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
