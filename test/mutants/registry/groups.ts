import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const folder = "packages/replica/src/transactions/";
const tests = `${folder}group.test.ts`;
const modelChecked = byTest("packages/simulator/src/explorer/groups.test.ts", "in every state of a small group");

/** Mutants of group commit. */
export const groups: readonly Mutant[] = [
  {
    name: "group-revision-reused",
    rule: "R15, R23",
    breaks: "all writes of a group to one key get the same revision",
    rewrites: [{ file: `${folder}draft.ts`, from: "} = (this.#writes.get(key) ?? ", to: "} = (" }],
    killer: modelChecked,
  },
  {
    name: "group-version-counted-once",
    rule: "R23",
    breaks: "a key's version counts a group's writes as one",
    rewrites: [
      {
        file: `${folder}draft.ts`,
        from: "this.currentOf(key)?.version",
        to: "this.#locked.get(key)?.current?.version",
      },
    ],
    killer: modelChecked,
  },
  {
    name: "group-revision-not-stored",
    rule: "R15, R23",
    breaks: "a commit record loses the revisions and versions that were reported for the group's transactions",
    rewrites: [
      { file: "packages/replica/src/encoding/transaction-state.ts", from: "{ ...write, assigned }", to: "write" },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "group-applies-withdrawn-member",
    rule: "R16, R23",
    breaks: "a group commits the writes of a transaction that has timed out as not applied",
    rewrites: [
      { file: `${folder}group.ts`, from: "isWriting && transaction.isDone()", to: "isWriting && !transaction" },
    ],
    killer: byTest(tests, "does not apply a transaction that timed out between its evaluation and the commit"),
  },
  {
    name: "group-withdraws-sent-member",
    rule: "R16, R23",
    breaks: "a transaction times out as not applied after its group has sent the commit",
    rewrites: [{ file: `${folder}group.ts`, from: 'isWriting ? "committing" : "locking"', to: '"locking"' }],
    killer: bySimulator(),
  },
  {
    name: "group-read-before-commit",
    rule: "R16, R23",
    breaks: "a read-only transaction gets its result before its group commits",
    rewrites: [
      {
        file: `${folder}group.ts`,
        from: "    this.isCommitSent = true;\n",
        to: "    this.isCommitSent = true;\n    for (const result of evaluation.results) if (!result.isWriting) deliverResult(result, true);\n",
      },
    ],
    killer: byTest(tests, "returns no result or error that depends on an aborted write"),
  },
  {
    name: "group-keeps-unlocked-member",
    rule: "R23",
    breaks: "a group evaluates a transaction although one of its keys could not be locked",
    rewrites: [{ file: `${folder}group.ts`, from: "    this.#retainOnly(hasKeys);\n", to: "" }],
    killer: bySimulator("locks"),
  },
  {
    name: "secondary-lock-proposed-first",
    rule: "R23",
    breaks: "the secondary keys are locked concurrently with the primary key",
    rewrites: [
      {
        file: `${folder}lock-attempt.ts`,
        from: "await this.#lock(this.#ownLock.primaryKey, true, deadline);\n    if (this.acquired.size > 0) {",
        to: "await Promise.all([this.#lock(this.#ownLock.primaryKey, true, deadline), this.#lockSecondaries(keys, transactions, deadline)]);\n    if (false) {",
      },
    ],
    killer: byTest(tests, "while the primary key's prepare is lost"),
  },
  {
    name: "group-admits-lower-key",
    rule: "R23, R25",
    breaks: "a group admits a key below the one that it has locked as its primary key",
    rewrites: [{ file: `${folder}group.ts`, from: "this.#admitWaiting(hasKeys);", to: "this.#admitWaiting();" }],
    killer: byTest(tests, "keeps its commit record on its lowest key"),
  },
  {
    name: "group-record-unbounded",
    rule: "R23",
    breaks: "a group's commit record may exceed the size limit",
    rewrites: [{ file: `${folder}evaluation.ts`, from: "if (isShared && ", to: "if (!draft && " }],
    killer: byTest(tests, "leaves the writes that do not fit"),
  },
  {
    name: "group-reuses-stale-run",
    rule: "R15, R23",
    breaks: "the result of a slow transform is committed although its keys have changed since it read them",
    rewrites: [{ file: `${folder}pending-transaction.ts`, from: "this.keys.every(", to: "[].every(" }],
    killer: byTest(
      tests,
      "gives a slow transaction function enough time on its second run, although its keys stay busy",
    ),
  },
  {
    name: "group-restored-as-one-write",
    rule: "R23, R25",
    breaks: "a backup counts a committed group's writes to a locked key as one",
    rewrites: [
      { file: "packages/replica/src/restore/backup-resolver.ts", from: "write.assigned?.version ?? ", to: "" },
    ],
    killer: byTest(
      "packages/replica/src/restore/backup-resolver.test.ts",
      "uses the version that a group commit assigned to a key that is still locked",
    ),
  },
];
