import { type Mutant, byTest } from "../mutant.ts";

const migration = "packages/replica/src/membership/level-migration.ts";
const migrationTest = "packages/replica/src/membership/level-migration.test.ts";
const replica = "packages/replica/src/open-replica.ts";

/** Mutants of format level upgrades, and of the automatic raise. */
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
    breaks: "a store acknowledges a format level although its header does not record it",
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
  {
    name: "change-before-raise",
    rule: "R26",
    breaks: "a node writes a key while the cluster is below the oldest served level",
    rewrites: [{ file: replica, from: "!core.heldWrites.delays(key)", to: "true" }],
    killer: byTest(migrationTest, "a change waits"),
  },
  {
    name: "removed-node-awaits-raise",
    rule: "R26",
    breaks: "a request on a node that was removed waits for a raise of which that node never learns",
    rewrites: [
      {
        file: "packages/replica/src/configuration/level-gate.ts",
        from: "heldWrites.refuse(this);",
        to: "return;",
      },
    ],
    killer: byTest(migrationTest, "as soon as its node is removed"),
  },
  {
    name: "transaction-before-raise",
    rule: "R26",
    breaks: "a node commits a transaction while the cluster is below the oldest served level",
    rewrites: [
      {
        file: replica,
        from: "heldWrites.run(sorted, deadline, start)",
        to: "start()",
      },
      {
        file: "packages/replica/src/transactions/transactions.ts",
        from: "if (this.#options.levelGate.isClosed)",
        to: "if (false)",
      },
    ],
    killer: byTest(migrationTest, "a transaction waits"),
  },
  {
    name: "backup-before-raise",
    rule: "R26",
    breaks: "a node takes a backup while the cluster is below the oldest served level",
    rewrites: [{ file: replica, from: "if (this.#core.levelGate.isClosed)", to: "if (false)" }],
    killer: byTest(migrationTest, "a backup waits"),
  },
  {
    name: "write-after-failed-raise",
    rule: "R26",
    breaks: "a write runs at its deadline although the level was not raised",
    rewrites: [
      {
        file: "packages/primitives/src/hold-queue.ts",
        from: "if (hold.refusal === undefined) this.#lift(waiter, hold);",
        to: "this.#lift(waiter, hold);",
      },
    ],
    killer: byTest(migrationTest, "a change waits"),
  },
  {
    name: "forwarded-write-before-raise",
    rule: "R26",
    breaks: "a node applies a forwarded write while the cluster is below the oldest served level",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forward-receiver.ts",
        from: "if (isOutdated(currentConfiguration.configuration))",
        to: "if (false)",
      },
    ],
    killer: byTest(migrationTest, "declines the writes"),
  },
  {
    name: "raise-omits-trusted-since",
    rule: "R43",
    breaks: "the raise makes reads trust the ballots that a membership change at a lower level copied",
    rewrites: [
      {
        file: migration,
        from: "const result = await register.decide(from.id, next);",
        to: "delete (next as { trustedSince?: number }).trustedSince;\n    const result = await register.decide(from.id, next);",
      },
    ],
    killer: byTest(migrationTest, "does not trust the ballots"),
  },
  {
    name: "raise-aborts-bootstrap",
    rule: "R26",
    breaks: "a founder below level 7 aborts the change that adds the initial members, which retires them",
    rewrites: [
      {
        file: "packages/replica/src/membership/membership-monitor.ts",
        from: ' && stageOf(host.state).kind === "member"',
        to: "",
      },
    ],
    killer: byTest(migrationTest, "finishes a bootstrap that was stopped at reconfig-list"),
  },
  {
    name: "raise-waits-for-copy",
    rule: "R26",
    breaks: "a node that takes over a membership change finishes its copy while all writes wait",
    rewrites: [
      {
        file: "packages/replica/src/membership/membership-monitor.ts",
        from: "isOutdated(joint.configuration)",
        to: "false",
      },
    ],
    killer: byTest(migrationTest, "aborts a membership change"),
  },
];
