import { type Mutant, bySimulator, byTest } from "../mutant.ts";
import { groups } from "./groups.ts";

const folder = "packages/replica/src/transactions/";

/** Mutants of multi-key transactions. */
export const transactions: readonly Mutant[] = [
  {
    name: "transaction-lock-ignored",
    rule: "R23",
    breaks: "other operations read and modify keys locked by a transaction",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "return lock === undefined ?",
        to: "return lock === undefined || lock.primaryKey !== undefined ?",
      },
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: '  assert(transactionState?.lock === undefined, "a value locked by a transaction must not be read (rule R23)");\n',
        to: "",
      },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "locked-key-locked-again",
    rule: "R23",
    breaks: "a transaction locks a key that another transaction has locked",
    rewrites: [
      {
        file: `${folder}steps.ts`,
        from: 'if (transactionState?.lock !== undefined)\n      return { kind: "keep", output: { kind: "refused", lock: transactionState.lock } };',
        to: "",
      },
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: '  assert(transactionState?.lock === undefined, "a value locked by a transaction must not be read (rule R23)");\n',
        to: "",
      },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "commit-record-overwritten",
    rule: "R23",
    breaks: "a transaction uses a primary key that still has another transaction's commit record",
    rewrites: [
      {
        file: `${folder}steps.ts`,
        from: "if (isPrimary && commitRecord !== undefined)",
        to: "if (isPrimary && commitRecord?.transaction === lock.transaction)",
      },
    ],
    killer: byTest(`${folder}group.test.ts`, "does not overwrite the commit record"),
  },
  {
    name: "commit-without-primary-lock",
    rule: "R23",
    breaks: "a transaction commits although the lock on its primary key was released",
    rewrites: [
      {
        file: `${folder}steps.ts`,
        from: '    if (!isLockedBy(envelope, transaction)) return { kind: "keep", output: "lost" };\n',
        to: "    void envelope;\n",
      },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "commit-record-removed-early",
    rule: "R23",
    breaks: "a commit record is removed before the transaction's other keys are updated",
    rewrites: [
      {
        file: `${folder}lock-resolver.ts`,
        from: "steps.add(sizes.get(key) ?? 0, proposer.runStep(key, unlockStep(transaction, write), deadline));",
        to: "",
      },
      {
        file: `${folder}lock-resolver.ts`,
        from: "    await dropped;\n",
        to: "    await dropped;\n    await Promise.all(secondaryUpdates.map(({ key, write }) => proposer.runStep(key, unlockStep(transaction, write), deadline)));\n",
      },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "lock-released-without-update",
    rule: "R23",
    breaks: "an operation that finds a lock releases it without applying the committed write",
    rewrites: [
      {
        file: `${folder}lock-resolver.ts`,
        from: 'status.kind === "decided" ?',
        to: 'status.kind === "decided" && status.commitRecord.secondaryUpdates.length === 0 ?',
      },
    ],
    killer: bySimulator("locks"),
  },
  {
    name: "unknown-decision-repeated",
    rule: "R23",
    breaks: "a transaction with an unknown outcome is run again",
    rewrites: [
      {
        file: `${folder}lock-attempt.ts`,
        from: 'if (status === undefined || status.output.kind === "over") throw error;',
        to: "if (status === undefined) throw error;",
      },
    ],
    killer: byTest(`${folder}group.test.ts`, "if another node has finished its commit"),
  },
  {
    name: "locked-tombstone-collected",
    rule: "R23",
    breaks: "a deleted key is garbage collected although it has a lock or commit record",
    rewrites: [
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "if (bytes[0] !== formatVersion && bytes[0] !== formatVersion + stampedFlag) return false;",
        to: "if (hasFlag(bytes[0], taggedFlag)) return false;",
      },
    ],
    killer: byTest("packages/replica/src/encoding/envelope.test.ts", "does not treat such a register as a tombstone"),
  },
  {
    name: "commit-record-not-copied",
    rule: "R23, R31",
    breaks: "a new member counts as caught up without the commit record of a deleted key",
    rewrites: [
      {
        file: "packages/replica/src/membership/copy-rounds.ts",
        from: "payload === undefined && transactionState === undefined",
        to: "payload === undefined || transactionState === null",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/copy-rounds.test.ts",
      "does not complete for a deleted key if the new member lacks its transaction commit record",
    ),
  },
  {
    name: "decision-cached-by-revision",
    rule: "R15",
    breaks: "a single-key transaction reuses its decision for another value with the same tentative revision",
    rewrites: [
      {
        file: "packages/replica/src/transactions/single-key.ts",
        from: " && sameBytes(a.payload, b.payload)",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/transactions/single-key.test.ts",
      "no acknowledged write is lost if an operation times out while its round waits for a transaction",
    ),
  },
  {
    name: "list-misses-committed-write",
    rule: "R23",
    breaks: "a listing returns a key's value from before a committed transaction",
    rewrites: [
      {
        file: "packages/replica/src/list/lister.ts",
        from: "    if (content.transactionState?.lock !== undefined) return undefined;\n",
        to: "",
      },
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: '  assert(transactionState?.lock === undefined, "a value locked by a transaction must not be read (rule R23)");\n',
        to: "",
      },
    ],
    killer: bySimulator("locks"),
  },
  ...groups,
];
