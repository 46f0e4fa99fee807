import { type Mutant, byTest } from "../mutant.ts";

const host = "packages/replica/src/acceptor/acceptor-host.ts";
const wrongDisk = "packages/replica/src/wrong-disk.test.ts";
const health = "packages/services/src/cluster/health/health.test.ts";
const fullDisks = "packages/services/src/cluster/full-disks.test.ts";
const expiry = "packages/services/src/cluster/directory/expiry.test.ts";

/** Mutants of recovery from abnormal cluster states. */
export const recovery: readonly Mutant[] = [
  {
    name: "batch-reported-before-voting",
    rule: "R19",
    breaks: "a process on an old disk copy reports its batches before it may vote, so the intact disk is rejected",
    rewrites: [{ file: host, from: "return this.#hasVoted && this.#checkedBy", to: "return this.#checkedBy" }],
    killer: byTest(wrongDisk, "could not detect it"),
  },
  {
    name: "batch-reported-before-check",
    rule: "R19",
    breaks:
      "a process on an old disk copy reports its batches to the peer that rejects it, so the intact disk is rejected",
    rewrites: [{ file: host, from: " && this.#checkedBy.has(peer as StoreId)", to: "" }],
    killer: byTest(wrongDisk, "serves from the intact disk even after the copy ran while the witness was unreachable"),
  },
  {
    name: "batch-never-reported",
    rule: "R19",
    breaks: "a process votes without reporting its batches, so an old copy of its disk serves",
    rewrites: [{ file: host, from: "      this.#hasVoted ||= isAllowed;\n", to: "" }],
    killer: byTest(wrongDisk, "once a clone of it"),
  },
  {
    name: "copy-silence-counts-after-return",
    rule: "W9",
    breaks: "missed heartbeats that were tolerated during the copy cause a failover right after the voter returns",
    rewrites: [
      { file: "packages/membership/src/failover.ts", from: " || isCaughtUp(store) || isCaughtUp(self)", to: "" },
    ],
    killer: byTest(
      "packages/membership/src/failover.test.ts",
      "a full timeout after a voter's return, despite missed heartbeats during the copy",
    ),
  },
  {
    name: "full-member-counts-as-spare",
    rule: "R31",
    breaks: "a member with a full disk counts toward the failures tolerated",
    rewrites: [
      {
        file: "packages/services/src/cluster/health/model.ts",
        from: "status.full?.includes(member.store) === true",
        to: "false",
      },
    ],
    killer: byTest(fullDisks, "counts as failed in status, health check and autopilot until space is freed, if it is"),
  },
  {
    name: "idle-disk-not-probed",
    rule: "R38",
    breaks: "a voter whose disk hangs stays healthy until a client writes",
    rewrites: [
      { file: "packages/replica/src/acceptor/acceptor-host.ts", from: "await this.#options.store.probe?.();", to: "" },
    ],
    killer: byTest(health, "whenever three voters are healthy, writes survive the loss of any one"),
  },
  {
    name: "health-ignores-other-links",
    rule: "R38",
    breaks: "a voter may be stopped although the other two cannot reach each other",
    rewrites: [
      {
        file: "packages/services/src/cluster/health/model.ts",
        from: "member.isSelf || working.includes(member)",
        to: "member.isSelf",
      },
    ],
    killer: byTest(health, "fails the next check on each of three voters"),
  },
  {
    name: "full-member-ignored-by-change",
    rule: "R31",
    breaks: "a healthy voter is removed although a remaining one cannot write",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/probing.ts",
        from: "return checkWritableFaultTolerance(stage, sets, { responded, hasTimedOut });",
        to: "return undefined;",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/coordinator.test.ts", "keeps one with a full disk"),
  },
  {
    name: "full-standby-promoted",
    rule: "G4",
    breaks: "autopilot chooses a standby whose disk is full",
    rewrites: [
      {
        file: "packages/membership/src/autopilot/placement.ts",
        from: '  if (view.full?.includes(candidate.store)) return { kind: "disk-full" };\n',
        to: "",
      },
    ],
    killer: byTest(fullDisks, "is not promoted by autopilot"),
  },
  {
    name: "leaving-mark-outlives-process",
    rule: "G7",
    breaks: "a running voter is removed because its previous process was marked as leaving",
    rewrites: [
      {
        file: "packages/services/src/cluster/autopilot/content.ts",
        from: "observer !== store || process === flaggingProcess",
        to: "true",
      },
    ],
    killer: byTest(
      "packages/services/src/cluster/autopilot/autopilot.test.ts",
      "is not removed because of a stale leaving flag after all nodes restart",
    ),
  },
  {
    name: "directory-expires-by-own-clock",
    rule: "R74",
    breaks: "one voter's clock expires the invitation of a replaced voter",
    rewrites: [
      {
        file: "packages/services/src/cluster/directory/directory.ts",
        from: "const nowMs = replica().time();",
        to: "const nowMs = clock.wall?.();",
      },
    ],
    killer: byTest(expiry, "one clock is ahead"),
  },
  {
    name: "directory-stamped-by-own-clock",
    rule: "R74",
    breaks: "one slow clock shortens the invitation of a replaced voter",
    rewrites: [
      { file: "packages/services/src/cluster/directory/directory.ts", from: "replica().timeAtMost() ?? ", to: "" },
    ],
    killer: byTest(expiry, "one clock is behind"),
  },
  {
    name: "copied-standby-registers",
    rule: "G1",
    breaks: "a copy of a running standby takes over its entry",
    rewrites: [
      {
        file: "packages/services/src/cluster/directory/directory.ts",
        from: "    await this.#rejectCopy(node, deadline);\n",
        to: "",
      },
    ],
    killer: byTest("packages/services/src/cluster/directory/reuse.test.ts", "rejects a copy"),
  },
  {
    name: "upgrade-refused-while-suspended",
    rule: "R26",
    breaks: "an upgrade counts as a change of the members while a voter is suspended",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/coordinator.ts",
        from: "    if (onlyUpgrades) return",
        to: '    if (plan.kind === "unchanged") return',
      },
    ],
    killer: byTest("packages/replica/src/membership/witness-upgrade.test.ts", "keeps a voter suspended"),
  },
  {
    name: "joining-link-fails-members",
    rule: "R38",
    breaks: "a link of a node that joins or leaves makes the other members unhealthy",
    rewrites: [{ file: "packages/services/src/cluster/health/model.ts", from: "!isExcused && ", to: "" }],
    killer: byTest("packages/services/src/cluster/health/changes.test.ts", "fails no member that stays"),
  },
];
