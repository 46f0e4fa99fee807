import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { defaultMembers, leaderFirst, type StoreCluster, type StoreNode } from "../clusters/cluster.ts";
import { startStore } from "../clusters/start.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { type Load, type LoadReport, VALUE_BYTES } from "../generators/load.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Run, Suite } from "../suite.ts";
import type { System } from "../systems.ts";

/** One key, because writes to unaffected keys would hide the pause of an affected one. */
const keys = { prefix: "failover", count: 1 };
const putsPerNodeAndSecond = 100;

/** The load at the surviving nodes, before and after a node is killed. */
type Kill = Readonly<Record<"before" | "after", LoadReport>>;

/** Kills each node in turn, on a new cluster, and measures how long the other nodes acknowledge no write. */
export const failoverSuite: Suite = {
  cells: [{ id: "failover", title: "longest pause in writes when any one of three nodes is killed" }],
  supports: ["quorate", "etcd"],
  timing: () => ({ jitWarmUpMs: 0, measureMs: 5_000 }),
  deploy: async ({ system }) => ({
    async measure(_cell, run) {
      const kills: Kill[] = [];
      const metrics: Record<string, number> = {};
      for (let index = 0; index < defaultMembers; index++) {
        const kill = await killUnderLoad(system, index, run);
        kills.push(kill);
        metrics[`node${index + 1}PauseMs`] = kill.after.longestGapMs;
      }
      metrics["longestPauseMs"] = Math.max(...kills.map(({ after }) => after.longestGapMs));
      metrics["baselinePauseMs"] = Math.max(...kills.map(({ before }) => before.longestGapMs));
      return { metrics, errors: sumErrors(kills.flatMap(({ before, after }) => [before, after])) };
    },
  }),
};

async function killUnderLoad(system: System, index: number, run: Run): Promise<Kill> {
  await using cluster = await startStore(system);
  const victim = (await sortByRole(cluster))[index];
  if (victim === undefined) throw new Error(`the cluster has no node ${index + 1}`);
  const survivors = cluster.nodes.filter((node) => node !== victim);
  await using atVictim = await startGenerator([driverOptions(system, "grpc-js", [victim])]);
  await using atSurvivors = await startGenerator(survivors.map((node) => driverOptions(system, "grpc-js", [node])));
  // The rate is fixed, because a sequential client whose request is lost would measure its own timeout.
  const loadFor = (nodes: number): Load => {
    const pace = { kind: "paced", perSecond: nodes * putsPerNodeAndSecond } as const;
    return { ...run, operation: "put", keys, valueBytes: VALUE_BYTES, pace, measureMs: 2 * run.measureMs + hangMs };
  };
  const kill = async (): Promise<void> => {
    await sleep(run.warmUpMs + run.measureMs);
    atSurvivors.startInterval();
    await victim.kill();
    atVictim.stop();
    await sleep(run.measureMs);
    atSurvivors.stop();
  };
  // The victim writes first, because quorate forwards writes to the node that last wrote the key.
  await atVictim.preload(keys, VALUE_BYTES);
  const [[before, after]] = await Promise.all([
    atSurvivors.run(loadFor(survivors.length)),
    atVictim.run(loadFor(1)),
    kill(),
  ]);
  if (after === undefined) throw new Error("the node was killed before the warm-up ended");
  return { before, after };
}

/**
 * Orders the nodes so that an index means the same role in every cluster. The first is etcd's leader, or the voter with
 * the lowest store ID, at which quorate runs contended writes.
 */
async function sortByRole(cluster: StoreCluster): Promise<readonly StoreNode[]> {
  if (cluster.system === "etcd") return await leaderFirst(cluster);
  const client = connect({ endpoints: cluster.nodes.map(({ endpoint }) => endpoint) });
  const identified = cluster.nodes.map(async (node) => ({ node, id: (await client.status(node.endpoint)).storeId }));
  const nodes = await Promise.all(identified).finally(() => client.close());
  return nodes.toSorted((one, other) => (one.id < other.id ? -1 : 1)).map(({ node }) => node);
}
