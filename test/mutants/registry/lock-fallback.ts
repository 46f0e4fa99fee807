import { type Mutant, byTest } from "../mutant.ts";

const attempt = "packages/replica/src/transactions/proposal-attempt.ts";
const attemptTests = "packages/replica/src/transactions/proposal-attempt.test.ts";

/** Mutants of the choice between one accept and locks (M14). */
export const lockFallback: readonly Mutant[] = [
  {
    name: "local-protocol-ignored",
    rule: "M5, R26",
    breaks: "a replica uses a transport whose codec may drop the record of a promise",
    rewrites: [{ file: "packages/replica/src/api/ports.ts", from: "localProtocol >= requiredProtocol", to: "true" }],
    killer: byTest("packages/replica/src/api/ports.test.ts", "does not open on a transport"),
  },
  {
    name: "peer-protocol-ignored",
    rule: "M5, R26",
    breaks: "a replica counts the votes of a peer whose codec may drop the record of a promise",
    rewrites: [{ file: "packages/replica/src/api/ports.ts", from: "protocol >= requiredProtocol", to: "true" }],
    killer: byTest("packages/replica/src/api/ports.test.ts", "ignores the frames"),
  },
  {
    name: "proposal-size-unbounded",
    rule: "M14",
    breaks: "a proposal is sent although its old and new values exceed half a frame",
    rewrites: [
      {
        file: attempt,
        from: "transactionBytes(keys, values, previous) > proposalBytesMax(this.#options)",
        to: "false",
      },
    ],
    killer: byTest(attemptTests, "exceed half a frame"),
  },
  {
    name: "claim-waits-for-slow-change",
    rule: "M14",
    breaks: "a transaction holds its other keys while a slow change blocks one",
    rewrites: [
      { file: "packages/replica/src/proposer/claims.ts", from: "queues.get(key)?.isBlocked === true", to: "false" },
      {
        file: "packages/replica/src/proposer/claims.ts",
        from: "onBlocked: () => {",
        to: "onBlocked: () => {\n        return;",
      },
    ],
    killer: byTest(attemptTests, "if a slow change blocks one of its keys"),
  },
  {
    name: "proposal-ignores-lock",
    rule: "M14, R23",
    breaks: "a proposal builds on a key that another transaction has locked",
    rewrites: [
      { file: attempt, from: "if (lock !== undefined) return await", to: "if (false) return await" },
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: '  assert(transactionState?.lock === undefined, "a value locked by a transaction must not be read (rule R23)");\n',
        to: "",
      },
    ],
    killer: byTest(attemptTests, "a later transaction waits for the locks"),
  },
  {
    name: "slow-transaction-proposed-again",
    rule: "M14",
    breaks: "the second run of a slow transaction blocks the writes of its keys",
    rewrites: [
      { file: "packages/replica/src/transactions/evaluation.ts", from: "transaction.needsLocks = true;", to: "" },
    ],
    killer: byTest(attemptTests, "if its slow function must run again"),
  },
];
