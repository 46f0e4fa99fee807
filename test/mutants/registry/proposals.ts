import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const attempt = "packages/replica/src/transactions/proposal-attempt.ts";
const rounds = "packages/replica/src/proposer/multi-key-rounds.ts";
const vote = "packages/replica/src/acceptor/transaction-vote.ts";
const table = "packages/replica/src/acceptor/record-table.ts";
const acceptor = "packages/synod/src/multi-acceptor.ts";
const attemptTests = "packages/replica/src/transactions/proposal-attempt.test.ts";
const voteTests = "packages/replica/src/acceptor/transaction-vote.test.ts";

/** Mutants of the accept and the commit of a transaction (M1 to M4). */
export const proposals: readonly Mutant[] = [
  {
    name: "read-key-not-proposed",
    rule: "M1",
    breaks: "a proposal omits the keys that its transaction only reads",
    rewrites: [
      {
        file: attempt,
        from: "const { quorumContext, atMs, keys, bases, envelopes } = this.#promised as Promised;",
        to: "const { quorumContext, atMs, ...all } = this.#promised as Promised;\n    const isKept = (_, at) => !draft.isChanged || draft.writeOf(all.keys[at]) !== undefined;\n    const [keys, bases, envelopes] = [all.keys, all.bases, all.envelopes].map((each) => each.filter(isKept));",
      },
    ],
    killer: byTest(attemptTests, "a key that it only reads changes"),
  },
  {
    name: "proposal-ignores-cached-promises",
    rule: "M1",
    breaks: "a transaction prepares keys whose promises are cached",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: "const missing = keys.filter((_, at) => known[at] === undefined);",
        to: "known.fill(undefined);\n    const missing = keys;",
      },
    ],
    killer: byTest(attemptTests, "takes one round trip"),
  },
  {
    name: "proposal-partly-accepted",
    rule: "M2",
    breaks: "a store writes the keys that admit their ballots although another key does not",
    rewrites: [
      {
        file: acceptor,
        from: "return { registers: undefined, reply: conflict };",
        to: "return { registers: steps.map(({ register }) => register), reply: conflict };",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "proposal-without-record",
    rule: "M2",
    breaks: "a store accepts a proposal without storing its record",
    rewrites: [{ file: vote, from: "      pending.records.add(body);\n", to: "" }],
    killer: bySimulator(),
  },
  {
    name: "records-not-loaded",
    rule: "M2",
    breaks: "a restarted store ignores its transaction records",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "new RecordTable(readRecords(meta))",
        to: "new RecordTable()",
      },
    ],
    killer: byTest(voteTests, "which a restart finds again"),
  },
  {
    name: "duplicate-restores-record",
    rule: "M2",
    breaks: "a duplicate accept replaces a committed record with an unmarked one",
    rewrites: [
      {
        file: vote,
        from: "if (registers === undefined) return reply;",
        to: 'if (registers === undefined && reply.kind === "accepted") pending.records.add(body);\n      if (registers === undefined) return reply;',
      },
    ],
    killer: byTest(voteTests, "duplicated after the commit"),
  },
  {
    name: "record-outlives-its-ballot",
    rule: "M2",
    breaks: "a record still applies to a register that was overwritten",
    rewrites: [
      { file: table, from: " && sameBallot(ballotOf(found), ballot) ? found", to: " ? found" },
      {
        file: "packages/replica/src/acceptor/pending-batch.ts",
        from: "    this.records.onRegisterWritten(key, register);\n",
        to: "",
      },
    ],
    killer: byTest(voteTests, "overwritten before a restart"),
  },
  {
    name: "commit-without-quorum",
    rule: "M3",
    breaks: "a proposal is committed although a higher ballot preempted its accept",
    rewrites: [
      {
        file: rounds,
        from: 'if (verdict.kind === "won") return "chosen";',
        to: 'if (verdict.kind !== "late") return "chosen";',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "commit-ignores-promise",
    rule: "M3",
    breaks: "a store acknowledges a commit after it has promised a higher ballot",
    rewrites: [
      { file: acceptor, from: " && compareBallots(slot.register?.promised ?? zeroBallot, next) <= 0", to: "" },
    ],
    killer: bySimulator(),
  },
  {
    name: "commit-mark-not-synced",
    rule: "M3",
    breaks: "a store acknowledges a commit that it has marked only in memory",
    rewrites: [{ file: table, from: "    this.#changes.set(id, entry.record);\n", to: "" }],
    killer: byTest(voteTests, "is still marked as committed after a restart"),
  },
  {
    name: "keys-reused-before-finished",
    rule: "M4",
    breaks: "the next promises are cached as soon as the commit is sent",
    rewrites: [
      { file: rounds, from: "    this.#forget(id);\n", to: "" },
      {
        file: rounds,
        from: "    const verdict = await committing;\n",
        to: '    void committing.then(({ kind }) => kind === "won" && this.#forget(id));\n    const verdict = { kind: "won" };\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "failed-commit-keeps-promises",
    rule: "M4",
    breaks: "the next promises are cached although the commit failed",
    rewrites: [
      {
        file: rounds,
        from: "      if (!isReleased) sources.drop(keys);\n      return",
        to: "      keys.forEach((key, at) => sources.keep(key, quorumContext, next, values[at]));\n      return",
      },
    ],
    killer: byTest(attemptTests, "if its commit fails"),
  },
  {
    name: "chosen-proposal-abandoned",
    rule: "M4",
    breaks: "an error after the choice releases the keys without a commit",
    rewrites: [{ file: attempt, from: "    await this.finish();\n", to: "" }],
    killer: byTest(attemptTests, "even after an error that follows the choice"),
  },
  {
    name: "forget-before-finished",
    rule: "M4",
    breaks: "the notice to forget a record is sent before its commit",
    rewrites: [
      {
        file: rounds,
        from: "    const committing = ",
        to: "    this.#forget(id);\n    this.#sendForgetNotice();\n    const committing = ",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "forgotten-record-hidden",
    rule: "M4",
    breaks: "a forgotten record no longer counts although it is still on the disk",
    rewrites: [
      { file: table, from: "this.#byKey.has(key) ||", to: "this.#byKey.get(key)?.entry.isForgotten === false ||" },
    ],
    killer: byTest(voteTests, "counts after a forget notice"),
  },
];
