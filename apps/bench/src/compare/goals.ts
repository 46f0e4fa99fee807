import { actorWorkloads } from "./workloads.ts";

/** A bound on the ratio of the first system to a peer: a minimum for throughput, a maximum for latency. */
export interface Goal {
  readonly cell: string;
  readonly peer: string;
  readonly metric: "perSecond" | "p50Ms";
  readonly ratio: number;
}

export const goals: readonly Goal[] = [
  { cell: "gateway/put", peer: "etcd", metric: "perSecond", ratio: 0.8 },
  { cell: "gateway/get", peer: "etcd", metric: "perSecond", ratio: 0.8 },
  { cell: "gateway/put-latency", peer: "etcd", metric: "p50Ms", ratio: 2.5 },
  { cell: "gateway/forwarded-latency", peer: "etcd", metric: "p50Ms", ratio: 2.5 },
  { cell: "actors/workflow-latency", peer: "restate", metric: "p50Ms", ratio: 1 },
  { cell: "actors/workflows", peer: "restate", metric: "perSecond", ratio: 3 },
  ...actorWorkloads.map(({ id }): Goal => ({ cell: id, peer: "0.3.0", metric: "perSecond", ratio: 0.97 })),
];
