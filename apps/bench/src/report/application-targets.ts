import { ratios, series } from "../samples/statistics.ts";
import { applications, hotTransfersId, starvationId } from "../workloads/applications.ts";
import { contenders } from "../workloads/contenders.ts";
import type { Target } from "./targets.ts";

function versusEtcd(cell: string, metric: string): Target["values"] {
  return (results) => {
    const samples = results.get(cell) ?? [];
    return ratios(series(samples, contenders.quorateClients, metric), series(samples, contenders.etcd3Clients, metric));
  };
}

/** The targets of the application workloads. */
export const applicationTargets: readonly Target[] = [
  ...applications.map(
    ({ id, title, required }): Target => ({
      measure: `${title}: throughput vs etcd`,
      sense: "at least",
      required,
      unit: "x",
      values: versusEtcd(id, "perSecond"),
    }),
  ),
  {
    measure: "transfers among 10 accounts: p99 latency vs etcd",
    sense: "at most",
    required: 1,
    unit: "x",
    values: versusEtcd(hotTransfersId, "p99Ms"),
  },
  {
    measure: "64 clients on 4 keys: longest wait vs etcd",
    sense: "at most",
    required: 1,
    unit: "x",
    values: versusEtcd(starvationId, "longestGapMs"),
  },
  {
    measure: "64 clients on 4 keys: failed operations",
    sense: "at most",
    required: 0,
    unit: "failed",
    values: (results) => series(results.get(starvationId) ?? [], contenders.quorateClients, "failed"),
  },
];
