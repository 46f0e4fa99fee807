import type { Suite } from "../suite.ts";
import { deployStore } from "./deployment.ts";
import { defineWorkload, type Workload } from "./workload.ts";

const busy = { client: "npm", through: "all nodes", keys: 3_000, callers: 48, prefix: "shared" } as const;
const sequential = { ...busy, through: "the first node", callers: 1 } as const;
const wideTxns = { ...busy, operation: "txn", accounts: 40 } as const;
const leased = { operation: "leased", keys: 700, prefix: "leased" } as const;
const oneLock = { operation: "lock", keys: 1, prefix: "lone" } as const;
const shared: Omit<Suite<Workload>, "cells"> = {
  supports: ["quorate", "etcd", "gateway"],
  timing: (_, isQuick) => (isQuick ? { warmUpMs: 300, measureMs: 1_200 } : {}),
  deploy: deployStore,
};

function defineSizedPuts(size: string, valueBytes: number, callers: number): Workload {
  const load = { ...(callers === 1 ? sequential : busy), client: "grpc-go", operation: "put", keys: 40 } as const;
  const id = `large/${size}-${callers}`;
  return defineWorkload(id, `puts of 40 keys with ${size}`, { ...load, callers, valueBytes, prefix: id });
}

/** Locks, leases, transactions and large puts, each with a small and a large input, on every store. */
export const coordinationSuites: readonly Suite<Workload>[] = [
  {
    ...shared,
    cells: [
      defineWorkload("app/txn-3", "transactions that put 3 keys", { ...sequential, operation: "txn", accounts: 3 }),
      defineWorkload("app/txn-40", "transactions that put 40 keys", { ...wideTxns, callers: 3 }),
      defineWorkload("app/leased-1", "puts of 700 keys with one lease", { ...sequential, ...leased }),
      defineWorkload("app/leased", "puts of 700 keys with one lease", { ...busy, ...leased }),
      // The locks come last, because their registers are collected later.
      defineWorkload("app/lock-1", "acquiring and releasing a lock", { ...sequential, ...oneLock }),
      defineWorkload("app/locks", "acquiring and releasing one of 3,000 locks", { ...busy, operation: "lock" }),
    ],
  },
  {
    ...shared,
    cells: [
      defineSizedPuts("20kB", 20_000, 24),
      defineSizedPuts("100kB", 100_000, 1),
      defineSizedPuts("100kB", 100_000, 24),
      defineSizedPuts("700kB", 700_000, 1),
    ],
  },
];
