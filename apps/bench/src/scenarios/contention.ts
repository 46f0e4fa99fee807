import type { Operation } from "../generators/load.ts";
import type { Suite } from "../suite.ts";
import { type CallerGroup, type GroupCell, type RoundTrips, deployAtDistances } from "./caller-groups.ts";

const networks: Readonly<Record<string, RoundTrips>> = {
  lan: [0, 0, 0],
  "80ms": [80, 80, 80],
  "one-distant": [0, 80, 80],
};

function group(callers: number, operation: Operation, keys: number): CallerGroup {
  return { name: operation, operation, callers, keys, nodes: [0, 1, 2] };
}

const workloads: Readonly<Record<string, readonly [title: string, ...groups: CallerGroup[]]>> = {
  transfers: ["transfers among 10 accounts", group(12, "transfer", 10)],
  mixed: ["transfers, gets and puts of 10 keys", group(6, "transfer", 10), group(3, "get", 10), group(3, "put", 10)],
  snapshots: ["transfers and snapshots of 10 keys", group(9, "transfer", 10), group(3, "snapshot", 10)],
  updates: ["transaction functions that rewrite one key", { ...group(12, "transfer", 1), accounts: 1 }],
  puts: ["puts of one key", group(12, "put", 1)],
  lease: ["puts of 40 keys with one lease", group(12, "leased", 40)],
  // The last on its cluster, because its records expire later.
  idempotent: ["idempotent puts of one key", group(12, "idempotent", 1)],
};

/** Twelve callers compete for a few keys through all three nodes, on each kind of network. */
export const contentionSuites: readonly Suite<GroupCell>[] = Object.entries(networks).map(([network, roundTrips]) => ({
  cells: Object.entries(workloads).map(([name, [title, ...groups]]) => ({
    id: `contention/${network}/${name}`,
    title: `${title}, 12 callers, round trips of ${roundTrips.join(", ")} ms`,
    groups,
  })),
  supports: ["quorate", "etcd"],
  // Across a distance, the nodes mostly wait, and few calls finish.
  timing: ({ measureMs }) => (network === "lan" ? {} : { repetitions: 2, jitWarmUpMs: 0, measureMs: 4 * measureMs }),
  deploy: (context) => deployAtDistances(context, roundTrips),
}));
