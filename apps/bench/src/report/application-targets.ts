import { applications, hotTransfersId, starvationId } from "../workloads/applications.ts";
import { contenders } from "../workloads/contenders.ts";
import type { Target } from "./targets.ts";
import { metricQuery, ratioToBaseline } from "./results.ts";

const { etcd3Clients, quorateClients } = contenders;

/** The targets of the application workloads. */
export const applicationTargets: readonly Target[] = [
  ...applications.map(
    ({ id, title, required }): Target => ({
      measure: `${title}: throughput vs etcd`,
      sense: "at least",
      required,
      unit: "x",
      values: ratioToBaseline(id, quorateClients, etcd3Clients),
    }),
  ),
  {
    measure: "transfers among 10 accounts: p99 latency vs etcd",
    sense: "at most",
    required: 1,
    unit: "x",
    values: ratioToBaseline(hotTransfersId, quorateClients, etcd3Clients, "p99Ms"),
  },
  {
    measure: "64 clients on 4 keys: longest wait vs etcd",
    sense: "at most",
    required: 1,
    unit: "x",
    values: ratioToBaseline(starvationId, quorateClients, etcd3Clients, "longestGapMs"),
  },
  {
    measure: "64 clients on 4 keys: failed operations",
    sense: "at most",
    required: 0,
    unit: "failed",
    values: metricQuery(starvationId, quorateClients, "failed"),
  },
];
