import { type Mutant, byTest } from "../mutant.ts";

const transactions = "packages/client/src/transactions";
const test = "apps/node/src/grpc/busy-reads.test.ts";

/** Mutants of transaction functions that skip validation because their reads form a snapshot. */
export const busyReads: readonly Mutant[] = [
  {
    name: "partial-snapshot-trusted",
    rule: "R23",
    breaks: "a transaction function is not validated although only some of its reads belong to the snapshot",
    rewrites: [{ file: `${transactions}/run.ts`, from: "return this.readSet.every(", to: "return this.readSet.some(" }],
    killer: byTest(test, "is validated again if it reads a key that the previous run did not read"),
  },
  {
    name: "rejection-after-snapshot-trusted",
    rule: "R23",
    breaks: "a rejection by a state that is newer than the function's snapshot is reported",
    rewrites: [
      {
        file: `${transactions}/transaction.ts`,
        from: "if (failure === undefined && run.isSnapshot)",
        to: "if (run.isSnapshot)",
      },
    ],
    killer: byTest(
      test,
      "a transaction retries instead of reporting a transition's rejection if the instance's state is newer than the transaction's other reads",
    ),
  },
];
