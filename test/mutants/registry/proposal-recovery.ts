import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

const attempt = "packages/replica/src/transactions/proposal-attempt.ts";
const rounds = "packages/replica/src/proposer/multi-key-rounds.ts";
const recovery = "packages/synod/src/recovery.ts";
const proposal = "packages/replica/src/transactions/proposal.ts";
const attemptTests = "packages/replica/src/transactions/proposal-attempt.test.ts";

/** Mutants of the recovery of unfinished and in-doubt transactions (M5 to M7). */
export const proposalRecovery: readonly Mutant[] = [
  {
    name: "write-ignores-record",
    rule: "M5",
    breaks: "a single-key round builds on the value of an unfinished transaction",
    rewrites: [
      {
        file: "packages/replica/src/proposer/key-promises.ts",
        from: "if (unfinished === undefined) return",
        to: "if (true) return",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "proposal-ignores-record",
    rule: "M5",
    breaks: "a transaction builds on the value of an unfinished transaction",
    rewrites: [{ file: rounds, from: "if (records.length > 0)", to: "if (false)" }],
    killer: bySimulator(),
  },
  {
    name: "one-mark-finishes",
    rule: "M4, M5",
    breaks: "a transaction counts as finished if one store reports it committed",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "isAgreed(quorum, reports, (report) => showsCommitted(report, accepted))",
        to: "record.isCommitted",
      },
    ],
    killer: byExplorer("M overtaken", 1_000),
  },
  {
    name: "unmarked-report-preferred",
    rule: "M5, M11",
    breaks: "among equal ballots, an unmarked record outranks a committed or deleted one",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "progressOf(report) - progressOf(selected)",
        to: "progressOf(selected) - progressOf(report)",
      },
    ],
    killer: byTest("packages/replica/src/backup/rollbacks.test.ts", "keeps a partly overwritten transaction"),
  },
  {
    name: "recovery-always-rolls-back",
    rule: "M6",
    breaks: "an unmarked transaction is rolled back although it is the highest on all its keys",
    rewrites: [{ file: recovery, from: "record?.id === id)) {", to: "record?.id === id && record.isCommitted)) {" }],
    killer: bySimulator(),
  },
  {
    name: "recovery-never-rolls-back",
    rule: "M6",
    breaks: "a transaction that was not chosen keeps its new values on the remaining keys",
    rewrites: [{ file: recovery, from: "record.isCommitted ? value : previous", to: "value" }],
    killer: byTest(attemptTests, "is rolled back if one of its keys was overwritten"),
  },
  {
    name: "recovery-reads-other-values",
    rule: "M6",
    breaks: "a recovery also gets the values that replaced its transaction, which may exceed a frame",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/transaction-vote.ts",
        from: "{ accepted, value: undefined }",
        to: "{ accepted, value }",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/transaction-vote.test.ts", "gets only the values of its transaction"),
  },
  {
    name: "proposal-retried-unchecked",
    rule: "M7",
    breaks: "a transaction runs again after a failed accept without checking whether it was applied",
    rewrites: [{ file: attempt, from: "if (draft.isChanged) {", to: "if (false) {" }],
    killer: byTest(attemptTests, "is applied once"),
  },
  {
    name: "lost-proposal-acknowledged",
    rule: "M7",
    breaks: "a transaction is acknowledged although the check did not find it",
    rewrites: [{ file: attempt, from: 'return presence === "in";', to: "return true;" }],
    killer: byTest(attemptTests, "is evaluated again if another node has overwritten"),
  },
  {
    name: "completed-proposal-repeated",
    rule: "M7",
    breaks: "a transaction runs again although a read showed that another node completed it",
    rewrites: [{ file: attempt, from: '? found.includes("in")', to: "? false" }],
    killer: byTest(attemptTests, "is acknowledged without a round"),
  },
  {
    name: "proposal-checked-on-older-value",
    rule: "M7",
    breaks: "a read of a value older than an in-doubt proposal counts as proof that it will never be applied",
    rewrites: [{ file: proposal, from: "compareBallots(chosenAt, ballot) < 0", to: "false" }],
    killer: byTest(attemptTests, "is not repeated after a read"),
  },
  {
    name: "proposal-checked-without-rewrite",
    rule: "M7",
    breaks: "the check of an in-doubt proposal does not rewrite an absent key, so a recovery can still complete it",
    rewrites: [{ file: proposal, from: 'if (kind === "in") return', to: "return" }],
    killer: byExplorer("M in doubt", 1_000),
  },
  {
    name: "proposal-shares-origin",
    rule: "M7, R17",
    breaks: "proposals and single-key writes of a process share one deduplication entry",
    rewrites: [{ file: proposal, from: "`${process}+`", to: "process" }],
    killer: byTest(attemptTests, "is applied once"),
  },
];
