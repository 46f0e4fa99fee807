import type { ActorOperation } from "../actors/load.ts";
import type { Operation } from "../generators/load.ts";

/** The kind of cluster that a workload needs. */
export type Environment =
  | "local"
  /** A round trip between two nodes takes {@link ROUND_TRIP_MS}. */
  | "distant"
  /** Idempotency records expire after {@link RECORD_TTL_MS}. */
  | "expiring";

export const ROUND_TRIP_MS = 100;
export const RECORD_TTL_MS = 5_000;

/** A cell of a comparison. */
export interface Workload {
  readonly id: string;
  readonly title: string;
  readonly environment: Environment;
  readonly operation: Operation;
  /** The number of keys that are written beforehand. */
  readonly keys: number;
  readonly callers: number;
  /** The number of nodes that have a client. */
  readonly clients: 1 | 3;
  /** The index of the first node that has a client. Default: 0, the leader. */
  readonly firstNode?: number;
}

function defineWorkload(id: string, what: string, load: Omit<Workload, "id" | "title">): Workload {
  const callers = load.callers === 1 ? "sequential" : `${load.callers} callers`;
  const nodes = load.clients === 1 ? "one node" : "three nodes";
  const links = load.environment === "distant" ? `, ${ROUND_TRIP_MS} ms round trips` : "";
  return { id, title: `${what}, ${callers}, through ${nodes}${links}`, ...load };
}

const busy = { environment: "local", keys: 3_000, callers: 48, clients: 3 } as const;
const sequential = { environment: "local", keys: 300, callers: 1, clients: 1 } as const;
const transfers = { ...busy, operation: "transfer" } as const;
const contended = { ...transfers, keys: 10, callers: 12 } as const;
const idempotent = { ...busy, operation: "idempotent", keys: 1 } as const;
const firstPut = { ...sequential, operation: "create", keys: 0 } as const;
const txn = { ...sequential, operation: "txn" } as const;
const distant = { environment: "distant" } as const;
const hotTxns = { ...contended, ...distant, operation: "txn" } as const;

/** In the order of measurement. Idempotent puts are the last on their cluster, because their records expire later. */
export const workloads: readonly Workload[] = [
  defineWorkload("plain/put", "puts of 3,000 keys", { ...busy, operation: "put" }),
  defineWorkload("plain/get", "gets of 3,000 keys", { ...busy, operation: "get" }),
  defineWorkload("cost/gets-and-puts", "two gets and two puts", { ...busy, operation: "gets-and-puts" }),
  defineWorkload("cost/transfers-one-node", "transfers among 3,000 accounts", { ...transfers, clients: 1 }),
  defineWorkload("cost/txn", "transactions that put two keys", txn),
  defineWorkload("cost/transfer", "transfers among 300 accounts", { ...sequential, operation: "transfer" }),
  defineWorkload("core/transfers-3000", "transfers among 3,000 accounts", transfers),
  defineWorkload("core/transfers-10", "transfers among 10 accounts", contended),
  defineWorkload("core/first-put", "puts of new keys", firstPut),
  defineWorkload("core/idempotent", "idempotent puts of one key", idempotent),
  defineWorkload("distant/txn", "transactions that put two keys", { ...txn, ...distant }),
  defineWorkload("distant/first-put", "puts of new keys", { ...firstPut, ...distant }),
  defineWorkload("distant/transfers-one-node", "transfers among 10 accounts", { ...contended, ...distant, clients: 1 }),
  defineWorkload("distant/transfers", "transfers among 10 accounts", { ...contended, ...distant }),
  defineWorkload("distant/hot-txns-one-node", "transactions that put two of 10 keys", { ...hotTxns, clients: 1 }),
  defineWorkload("distant/hot-txns", "transactions that put two of 10 keys", hotTxns),
  defineWorkload("steady/idempotent", "idempotent puts of one key while their records expire", {
    ...idempotent,
    environment: "expiring",
  }),
];

/** The cells of a comparison that includes the etcd gateway. */
export const gatewayWorkloads: readonly Workload[] = [
  defineWorkload("gateway/put", "puts of 3,000 keys", { ...busy, operation: "put" }),
  defineWorkload("gateway/get", "gets of 3,000 keys", { ...busy, operation: "get" }),
  defineWorkload("gateway/put-latency", "puts of 300 keys", { ...sequential, operation: "put" }),
  defineWorkload("gateway/forwarded-latency", "forwarded puts of 300 keys", {
    ...sequential,
    operation: "put",
    firstNode: 1,
  }),
];

/** A cell of a comparison of actor systems. */
export interface ActorWorkload extends Pick<Workload, "id" | "title" | "callers"> {
  readonly environment: "actors";
  readonly operation: ActorOperation;
}

function defineActorWorkload(id: string, what: string, operation: ActorOperation, callers: number): ActorWorkload {
  const title = `${what}, ${callers === 1 ? "sequential" : `${callers} callers`}`;
  return { id, title, environment: "actors", operation, callers };
}

export const actorWorkloads: readonly ActorWorkload[] = [
  defineActorWorkload("actors/calls", "calls to 1,000 instances", "call", 64),
  defineActorWorkload("actors/hot", "calls to one instance", "hot", 64),
  defineActorWorkload("actors/workflow-latency", "workflows of three effects", "workflow", 1),
  defineActorWorkload("actors/workflows", "workflows of three effects", "workflow", 64),
  defineActorWorkload("actors/messages", "messages from 1,000 instances to 100", "message", 64),
];

/** A ratio between two workloads on the same cluster. */
export interface WorkloadRatio {
  readonly title: string;
  readonly metric: string;
  readonly of: string;
  readonly to: string;
}

export const workloadRatios: readonly WorkloadRatio[] = [
  {
    title: "CPU of a transfer / two gets and two puts",
    metric: "nodeMicros",
    of: "core/transfers-3000",
    to: "cost/gets-and-puts",
  },
  {
    title: "CPU of a transfer, three nodes / one node",
    metric: "nodeMicros",
    of: "core/transfers-3000",
    to: "cost/transfers-one-node",
  },
  {
    title: "distant transfers per second, three nodes / one node",
    metric: "perSecond",
    of: "distant/transfers",
    to: "distant/transfers-one-node",
  },
  {
    title: "distant hot txns per second, three nodes / one node",
    metric: "perSecond",
    of: "distant/hot-txns",
    to: "distant/hot-txns-one-node",
  },
];
