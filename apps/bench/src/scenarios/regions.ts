import type { Operation } from "../generators/load.ts";
import { sumErrors } from "../samples/statistics.ts";
import type { Suite } from "../suite.ts";
import { type CallerGroup, type GroupCell, deployAtDistances } from "./caller-groups.ts";

/** The regions of the CASPaxos paper: West US 2, West Central US, Southeast Asia. Each has one node, in this order. */
export const regions = ["W2", "WC", "SEA"] as const;

/** As the paper measured them. */
const roundTrips = [21.8, 169, 189.2] as const;

/** The round trip from each region to the nearest other one, in ms. */
export const nearestRoundTripMs = { W2: roundTrips[0], WC: roundTrips[0], SEA: roundTrips[1] } as const;

/** One caller in each region. */
function callers(operation: Operation, keys: number, hasOwnKeys: boolean): readonly CallerGroup[] {
  return regions.map((name, node) => ({ name, operation, keys, hasOwnKeys, callers: 1, nodes: [node] }));
}

const own = (operation: Operation, keys = 1) => callers(operation, keys, true);
const shared = (operation: Operation, keys: number) => callers(operation, keys, false);
const writer = (keys: number): CallerGroup => ({ name: "writer", operation: "put", keys, callers: 1, nodes: [0] });

const workloads: Readonly<Record<string, readonly [title: string, ...groups: CallerGroup[]]>> = {
  put: ["puts of an own key", ...own("put")],
  get: ["gets of an own key", ...own("get")],
  modify: ["read-modify-writes of an own key", ...own("modify")],
  "first-put": ["puts of new keys", ...own("create")],
  "shared-50": ["puts of 50 shared keys", ...shared("put", 50)],
  "shared-1": ["puts of one shared key", ...shared("put", 1)],
  "get-written": ["gets of a key that is being written", ...shared("get", 1), writer(1)],
  list: ["lists of 50 keys", ...shared("all", 50)],
  "list-written": ["lists of 50 keys that are being written", ...shared("all", 50), writer(50)],
  txn: ["transactions that put two own keys", ...own("txn", 2)],
  idempotent: ["idempotent puts of an own key", ...own("idempotent")],
  lock: ["acquiring and releasing an own lock", ...own("lock")],
};

/** One node and one caller in each of three distant regions. etcd runs with its leader in the worst and the best one. */
export const regionsSuite: Suite<GroupCell> = {
  cells: Object.entries(workloads).map(([name, [title, ...groups]]) => ({
    id: `regions/${name}`,
    title: `${title}, from three regions ${roundTrips.join(", ")} ms apart`,
    groups,
  })),
  supports: ["quorate", "etcd", "gateway"],
  // The traffic between standalone gateways would not be delayed.
  except: ["gateway"],
  timing: ({ measureMs }) => ({ repetitions: 1, jitWarmUpMs: 0, warmUpMs: measureMs, measureMs: 2 * measureMs }),
  async deploy(context) {
    const { cluster, ...deployment } = await deployAtDistances(context, roundTrips);
    const { moveLeader } = cluster;
    if (moveLeader === undefined) return deployment;
    const measureWithLeaderIn = async (
      region: (typeof regions)[number],
      ...args: Parameters<typeof deployment.measure>
    ) => {
      await moveLeader(regions.indexOf(region));
      return await deployment.measure(...args);
    };
    return {
      async measure(cell, run) {
        const [worst, best] = [await measureWithLeaderIn("SEA", cell, run), await measureWithLeaderIn("W2", cell, run)];
        const distant = regions.map((name) => [`${name}DistantLeaderMs`, worst.metrics[`${name}MeanMs`] ?? 0] as const);
        return { metrics: { ...best.metrics, ...Object.fromEntries(distant) }, errors: sumErrors([worst, best]) };
      },
    };
  },
};
