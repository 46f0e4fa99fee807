import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { nodeNamed } from "../clusters/cluster.ts";
import { type QuorateCluster, startQuorate } from "../clusters/quorate.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { latenciesOf } from "../generators/recorder.ts";
import type { Sample } from "../samples/sample.ts";
import type { Cell } from "../workloads/cell.ts";

export const repairId = "repair";

const KEYS = { prefix: "repair", count: 100_000 };
const VALUE_BYTES = 128;
const PER_SECOND = 2_000;
const FILL_IN_FLIGHT = 1_024;
const FILL_MS = 260_000;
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
export function repairCell(): Cell {
  return {
    id: repairId,
    title: `catch-up of a rejoining member, ${KEYS.count} keys of ${VALUE_BYTES} B, at ${PER_SECOND} puts/s`,
    async run({ repetitions, note, log }) {
      const cluster = await startQuorate({ members: 3 });
      let generator: Generator | undefined;
      try {
        const endpoints = ["n1", "n2"].map((name) => nodeNamed(cluster, name).endpoint);
        generator = await startGenerator([{ kind: "session", endpoints }]);
        log(`writing ${KEYS.count} keys`);
        const preload = { what: "put", keys: KEYS, valueBytes: VALUE_BYTES, inFlight: FILL_IN_FLIGHT } as const;
        await generator.preload({ ...preload, withinMs: FILL_MS });
        const samples: Sample[] = [];
        const victim = { node: nodeNamed(cluster, "n3") };
        for (let repetition = 1; repetition <= repetitions; repetition++) {
          const load = generator.run({
            operation: "put",
            pace: { kind: "paced", perSecond: PER_SECOND },
            keys: KEYS,
            valueBytes: VALUE_BYTES,
            seed: repetition,
            warmUpMs: WARM_UP_MS,
            measureMs: BEFORE_MS + 2 * (DOWNTIME_MS + START_MS + DURING_MS),
          });
          const [parts, wholeMs] = await Promise.all([load, killAndRestartTwice(cluster, victim, generator)]);
          const [before, , unrepaired, away, repaired] = parts;
          if (before === undefined || unrepaired === undefined || away === undefined || repaired === undefined) {
            throw new Error("some measurement intervals of the load are missing");
          }
          const [first, without, during] = [before, unrepaired, repaired].map(latenciesOf);
          const metrics = {
            missed: away.operations,
            wholeMs,
            beforeP50Ms: first?.p50Ms ?? Number.NaN,
            beforeP99Ms: first?.p99Ms ?? Number.NaN,
            withoutP50Ms: without?.p50Ms ?? Number.NaN,
            withoutP99Ms: without?.p99Ms ?? Number.NaN,
            duringP50Ms: during?.p50Ms ?? Number.NaN,
            duringP99Ms: during?.p99Ms ?? Number.NaN,
          };
          const errors = Object.assign({}, ...parts.map((part) => part.errors)) as Record<string, number>;
          const sample = { contender: "quorate", repetition, metrics, errors };
          note(sample);
          samples.push(sample);
        }
        return samples;
      } finally {
        await generator?.close();
        await cluster.close();
      }
    },
  };
}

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
    const [wholeMs] = await Promise.all([waitUntilCaughtUp(client, endpoint), sleep(DURING_MS)]);
    return wholeMs;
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
