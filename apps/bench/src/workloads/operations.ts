import type { Suite } from "../suite.ts";
import { deployStore } from "./deployment.ts";
import { defineWorkload, type Workload } from "./workload.ts";

const titles = {
  put: "puts",
  get: "linearizable gets",
  modify: "read-modify-writes",
  mixed: "90% gets and 10% puts",
  hot: "read-modify-writes of one key",
  list: "pages of 1,000 keys",
};
const valueSizes = { "128B": 128, "4KiB": 4 * 1024, "256KiB": 256 * 1024 };
/** Limits the number of keys with large values, so that the preload takes only seconds. */
const preloadBytesMax = 64 * 1024 ** 2;
const session = { client: "session", through: "the first node", keys: 10_000 } as const;

const transfer = { ...session, operation: "transfer", callers: 64 } as const;
const transfers = [
  defineWorkload("txn/2", "transfers between 2 of 10,000 accounts", transfer),
  defineWorkload("txn/5", "transfers among 5 of 10,000 accounts", { ...transfer, accounts: 5 }),
  defineWorkload("txn/hot", "transfers between 2 of 10 accounts", { ...transfer, keys: 10 }),
];
const sharedPuts = [64, 256].map((callers) =>
  defineWorkload(`shared/${callers}`, "puts", { ...session, operation: "put", through: "all nodes", callers }),
);
const lists = [10, 1_000, 100_000].map((keys) =>
  defineWorkload(`list/${keys}`, `lists of ${keys} keys`, {
    ...session,
    operation: "all",
    callers: 1,
    keys,
    lastMs: 60_000,
  }),
);

/** Each operation through a session and through unary calls. A full run has more concurrency levels and value sizes. */
export function operationSuites(isFull: boolean): readonly Suite<Workload>[] {
  const allOfSize = (size: keyof typeof valueSizes) =>
    defineMatrix(["put", "get", "modify", "mixed", "hot"], [1, 16, 64, 256, 1024], size);
  const selection = [...defineMatrix(["put", "get", "modify"], [1, 256, 1024]), ...defineMatrix(["hot"], [1024])];
  return [
    defineSuite([...(isFull ? allOfSize("128B") : selection), ...sharedPuts]),
    ...(isFull ? [allOfSize("4KiB"), allOfSize("256KiB")].map(defineSuite) : []),
    defineSuite(transfers),
    defineSuite(defineMatrix(["list"], [1, 16])),
    // No warm-up within a measurement, because it would end in the middle of a list.
    { ...defineSuite(lists), reusesClusters: true, timing: () => ({ warmUpMs: 0 }) },
  ];
}

function defineMatrix(
  operations: readonly (keyof typeof titles)[],
  concurrency: readonly number[],
  size: keyof typeof valueSizes = "128B",
): readonly Workload[] {
  const valueBytes = valueSizes[size];
  const load = { ...session, valueBytes, prefix: size, keys: Math.min(session.keys, preloadBytesMax / valueBytes) };
  return concurrency.flatMap((callers) =>
    operations.map((operation) =>
      defineWorkload(`${operation}/${callers}/${size}`, titles[operation], { ...load, operation, callers }),
    ),
  );
}

function defineSuite(cells: readonly Workload[]): Suite<Workload> {
  const toUnary = (cell: Workload): Workload =>
    defineWorkload(`unary/${cell.id}`, `like ${cell.id}`, { ...cell, client: "grpc-js" });
  return {
    cells: [...cells, ...cells.map(toUnary)],
    supports: ["quorate", "etcd"],
    // The cells are many and run the same code, so more of the warm-up is shared.
    timing: ({ jitWarmUpMs, warmUpMs }) => ({ jitWarmUpMs: 2 * jitWarmUpMs, warmUpMs: warmUpMs / 4 }),
    deploy: (context) => deployStore(context, { machine: "tally" }),
  };
}
