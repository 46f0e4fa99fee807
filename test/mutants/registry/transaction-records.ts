import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const requests = "packages/replica/src/acceptor/store-requests.ts";
const merge = "packages/membership/src/coordinator/merge.ts";
const rollbacks = "packages/replica/src/backup/rollbacks.ts";
const attemptTests = "packages/replica/src/transactions/proposal-attempt.test.ts";
const voteTests = "packages/replica/src/acceptor/transaction-vote.test.ts";
const rollbackTests = "packages/replica/src/backup/rollbacks.test.ts";
const mergeTests = "packages/membership/src/coordinator/merge.test.ts";

/** Mutants of how watches, lists, repair, membership changes and backups treat transactions in one accept (M8 to M12). */
export const transactionRecords: readonly Mutant[] = [
  {
    name: "proposal-not-stamped",
    rule: "M8, R32",
    breaks: "the writes of a proposal look like single-key writes to a watch",
    rewrites: [
      {
        file: "packages/replica/src/transactions/proposal.ts",
        from: "...write.assigned, stamp }",
        to: "...write.assigned }",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "previous-value-not-cached",
    rule: "M8, R32",
    breaks: "a watch cannot reconstruct the states that it skipped, so busy keys stall it",
    rewrites: [
      {
        file: "packages/replica/src/watch/learner.ts",
        from: "previous && tryDecodeContent(previous)",
        to: "undefined",
      },
    ],
    killer: byTest("packages/replica/src/watch/learner.test.ts", "skips transactions in every burst"),
  },
  {
    name: "list-shows-unchosen-proposal",
    rule: "M8, R21",
    breaks: "a list returns a value that only the local store accepted, and so half a transaction",
    rewrites: [
      {
        file: "packages/replica/src/list/pass.ts",
        from: " && isQuorum(context.quorum, holders)",
        to: "",
      },
    ],
    killer: byTest(attemptTests, "is not listed by a node"),
  },
  {
    name: "repair-copies-recorded-value",
    rule: "M9",
    breaks: "a store supplies the value of an unfinished transaction to repair",
    rewrites: [{ file: requests, from: "if (hadRecord(chunk[index] as string)) {", to: "if (false) {" }],
    killer: bySimulator(),
  },
  {
    name: "repair-skips-recorded-key",
    rule: "M9",
    breaks: "repair counts a key as copied although its value was withheld",
    rewrites: [{ file: "packages/replica/src/ranges/copier.ts", from: "new Set([...recorded, ", to: "new Set([" }],
    killer: byTest(attemptTests, "is recovered by the repair"),
  },
  {
    name: "unfinished-tombstone-collected",
    rule: "M9, R14",
    breaks: "garbage collection spreads the tombstone of an unfinished transaction",
    rewrites: [
      {
        file: "packages/replica/src/proposer/rewrite.ts",
        from: 'if (unfinished !== undefined) return { kind: "unfinished" };',
        to: "",
      },
    ],
    killer: byTest(attemptTests, "garbage collection of its tombstones"),
  },
  {
    name: "records-not-swept",
    rule: "M9",
    breaks: "an abandoned record stays until its keys are accessed",
    rewrites: [
      { file: "packages/replica/src/transactions/record-sweep.ts", from: "void this.#sweep()", to: "undefined" },
    ],
    killer: byTest(attemptTests, "is removed from a store that alone accepted it"),
  },
  {
    name: "sweep-ignores-timeouts",
    rule: "M9",
    breaks: "the members recover all records at once, however many time out, and congest the cluster for good",
    rewrites: [{ file: "packages/replica/src/transactions/record-sweep.ts", from: "timeoutMs > 0 || ", to: "" }],
    killer: byTest(attemptTests, "is swept one at a time"),
  },
  {
    name: "scan-ignores-records",
    rule: "M10, M12",
    breaks: "the scan for a new or returning voter does not flag the keys that have a record",
    rewrites: [{ file: requests, from: "page.keys.filter(hadRecord)", to: "[]" }],
    killer: byTest(voteTests, "is flagged in a page of a scan"),
  },
  {
    name: "scan-misses-deleted-record",
    rule: "M9, M10",
    breaks: "a scan does not flag a key whose record was deleted while the page was read",
    rewrites: [{ file: "packages/replica/src/acceptor/record-table.ts", from: " || detached.has(key)", to: "" }],
    killer: byTest(voteTests, "even if it is deleted while the page is read"),
  },
  {
    name: "catch-up-copies-recorded-value",
    rule: "M10, M12",
    breaks: "a new or returning voter gets a copy of a value that has a record in every page",
    rewrites: [{ file: merge, from: "finished.length > 0 ? highest : undefined", to: "highest" }],
    killer: byTest(mergeTests, "always has a transaction record"),
  },
  {
    name: "recorded-store-gets-no-copy",
    rule: "M10, M12",
    breaks: "a finished value is not copied to the stores that still have its record",
    rewrites: [{ file: merge, from: "!finished.includes(store)", to: "!holders.includes(store)" }],
    killer: byTest(mergeTests, "also to the stores that still have one"),
  },
  {
    name: "copy-keeps-record",
    rule: "M10, M12",
    breaks: "a store keeps its record although it receives a copy of the value",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/copies.ts",
        from: "pending.records.deleteRecordOf(key, ballot);",
        to: "continue;",
      },
    ],
    killer: byTest(voteTests, "is deleted by a copy"),
  },
  {
    name: "backup-ignores-records",
    rule: "M11",
    breaks: "a backup contains the remaining values of a transaction that was not chosen",
    rewrites: [
      { file: "packages/replica/src/backup/snapshot-reader.ts", from: "yield rollBack(entries)", to: "yield entries" },
    ],
    killer: byTest(rollbackTests, "rolls back a transaction that a minority accepted"),
  },
  {
    name: "backup-rolls-back-unmarked",
    rule: "M11",
    breaks: "a backup rolls back every transaction that no store has marked committed",
    rewrites: [
      {
        file: rollbacks,
        from: 'if (plan.kind === "complete") return [];',
        to: 'if (plan.kind === "complete") plan.values = plan.previous ?? [];',
      },
    ],
    killer: byTest(rollbackTests, "keeps an acknowledged transaction"),
  },
  {
    name: "backup-reads-one-record-page",
    rule: "M11",
    breaks: "a backup reads only the first page of a member's records",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/backup-snapshots.ts",
        from: "isLast: offset + records.length >= open.records.length",
        to: "isLast: true",
      },
    ],
    killer: byTest(rollbackTests, "from several pages"),
  },
  {
    name: "rescue-ignores-records",
    rule: "M11",
    breaks: "a rescue keeps the remaining values of a transaction that was not chosen",
    rewrites: [
      { file: "packages/replica/src/restore/merge-stores.ts", from: "yield rollBack(entries)", to: "yield entries" },
    ],
    killer: byTest(rollbackTests, "from a majority, rolls back"),
  },
  {
    name: "rescue-ignores-overwrites",
    rule: "M11",
    breaks: "a rescue applies a record to a register that was overwritten",
    rewrites: [{ file: rollbacks, from: " && sameBallot(report.accepted, ballots[at] as Ballot)", to: "" }],
    killer: byTest(rollbackTests, "reports a partly overwritten transaction as undecided"),
  },
];
