import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { getNodeByName } from "../clusters/cluster.ts";
import { type QuorateCluster, startQuorate } from "../clusters/quorate.ts";
import { driverOptions } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { VALUE_BYTES } from "../generators/load.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Suite } from "../suite.ts";

const KEYS = { prefix: "repair", count: 100_000 };
const PER_SECOND = 2_000;
const WARM_UP_MS = 3_000;
/**
 * The intervals of the load: with all members, with one down until it has missed 1,000 writes, and after it rejoins.
 */
const BEFORE_MS = 10_000;
const DOWNTIME_MS = 500;
const DURING_MS = 10_000;
const START_MS = 60_000;
const POLL_MS = 100;

/**
 * One of three members misses writes and rejoins while clients put to the others at a fixed rate. The first rejoin has
 * catch-up disabled, to separate the cost of catch-up from that of process startup.
 */
export const repairSuite: Suite = {
  cells: [{ id: "repair", title: `catch-up of a rejoining member, ${KEYS.count} keys, at ${PER_SECOND} puts/s` }],
  supports: ["quorate"],
  reusesClusters: true,
  timing: () => ({
    jitWarmUpMs: 0,
    warmUpMs: WARM_UP_MS,
    measureMs: BEFORE_MS + 2 * (DOWNTIME_MS + START_MS + DURING_MS),
  }),
  async deploy({ system, onClose }) {
    const cluster = await startQuorate(system);
    onClose(() => cluster.close());
    const generator = await startGenerator([driverOptions(system, "session", cluster.nodes.slice(0, 2))]);
    onClose(() => generator.close());
    await generator.preload(KEYS, VALUE_BYTES);
    const victim = { node: getNodeByName(cluster, "n3") };
    return {
      async measure(_cell, run) {
        const pace = { kind: "paced", perSecond: PER_SECOND } as const;
        const load = generator.run({ ...run, operation: "put", pace, keys: KEYS, valueBytes: VALUE_BYTES });
        const [parts, catchUpMs] = await Promise.all([load, killAndRestartTwice(cluster, victim, generator)]);
        const [before, , unrepaired, away, repaired] = parts;
        if (unrepaired === undefined || away === undefined || repaired === undefined) {
          throw new Error("some measurement intervals of the load are missing");
        }
        const metrics = {
          missed: away.operations,
          catchUpMs,
          beforeP50Ms: before.latencies.p50Ms,
          beforeP99Ms: before.latencies.p99Ms,
          withoutP50Ms: unrepaired.latencies.p50Ms,
          withoutP99Ms: unrepaired.latencies.p99Ms,
          duringP50Ms: repaired.latencies.p50Ms,
          duringP99Ms: repaired.latencies.p99Ms,
        };
        return { metrics, errors: sumErrors(parts) };
      },
    };
  },
};

/** Resolves with the catch-up time of the second rejoin. */
async function killAndRestartTwice(
  cluster: QuorateCluster,
  victim: { node: QuorateCluster["nodes"][number] },
  generator: Generator,
): Promise<number> {
  const killAndRestart = async (isRepaired: boolean) => {
    generator.startInterval();
    await victim.node.kill();
    await sleep(DOWNTIME_MS);
    victim.node = await cluster.restart(victim.node, isRepaired);
    generator.startInterval();
  };
  await sleep(WARM_UP_MS + BEFORE_MS);
  await killAndRestart(false);
  await sleep(DURING_MS);
  await killAndRestart(true);
  const { endpoint } = victim.node;
  const client = connect({ endpoints: [endpoint] });
  try {
    const [catchUpMs] = await Promise.all([waitUntilCaughtUp(client, endpoint), sleep(DURING_MS)]);
    return catchUpMs;
  } finally {
    client.close();
    generator.stop();
  }
}

/** Resolves with the time until the member reports that it has caught up. */
async function waitUntilCaughtUp(client: Client, endpoint: string): Promise<number> {
  const startedAt = performance.now();
  for (;;) {
    const { storeId, standings } = await client.status(endpoint);
    const tookMs = performance.now() - startedAt;
    if (standings.find((standing) => standing.storeId === storeId)?.state === "whole") return tookMs;
    if (tookMs > START_MS) throw new Error(`${endpoint} is still lagging after ${START_MS} ms`);
    await sleep(POLL_MS);
  }
}
