import { type Mutant, byTest } from "../mutant.ts";

/** Mutants of format level upgrades. */
export const levels: readonly Mutant[] = [
  {
    name: "level-raised-before-all-record-it",
    rule: "R26",
    breaks: "a format level upgrade is chosen after only one member has recorded the level",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/upgrading.ts",
        from: "if (missing.length === 0) return",
        to: "if (missing.length < members.length) return",
      },
      {
        file: "packages/membership/src/coordinator/upgrading.ts",
        from: "const isRecorded = before.task.kind",
        to: "const isRecorded = members.length > 0 || before.task.kind",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/upgrading.test.ts",
      "is not proposed until every member has recorded the level",
    ),
  },
  {
    name: "level-not-stored",
    rule: "R26",
    breaks: "a store acknowledges a format level although an older release can still open it",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/adoption.ts",
        from: "  pending.putLevel(level);\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/upgrade.test.ts",
      "raises all members to the newest level, after which restarts and membership changes still work",
    ),
  },
  {
    name: "outdated-newcomer",
    rule: "R26",
    breaks: "a node joins a cluster whose format level it does not support",
    rewrites: [
      {
        file: "packages/membership/src/plan.ts",
        from: "if (known < levelOf(current)) {",
        to: "if (known < 1) {",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/upgrading.test.ts",
      "rejects joining nodes that do not support the level, and keeps the level across membership changes",
    ),
  },
];
