import type { Suite } from "../suite.ts";
import { deployStore } from "./deployment.ts";
import { defineWorkload, warmByCount, type Workload } from "./workload.ts";

const busy = { client: "grpc-go", through: "all nodes", callers: 192, keys: 3_000, prefix: "stock" } as const;
const sequential = { client: "grpc-go", through: "the first node", callers: 1, keys: 1 } as const;
const large = { ...busy, operation: "put", callers: 48, keys: 100, valueBytes: 100_000 } as const;

/** Also the load of `stock/memory`. */
export const stockPuts = defineWorkload("stock/put", "puts of 3,000 keys", { ...busy, operation: "put" });

/** Unary calls through the same grpc-go client for every system. */
export const stockSuite: Suite<Workload> = {
  cells: [
    stockPuts,
    defineWorkload("stock/get", "gets of 3,000 keys", { ...busy, operation: "get" }),
    defineWorkload("stock/first-put", "puts of new keys", { ...busy, operation: "create" }),
    defineWorkload("stock/put-12", "puts of 3,000 keys", { ...busy, operation: "put", callers: 12 }),
    defineWorkload("stock/put-1", "puts of one key", { ...sequential, operation: "put" }),
    defineWorkload("stock/get-1", "gets of one key", { ...sequential, operation: "get" }),
  ].map(warmByCount),
  supports: ["quorate", "etcd", "gateway"],
  deploy: deployStore,
};

/** It has its own clusters, because the history of large values would distort the memory and speed of the other cells. */
export const stockLargeSuite: Suite<Workload> = {
  ...stockSuite,
  cells: [
    {
      ...warmByCount(defineWorkload("stock/large", "puts of 100 keys with 100 kB", large)),
      warmUpCell: { ...stockPuts, prefix: "small" } as Workload,
    },
  ],
};

/** The Go example sends its batches to one node. etcd gets the same calls as in `stock/put`. */
export const exampleSuite: Suite<Workload> = {
  cells: [
    warmByCount({
      ...stockPuts,
      id: "example/put",
      title: "puts of 3,000 keys, 192 callers, batched by the Go example through one node (etcd: grpc-go, all nodes)",
      client: "go-example",
    }),
  ],
  supports: ["quorate", "etcd"],
  deploy: deployStore,
};
