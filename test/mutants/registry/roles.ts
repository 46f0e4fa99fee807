import { type Mutant, byTest } from "../mutant.ts";

const configuration = "packages/membership/src/configuration.ts";
const policy = "packages/membership/src/failover.ts";
const rolesTest = "packages/membership/src/roles.test.ts";
const policyTest = "packages/membership/src/failover.test.ts";
const failoverTest = "packages/replica/src/membership/failover.test.ts";
const changesTest = "packages/replica/src/membership/witness-changes.test.ts";

/** Mutants of the rules that roles extend, and of the failover policy. */
export const roles: readonly Mutant[] = [
  {
    name: "roles-not-compared",
    rule: "R12",
    breaks: "member lists are compared without roles, so the abort of a voter's return is mistaken for its commit",
    rewrites: [{ file: configuration, from: " && other.role === role", to: "" }],
    killer: byTest(rolesTest, "distinguishes an aborted restoration from a committed one"),
  },
  {
    name: "role-changes-in-place",
    rule: "R12",
    breaks: "a store changes between voter and witness",
    rewrites: [{ file: configuration, from: " ?? validateRoleChanges(configuration)", to: "" }],
    killer: byTest(rolesTest, "cannot change from"),
  },
  {
    name: "roles-below-level",
    rule: "R26",
    breaks: "a configuration has roles at a level whose members would count a witness as a voter",
    rewrites: [{ file: configuration, from: 'if (!supports(configuration, "roles"))', to: "if (false)" }],
    killer: byTest(rolesTest, "is invalid below format level 4"),
  },
  {
    name: "success-awaits-both-voters",
    rule: "R11",
    breaks: "a change waits for both voters to adopt its result, although one of them may have been suspended",
    rewrites: [
      { file: "packages/membership/src/coordinator/leave-joint.ts", from: "canFailOver(members) || ", to: "" },
    ],
    killer: byTest(changesTest, "completes if a voter dies between the commit and its adoption"),
  },
  {
    name: "first-connection-counts-as-outage",
    rule: "W9",
    breaks: "a voter aborts a change because its first connection to the added voter takes over one failover timeout",
    rewrites: [{ file: policy, from: " || isConnecting?.(store) === true", to: "" }],
    killer: byTest(changesTest, "takes two failover timeouts to connect to the added one"),
  },
  {
    name: "restarted-voter-awaits-first-connection",
    rule: "W9",
    breaks: "a voter that restarts during a change waits several failover timeouts for a voter that is down",
    rewrites: [
      {
        file: "packages/replica/src/membership/failover-monitor.ts",
        from: "configuration.epoch !== this.#firstEpoch && ",
        to: "",
      },
    ],
    killer: byTest(changesTest, "if the sole voter restarts during a return"),
  },
  {
    name: "witness-forgets-batches",
    rule: "R19",
    breaks: "a witness keeps the voters' batch numbers only in memory",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/seen-batches.ts",
        from: "    if (durable > 0 && !this.isDirty) this.#startTimer();\n",
        to: "",
      },
    ],
    killer: byTest(changesTest, "is detected by a restarted witness"),
  },
  {
    name: "sole-voter-restarts-alone",
    rule: "R19",
    breaks: "a restarted sole voter serves after a timeout, without a majority of the deciders",
    rewrites: [
      {
        file: "packages/replica/src/membership/restart-check.ts",
        from: "    if (this.#lacksConfigurationQuorum(configuration)) return false;\n",
        to: "",
      },
    ],
    killer: byTest(
      failoverTest,
      "keeps a restarted sole voter from serving until a majority of the members has responded",
    ),
  },
  {
    name: "witness-clock-ignored",
    rule: "R74",
    breaks: "only the voters' clocks count, so two cannot outvote a wrong one",
    rewrites: [
      {
        file: "packages/replica/src/peers/wall-clocks.ts",
        from: "of membersOf(configuration))",
        to: "of membersOf(configuration).filter(({ role }) => role === undefined))",
      },
    ],
    killer: byTest(
      "packages/replica/src/peers/witness-clock.test.ts",
      "forms a majority with one voter against another voter whose clock is off by",
    ),
  },
  {
    name: "sole-voter-replaceable",
    rule: "R29",
    breaks: "a damaged sole voter may be set aside",
    rewrites: [{ file: configuration, from: "return canFailOver(deciders) || ", to: "return true || " }],
    killer: byTest(rolesTest, "allow any store to be replaced except that of the sole voter"),
  },
  {
    name: "returning-voter-not-a-newcomer",
    rule: "R31",
    breaks: "a change restores a suspended voter that does not respond",
    rewrites: [
      {
        file: "packages/membership/src/commit-rule.ts",
        from: 'old.filter(({ role }) => role !== "suspended")',
        to: "old",
      },
    ],
    killer: byTest(changesTest, "is rejected if it keeps a suspended voter"),
  },
  {
    name: "non-voter-serves-data",
    rule: "W1",
    breaks: "a witness or suspended voter serves requests for data",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "if (role === undefined || !isDataRequest(body))",
        to: "if (role !== null || !isDataRequest(body))",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/fence-roles.test.ts",
      ", rejects all data requests and admits votes on the configuration",
    ),
  },
  {
    name: "witness-coordinates",
    rule: "W7",
    breaks: "a witness takes over a membership change, and so reads the data",
    rewrites: [
      {
        file: "packages/replica/src/membership/membership-monitor.ts",
        from: 'else if (currentConfiguration.role === "voter")',
        to: "else",
      },
    ],
    killer: byTest(changesTest, "is never taken over by the witness"),
  },
  {
    name: "leaving-voter-takes-over",
    rule: "W8",
    breaks: "a voter that is shutting down makes itself the only voter",
    rewrites: [{ file: policy, from: ' || own === "leaving"', to: "" }],
    killer: byTest(policyTest, "does nothing if this node is leaving"),
  },
  {
    name: "own-pause-counts-as-silence",
    rule: "W8",
    breaks: "a voter that was paused suspends its healthy peer",
    rewrites: [{ file: policy, from: "2 * heartbeatMs(limits))", to: "Number.POSITIVE_INFINITY)" }],
    killer: byTest(policyTest, "does not count its own pause"),
  },
  {
    name: "return-without-backoff",
    rule: "W9",
    breaks: "the delay before a return never grows, so a flapping voter stalls writes repeatedly",
    rewrites: [{ file: policy, from: "returns: returns + 1", to: "returns" }],
    killer: byTest(failoverTest, "backs off until a flapping voter no longer stays healthy long enough to be restored"),
  },
  {
    name: "return-not-aborted",
    rule: "W9",
    breaks: "a return whose voter has failed blocks writes until the timeout of the membership change",
    rewrites: [
      {
        file: policy,
        from: "  // An isolated node proposes nothing",
        to: '  if (configuration.kind === "joint") return undefined;\n  // An isolated node proposes nothing',
      },
    ],
    killer: byTest(failoverTest, "is aborted within the failover timeout"),
  },
  {
    name: "copies-count-as-silence",
    rule: "W9",
    breaks: "heartbeats that wait behind copies abort every return over a slow link",
    rewrites: [{ file: policy, from: "const copyTimeouts = 5;", to: "const copyTimeouts = 1;" }],
    killer: byTest(
      "packages/replica/src/membership/slow-return.test.ts",
      "restores a suspended voter even if one value takes longer than the failover timeout to transfer",
    ),
  },
  {
    name: "outage-counts-after-return",
    rule: "W9",
    breaks: "a restored voter is suspended again because of the heartbeats that it missed before its return",
    rewrites: [{ file: policy, from: " || (store === before.suspended && store !== suspended)", to: "" }],
    killer: byTest(changesTest, "without suspending it again"),
  },
];
