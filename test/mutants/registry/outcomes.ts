import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

/** Mutants of operation outcomes and retries. */
export const outcomes: readonly Mutant[] = [
  {
    name: "import-without-idempotency-key",
    rule: "R81",
    breaks: "a late copy of an import's write is applied",
    rewrites: [
      { file: "apps/node/src/cli/commands/transfer/page-sender.ts", from: "idempotencyKey: randomUUID(),", to: "" },
    ],
    killer: byTest("apps/node/src/cli/commands/transfer/transfer.io.test.ts", "a node that has no pages"),
  },
  {
    name: "import-repeated-without-revocation",
    rule: "R81",
    breaks: "an import repeats a page while the lease of its first copy exists",
    rewrites: [
      {
        file: "apps/node/src/cli/commands/transfer/page-sender.ts",
        from: "await client.leases.revoke(id, { timeoutMs, signal: this.#signal });",
        to: "",
      },
    ],
    killer: byTest("apps/node/src/cli/commands/transfer/transfer.io.test.ts", "a late copy"),
  },
  {
    name: "import-ignores-its-lease",
    rule: "R81",
    breaks: "a page of an import is written although its lease has been revoked",
    rewrites: [
      { file: "packages/services/src/store/writes/import-page.ts", from: "change.confirm = check.confirm;", to: "" },
    ],
    killer: bySimulator("bulk"),
  },
  {
    name: "import-lease-checked-once",
    rule: "R81",
    breaks: "a round of an imported key relies on a check of the lease that preceded its promise",
    rewrites: [{ file: "packages/services/src/store/writes/import-page.ts", from: "this.#next = undefined;", to: "" }],
    killer: byTest("packages/services/src/store/writes/import-page.test.ts", "R81"),
  },
  {
    name: "change-not-confirmed",
    rule: "R81",
    breaks: "a round runs a change without its confirmation",
    rewrites: [
      { file: "packages/replica/src/proposer/round-work.ts", from: "!operations.some(needsConfirmation)", to: "true" },
    ],
    killer: byTest("packages/services/src/store/writes/import-page.test.ts", "R81"),
  },
  {
    name: "uncertain-key-remains",
    rule: "R16",
    breaks: "a key of a page that may have been written is reported as not applied",
    rewrites: [
      {
        file: "packages/services/src/store/writes/import-page.ts",
        from: "if (failure?.isUncertain === true) throw failure.error;",
        to: "",
      },
    ],
    killer: byTest("packages/services/src/store/writes/import-page.test.ts", "R16"),
  },
  {
    name: "prefix-deletion-in-one-wave",
    rule: "R54",
    breaks: "a deletion asks its peers for all values of a page at once",
    rewrites: [{ file: "packages/services/src/store/writes/delete-prefix.ts", from: " && bytes < bytesMax", to: "" }],
    killer: byTest("packages/services/src/store/writes/delete-prefix.test.ts", "1 Mbit/s"),
  },
  {
    name: "prefix-deletion-stops-at-tombstones",
    rule: "R82",
    breaks: "a deletion takes a prefix for empty if it finds only tombstones in time",
    rewrites: [
      { file: "packages/services/src/store/writes/delete-prefix.ts", from: "keys[0]?.key ?? next", to: "keys[0]?.key" },
    ],
    killer: byTest("packages/services/src/store/writes/delete-prefix.test.ts", "tombstones"),
  },
  {
    name: "grant-attempts-share-id",
    rule: "R81",
    breaks: "a late copy of a grant brings a revoked lease back",
    rewrites: [
      { file: "packages/client/src/leases/lease.ts", from: '{ id: "", ttlMs', to: "{ id: crypto.randomUUID(), ttlMs" },
    ],
    killer: byTest("packages/client/src/leases/late-attempts.test.ts", "grant"),
  },
  {
    name: "prefix-deletion-without-end",
    rule: "R82",
    breaks: "a deletion of a prefix follows the keys that are appended to it",
    rewrites: [
      {
        file: "packages/services/src/store/writes/delete-prefix.ts",
        from: "} = cursor;",
        to: "} = { ...cursor, last: undefined };",
      },
    ],
    killer: byTest("packages/services/src/store/writes/delete-prefix.test.ts", "R82"),
  },
  {
    name: "partial-prefix-deletion-not-applied",
    rule: "R16",
    breaks: "a deletion of a prefix that fails after some keys is reported as not applied",
    rewrites: [
      {
        file: "packages/services/src/store/writes/delete-prefix.ts",
        from: 'metadata, "unknown")',
        to: "metadata, error.outcome)",
      },
    ],
    killer: byTest("apps/node/src/integration/delete-prefix.io.test.ts", "the second page fails"),
  },
  {
    name: "unknown-called-not-applied",
    rule: "R16",
    breaks: "an operation that may have been applied is reported as not applied",
    rewrites: [
      {
        file: "packages/replica/src/operations/key-queue.ts",
        from: 'export function outcomeOf({ doubt }: Operation): "not-applied" | "unknown" {\n  return doubt === undefined ?',
        to: 'export function outcomeOf({ doubt, rounds }: Operation): "not-applied" | "unknown" {\n  return doubt === undefined || rounds > 0 ?',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "conflict-proves-not-applied",
    rule: "R16",
    breaks: "an accept that got a conflict is assumed to have had no effect",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "    moveInDoubtToFront(queue);\n",
        to: '    if (verdict.kind === "lost") for (const operation of batch.operations) operation.doubt = undefined;\n    moveInDoubtToFront(queue);\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "retry-without-test",
    rule: "R17",
    breaks: "a retry applies its operation again without checking whether an earlier attempt was applied",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: '      if (presence.kind === "in") {',
        to: '      if (presence.kind === "in" && doubt.attempts.length === 0) {',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "unknown-presence-is-not-in",
    rule: "R17",
    breaks: "an operation that the register no longer remembers is applied again",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: '      if (presence.kind === "unknown") return { kind: "unknown" };\n',
        to: "",
      },
    ],
    killer: byExplorer("S6 retried, after the append was deleted and is being collected", 2_000),
  },
  {
    name: "eviction-forgotten",
    rule: "R17",
    breaks: "an evicted entry leaves no trace in `forgotten`",
    rewrites: [
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "    forgotten: maxBallot(envelope.forgotten, evicted.ballot),",
        to: "    forgotten: envelope.forgotten,",
      },
    ],
    killer: byTest(
      "packages/replica/src/encoding/envelope.test.ts",
      "evicts the deduplication entries with the lowest ballots, and records the highest evicted ballot",
    ),
  },
  {
    name: "result-of-another-attempt",
    rule: "R17",
    breaks: "an applied operation returns the result of its last attempt instead of the attempt that was applied",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "doubt.attempts.find((each) => sameBallot(each.ballot, presence.ballot))",
        to: "doubt.attempts.at(-1)",
      },
    ],
    killer: byTest(
      "packages/replica/src/operations/operation.test.ts",
      "returns the result of the applied first attempt, even if a later attempt had another result",
    ),
  },
  {
    name: "doubt-overtaken",
    rule: "R17",
    breaks: "newer operations run before those whose outcome is unknown",
    rewrites: [
      {
        file: "packages/replica/src/operations/key-queue.ts",
        from: "  queue.operations = [...inDoubt, ...queue.operations.filter(({ doubt }) => doubt === undefined)];",
        to: "  queue.operations = [...queue.operations.filter(({ doubt }) => doubt === undefined), ...inDoubt];",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "birth-not-kept",
    rule: "R17",
    breaks: "an operation gets a new lower-bound ballot on each attempt",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "const before = doubt ?? { number, lowerBound: ballotBefore(ballot), attempts: [], wasForwarded: false };",
        to: "const before = { attempts: [], wasForwarded: false, ...doubt, number, lowerBound: ballotBefore(ballot) };",
      },
    ],
    killer: byTest(
      "packages/replica/src/operations/operation.test.ts",
      "keeps the first attempt's lower-bound ballot, because an evicted entry may belong to that attempt",
    ),
  },
  {
    name: "queued-lock-request-not-applied",
    rule: "R16",
    breaks: "a lock request whose entry remains in the queue fails as not applied",
    rewrites: [
      { file: "packages/services/src/store/base/error.ts", from: 'error.metadata, "unknown")', to: "error.metadata)" },
    ],
    killer: byTest("apps/node/src/integration/lock-waiters.io.test.ts", "R16: a lock request that loses the quorum"),
  },
  {
    name: "granted-lease-not-applied",
    rule: "R16",
    breaks: "a lease grant whose response was lost fails as not applied",
    rewrites: [{ file: "packages/client/src/leases/lease.ts", from: "mayExist ||= mayTakeEffect(result);", to: "" }],
    killer: byTest("apps/node/src/integration/lost-responses.io.test.ts", "a lease"),
  },
  {
    name: "abandoned-queue-entry-not-applied",
    rule: "R16",
    breaks: "the client reports a lock request as not applied although it could not remove its entry",
    rewrites: [
      {
        file: "packages/client/src/leases/queue-entry.ts",
        from: "this.isStored || this.hasUnresolvedJoin",
        to: "false",
      },
    ],
    killer: byTest("apps/node/src/integration/lost-responses.io.test.ts", "a queue entry"),
  },
  {
    name: "lost-poll-not-applied",
    rule: "R16",
    breaks: "a worker reports a poll whose response was lost as not applied",
    rewrites: [
      { file: "packages/client/src/effects/worker.ts", from: "mayHaveClaimed ||= mayTakeEffect(result);", to: "" },
    ],
    killer: byTest("apps/node/src/integration/lost-responses.io.test.ts", "a claim"),
  },
  {
    name: "claiming-poll-not-applied",
    rule: "R16",
    breaks: "a poll that fails after it has claimed an effect fails as not applied",
    rewrites: [
      {
        file: "packages/services/src/actors/effects/poll.ts",
        from: "progress.mayHaveWritten ||= offers.length > 0;",
        to: "",
      },
    ],
    killer: byTest("packages/services/src/actors/effects/poll-outcome.test.ts", "after it has claimed"),
  },
];
