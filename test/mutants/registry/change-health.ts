import { type Mutant, byTest } from "../mutant.ts";

const health = "packages/services/src/cluster/health";
const tests = `${health}/change-assessor.test.ts`;
const byOperator = byTest("test/simulation/operator.test.ts", "leave a serving cluster serving");

/** Mutants of the assessment of membership changes. */
export const changeHealth: readonly Mutant[] = [
  {
    name: "change-not-assessed",
    rule: "R31",
    breaks: "a change is judged only by the responses that its coordinator receives",
    rewrites: [
      {
        file: "packages/replica/src/membership/reconfigurations.ts",
        from: "changeAssessor !== undefined &&",
        to: "false &&",
      },
    ],
    killer: byOperator,
  },
  {
    name: "change-ignores-links",
    rule: "R31",
    breaks: "members that respond to the coordinator are assumed to reach each other",
    rewrites: [
      {
        file: `${health}/change-rule.ts`,
        from: "[store, reaches(observer, store)]",
        to: "[store, responded.includes(store)]",
      },
    ],
    killer: byOperator,
  },
  {
    name: "commit-not-assessed",
    rule: "R31",
    breaks: "a change commits although a link has failed since it started",
    rewrites: [
      { file: "packages/membership/src/coordinator/in-joint.ts", from: " || awaitsApproval(state, stage)", to: "" },
    ],
    killer: byTest(tests, "is aborted if a link fails before the commit"),
  },
  {
    name: "first-objection-final",
    rule: "R31",
    breaks: "a distant node is rejected because the first probes spend their time on connecting",
    rewrites: [
      { file: "packages/membership/src/coordinator/probing.ts", from: "stage.isProvisional !== true &&", to: "" },
    ],
    killer: byTest("packages/membership/src/coordinator/steps.test.ts", "a first objection that arrives late"),
  },
  {
    name: "unencrypted-node-added",
    rule: "R31",
    breaks: "a cluster with TLS sends its data to a node without it",
    rewrites: [{ file: "packages/membership/src/plan.ts", from: "return unencrypted ??", to: "return" }],
    killer: byTest("packages/membership/src/transport-checks.test.ts", "rejects a new node without TLS"),
  },
  {
    name: "machine-lost-in-change",
    rule: "R31",
    breaks: "the last voter with the code of a state machine is replaced by one without it",
    rewrites: [{ file: `${health}/change-assessor.ts`, from: " ?? lostMachines", to: "" }],
    killer: byTest(`${health}/machine-coverage.test.ts`, "the last voter with a machine"),
  },
  {
    name: "version-8-admitted",
    rule: "R26",
    breaks: "a peer with protocol version 8 connects, although a list beside it can return a stale value",
    rewrites: [{ file: "packages/transport-grpc/src/hello.ts", from: "leastProtocol = 9", to: "leastProtocol = 8" }],
    killer: byTest("packages/transport-grpc/src/transport.io.test.ts", "refuses a caller that speaks version 8"),
  },
  {
    name: "slow-standby-selected",
    rule: "R38",
    breaks: "autopilot selects a standby with a slow disk although a healthy one exists",
    rewrites: [
      {
        file: "packages/membership/src/autopilot/placement.ts",
        from: "view.slow?.includes(candidate.store)",
        to: "false",
      },
    ],
    killer: byTest(tests, "promotes the healthy standby"),
  },
  {
    name: "moved-voter-assessed",
    rule: "R44",
    breaks: "members that have all moved cannot record their addresses while a voter is suspended",
    rewrites: [
      { file: "packages/services/src/cluster/health/change-rule.ts", from: ".every(hasMoved)", to: ".length === 0" },
    ],
    killer: byTest("packages/services/src/cluster/health/change-rule.test.ts", "restored over broken links"),
  },
];
