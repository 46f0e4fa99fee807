import { type Mutant, byTest } from "../mutant.ts";

/** Mutants of the conditions, beyond a majority, that a membership change waits for. */
export const newcomers: readonly Mutant[] = [
  {
    name: "majority-of-newcomers",
    rule: "R31",
    breaks: "a change continues without a lost new member although `allowDegraded` is not set",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/coordinator.ts",
        from: "const { allowDegraded = false } =",
        to: "const { allowDegraded = true } =",
      },
    ],
    killer: byTest("packages/replica/src/membership/newcomer-lost.test.ts", "if a joining node crashes"),
  },
  {
    name: "newcomer-left-behind",
    rule: "R31",
    breaks: "a change is committed once a majority of the new set has all data, even if new members do not",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/change-state.ts",
        from: "return allowDegraded ? [] : votersIn(joiningMembersOf(link.configuration));",
        to: "return allowDegraded || link.configuration.epoch > 0 ? [] : votersIn(joiningMembersOf(link.configuration));",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "waits for a joining member even if a majority has the batch",
    ),
  },
  {
    name: "commit-on-old-news",
    rule: "R31",
    breaks: "a new member that responded during the catch-up still counts as alive at the commit",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/in-joint.ts",
        from: 'if (task.kind !== "commit" || (phase !== undefined && phase !== jointTasks.commit.phase)) return stage;',
        to: 'if (task.kind !== "commit" || phase === jointTasks.consult.phase) return stage;',
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/steps.test.ts",
      "waits until the joining member responds to a heartbeat sent after the catch-up",
    ),
  },
  {
    name: "silent-newcomer-kept",
    rule: "R31",
    breaks: "a change waits indefinitely for an unresponsive new member",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/failure-detector.ts",
        from: "if (lost.length > 0) return",
        to: "if (lost.length > members.length) return",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "waits for a joining member even if a majority has the batch, and aborts after reachMs",
    ),
  },
  {
    name: "last-spare-taken",
    rule: "R31",
    breaks: "a healthy member is removed although another is down and one more failure would cost the quorum",
    rewrites: [
      {
        file: "packages/membership/src/commit-rule.ts",
        from: "return spare < 0 || leaving.length > joiningMembersOf(sets).length ? unresponsive : [];",
        to: "return spare < 0 && leaving.length > 0 ? unresponsive : [];",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/coordinator.test.ts",
      "is rejected if removing a healthy member while another is down leaves no fault tolerance",
    ),
  },
  {
    name: "round-passes-newcomers-by",
    rule: "R31",
    breaks: "an identity round counts as a copy although it did not reach the new member",
    rewrites: [
      {
        file: "packages/replica/src/membership/copy-rounds.ts",
        from: "holders.length === 0 ||",
        to: "holders.length >= 0 ||",
      },
    ],
    killer: byTest("packages/replica/src/membership/copy-rounds.test.ts", "must be repeated if the new member"),
  },
];
