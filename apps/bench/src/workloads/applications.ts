import type { Suite } from "../suite.ts";
import { deployStore } from "./deployment.ts";
import { defineWorkload, RECORD_TTL_MS, warmByCount, type Workload } from "./workload.ts";

const oneNode = { through: "the first node" } as const;
const puts = { client: "npm", through: "all nodes", operation: "put", keys: 3_000, callers: 48 } as const;
const sequential = { ...puts, ...oneNode, keys: 300, callers: 1 } as const;
const transfers = { ...puts, operation: "transfer" } as const;
const contended = { ...transfers, keys: 10, callers: 12 } as const;
const idempotent = { ...puts, operation: "idempotent", keys: 1 } as const;
const firstPut = { ...sequential, operation: "create", keys: 0 } as const;
const txn = { ...sequential, operation: "txn" } as const;
const hotTransfers = { ...contended, timeFactor: 4 } as const;
const hotTxns = { ...hotTransfers, operation: "txn" } as const;
const shared = { ...puts, callers: 96 } as const;
const besideLarge = { ...puts, callers: 3, background: { perSecond: 5, valueBytes: 1_000_000 } } as const;

const local = { supports: ["quorate", "etcd"], deploy: deployStore } as const;

/** The workloads of TypeScript applications, through each system's npm client. */
export const applicationSuites: readonly Suite<Workload>[] = [
  {
    ...local,
    cells: [
      warmByCount(defineWorkload("plain/put", "puts of 3,000 keys", puts)),
      warmByCount(defineWorkload("plain/get", "gets of 3,000 keys", { ...puts, operation: "get" })),
      defineWorkload("cost/gets-and-puts", "two gets and two puts", { ...puts, operation: "gets-and-puts" }),
      defineWorkload("cost/transfers-one-node", "transfers among 3,000 accounts", { ...transfers, ...oneNode }),
      defineWorkload("cost/txn", "transactions that put two keys", txn),
      defineWorkload("cost/transfer", "transfers among 300 accounts", { ...sequential, operation: "transfer" }),
      defineWorkload("core/transfers-3000", "transfers among 3,000 accounts", transfers),
      defineWorkload("core/transfers-10", "transfers among 10 accounts", contended),
      defineWorkload("core/first-put", "puts of new keys", firstPut),
      // The last on its cluster, because its records expire later.
      defineWorkload("core/idempotent", "idempotent puts of one key", idempotent),
    ],
  },
  {
    ...local,
    cells: [
      defineWorkload("app/shared", "puts of 3,000 keys", shared),
      defineWorkload("app/shared-direct", "puts of 3,000 keys", { ...shared, client: "direct" }),
      defineWorkload("app/ttl", "puts with a TTL", { ...shared, operation: "expiring" }),
      defineWorkload("app/beside-large", "puts beside five 1 MB puts per second", besideLarge),
      defineWorkload("app/beside-large-direct", "puts beside five 1 MB puts per second", {
        ...besideLarge,
        client: "direct",
      }),
    ],
  },
  {
    ...local,
    cells: [defineWorkload("app/starvation", "transfers among 4 accounts", { ...transfers, keys: 4, callers: 64 })],
    timing: ({ measureMs }) => ({ repetitions: 1, measureMs: 12 * measureMs }),
  },
  {
    ...local,
    cells: [
      defineWorkload("distant/txn", "transactions that put two keys", txn),
      defineWorkload("distant/first-put", "puts of new keys", firstPut),
      defineWorkload("distant/transfers-one-node", "transfers among 10 accounts", { ...hotTransfers, ...oneNode }),
      defineWorkload("distant/transfers", "transfers among 10 accounts", hotTransfers),
      defineWorkload("distant/hot-txns-one-node", "transactions that put two of 10 keys", { ...hotTxns, ...oneNode }),
      defineWorkload("distant/hot-txns", "transactions that put two of 10 keys", hotTxns),
    ],
    timing: () => ({ jitWarmUpMs: 0 }),
    deploy: (context) => deployStore(context, { roundTripMs: 100 }),
  },
  {
    ...local,
    cells: [defineWorkload("steady/idempotent", "idempotent puts of one key while their records expire", idempotent)],
    // Expiry follows the load with a delay of one TTL, so the rate oscillates with that period.
    timing: ({ jitWarmUpMs }) => ({
      jitWarmUpMs: 0,
      warmUpMs: jitWarmUpMs + 2 * RECORD_TTL_MS,
      measureMs: 2 * RECORD_TTL_MS,
    }),
    deploy: (context) => deployStore(context, { expiresRecords: true }),
  },
];

/** The cells of a comparison that includes the etcd gateway. */
export const gatewaySuite: Suite<Workload> = {
  cells: [
    defineWorkload("gateway/put", "puts of 3,000 keys", puts),
    defineWorkload("gateway/get", "gets of 3,000 keys", { ...puts, operation: "get" }),
    defineWorkload("gateway/put-latency", "puts of 300 keys", sequential),
    defineWorkload("gateway/forwarded-latency", "puts of 300 keys", { ...sequential, through: "the second node" }),
  ],
  supports: ["quorate", "etcd", "gateway"],
  deploy: deployStore,
};
