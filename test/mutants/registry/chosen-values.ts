import { type Mutant, bySimulator, byTest } from "../mutant.ts";

/** Mutants that act on a value that may never be chosen. */
export const chosenValues: readonly Mutant[] = [
  {
    name: "unchosen-commit-record-applied",
    rule: "R23",
    breaks: "a commit record in the local store is applied without a round on its primary key",
    rewrites: [
      {
        file: "packages/replica/src/transactions/lock-resolver.ts",
        from: "await proposer.runStep(\n      primaryKey,\n      abortUnlessCommitted(commitRecord.transaction),\n      clock.now() + cleanupTimeoutMs,\n    );",
        to: '{ output: { kind: "decided", commitRecord, proposer, clock } };',
      },
    ],
    killer: bySimulator("isolated-locks"),
  },
  {
    name: "commit-adopted-after-read",
    rule: "R10",
    breaks: "a node that reads the commit of a membership change adopts it before the new members have stored it",
    rewrites: [
      {
        file: "packages/replica/src/membership/membership-monitor.ts",
        from: '    if (configuration?.kind === "joint") return true;\n',
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/membership/membership-monitor.test.ts", "does not adopt the commit"),
  },
];
