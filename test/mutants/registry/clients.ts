import { type Mutant, byTest } from "../mutant.ts";

/** Defects that callers could observe. */
export const clients: readonly Mutant[] = [
  {
    name: "expected-cluster-unchecked",
    rule: "R16",
    breaks: "a node applies a call that names another cluster",
    rewrites: [{ file: "packages/services/src/api/expected-cluster.ts", from: "found === given", to: "true" }],
    killer: byTest("apps/node/src/integration/request-headers.io.test.ts", "only if it names the node's cluster"),
  },
  {
    name: "first-endpoint-followed",
    rule: "R16",
    breaks: "a new client follows its first endpoint, although the others belong to another cluster",
    rewrites: [
      { file: "packages/client/src/operations/discovery.ts", from: "this.pool.seeds.length === 1", to: "true" },
    ],
    killer: byTest("packages/client/src/operations/majority.io.test.ts", "follows the majority"),
  },
  {
    name: "acknowledged-write-overwritten",
    rule: "R15",
    breaks:
      "a single-key transaction caches its decision by a tentative revision, and overwrites another write with it",
    rewrites: [
      {
        file: "packages/replica/src/transactions/single-key.ts",
        from: " && a.version === b.version && a.tag === b.tag && sameBytes(a.payload, b.payload)",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/transactions/single-key.test.ts",
      "is computed again for an input that differs",
    ),
  },
  {
    name: "trimmed-append-repeated",
    rule: "R16",
    breaks: "a producer whose batch was read and trimmed before it was confirmed appends the batch again",
    rewrites: [
      {
        file: "packages/log/src/journal.ts",
        from: "const trimmedId = trimmedIds?.[at];",
        to: 'const trimmedId = inDoubtError === undefined ? "" : undefined;',
      },
    ],
    killer: byTest("packages/log/src/log.test.ts", "are read and trimmed before it is confirmed"),
  },
  {
    name: "rejected-request-applied-later",
    rule: "R16",
    breaks: "a rejection is not recorded under its idempotency key, so another attempt may still be applied",
    rewrites: [
      {
        file: "packages/services/src/store/idempotency/record.ts",
        from: "writes: recordWrites(contents, { rejection })",
        to: "writes: new Map()",
      },
    ],
    killer: byTest("packages/services/src/store/idempotency/idempotency.test.ts", "is rejected with a recorded result"),
  },
  {
    name: "sent-write-called-unreachable",
    rule: "R16",
    breaks: "an idempotent write that one node rejected and another did not respond to is reported as not applied",
    rewrites: [
      {
        file: "packages/client/src/operations/operation.ts",
        from: 'kind === "read" ? { kind: "late" }',
        to: 'kind === "read" ? { kind: "cut-off" }',
      },
      {
        file: "packages/client/src/operations/sent-attempts.ts",
        from: 'error.metadata["recorded"] === "true"',
        to: 'error.metadata["recorded"] === "true" || error.reason === "UNREACHABLE"',
      },
    ],
    killer: byTest("packages/client/src/operations/idempotency.io.test.ts", "is unknown if one node is down"),
  },
  {
    name: "stale-rejection-thrown",
    rule: "R23",
    breaks: "a transaction function that failed after a single read is not rerun although that read is stale",
    rewrites: [
      {
        file: "packages/client/src/transactions/transaction.ts",
        from: "if (compare.length === 0 ||",
        to: "if (compare.length <= 1 ||",
      },
    ],
    killer: byTest("packages/client/src/transactions/transaction.io.test.ts", "throws after a single read"),
  },
  {
    name: "dead-waiter-releases-lock",
    rule: "R73",
    breaks: "the cleanup of a failed REST lock request releases the lock that its retry holds",
    rewrites: [
      {
        file: "packages/services/src/store/locks/lock.ts",
        from: "await withdraw(node, claim, !ended.aborted);",
        to: "await releaseLock(node, claim).catch(() => undefined);",
      },
    ],
    killer: byTest("apps/node/src/integration/lock-waiters.io.test.ts", "if it arrives after the retry"),
  },
];
