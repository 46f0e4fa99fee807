import { applications, hotTransfersId, starvationId } from "../workloads/applications.ts";
import { contenders } from "../workloads/contenders.ts";
import { atLeast, atMost, type Target } from "./targets.ts";
import { metricQuery, ratioToBaseline } from "./results.ts";

const { etcd3Clients, quorateClients } = contenders;

/** The targets of the application workloads. */
export const applicationTargets: readonly Target[] = [
  ...applications.map(
    ({ id, title, required }): Target => ({
      measure: `${title}: throughput vs etcd`,
      ...atLeast(required, "x"),
      values: ratioToBaseline(id, quorateClients, etcd3Clients),
    }),
  ),
  {
    measure: "transfers among 10 accounts: p99 latency vs etcd",
    ...atMost(1, "x"),
    values: ratioToBaseline(hotTransfersId, quorateClients, etcd3Clients, "p99Ms"),
  },
  {
    measure: "64 clients on 4 keys: longest wait vs etcd",
    ...atMost(1, "x"),
    values: ratioToBaseline(starvationId, quorateClients, etcd3Clients, "longestGapMs"),
  },
  {
    measure: "64 clients on 4 keys: failed operations",
    ...atMost(0, "failed"),
    values: metricQuery(starvationId, quorateClients, "failed"),
  },
];
