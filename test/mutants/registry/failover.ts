import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

const configuration = "packages/membership/src/configuration.ts";
const policy = "packages/membership/src/failover.ts";
const fence = "packages/replica/src/acceptor/fence.ts";
const currentConfiguration = "packages/replica/src/configuration/current-configuration.ts";
const monitor = "packages/replica/src/membership/failover-monitor.ts";
const nonVoters = "packages/replica/src/non-voters.test.ts";

/** Mutants of failover and return with a witness. */
export const failover: readonly Mutant[] = [
  {
    name: "epoch-change-counts-as-silence",
    rule: "W8",
    breaks: "a distant voter seems unreachable while the members switch epochs",
    rewrites: [
      { file: monitor, from: 'body.why === "stale"', to: "false" },
      { file: monitor, from: "if (configuration === undefined) for (", to: "for (" },
    ],
    killer: byTest("packages/replica/src/membership/failover.test.ts", "a round trip takes most of the timeout"),
  },
  {
    name: "witness-in-data-quorum",
    rule: "W1",
    breaks: "a voter and the witness can choose a value, which the other voter lacks after its failover",
    rewrites: [
      {
        file: configuration,
        from: "? majorityOfVoters(votersIn(configuration.members))",
        to: "? majorityOfVoters(canFailOver(configuration.members) ? configuration.members : votersIn(configuration.members))",
      },
      {
        file: fence,
        from: "role === undefined || !isDataRequest(body)",
        to: 'role !== "suspended" || !isDataRequest(body)',
      },
    ],
    killer: byExplorer("W failover", 60_000),
  },
  {
    name: "data-sent-to-witness",
    rule: "W1",
    breaks: "data rounds are sent to all members",
    rewrites: [
      {
        file: currentConfiguration,
        from: "      members: votersOf(configuration),",
        to: '      members: configuration.kind === "stable" ? configuration.members : votersOf(configuration),',
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "one-of-two-reads-locally",
    rule: "W1",
    breaks: "one of two voters serves reads from its own store, even after it was deposed",
    rewrites: [
      {
        file: "packages/replica/src/open-replica.ts",
        from: "    return this.#core.reader.read(",
        to: "    const { host, currentConfiguration } = this.#core;\n    const value = host.cachedRegisterOf(key)?.value;\n    if (value !== undefined && this.#core.failover.unreachable?.length === 2 && currentConfiguration.dataQuorumContext().members.length === 2) {\n      const { currentOf, decodeContent } = envelope;\n      return Promise.resolve(currentOf(decodeContent(value)));\n    }\n    return this.#core.reader.read(",
      },
      {
        file: "packages/replica/src/open-replica.ts",
        from: "import { Bootstrap }",
        to: 'import * as envelope from "./encoding/envelope.ts";\nimport { Bootstrap }',
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "failover-not-chosen",
    rule: "W2",
    breaks: "a voter adopts its failover without a round on the configuration register",
    rewrites: [
      {
        file: monitor,
        from: 'await register.decide(configuration.id, next, () => this.#shutdown === "none")',
        to: '{ kind: "chosen", link: { configuration: next, ballot: { ...current.ballot, epoch: configuration.epoch } } }',
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "suspended-voter-takes-over",
    rule: "W3",
    breaks: "a suspended voter fails over to itself when the sole voter is unreachable",
    rewrites: [
      {
        file: policy,
        from: "!storesIn(votersIn(deciders)).includes(self)",
        to: 'deciders.some(({ store, role }) => store === self && role === "witness")',
      },
      { file: configuration, from: '"stable" && canFailOver(from.members), "a failover', to: '"stable", "a failover' },
      {
        file: configuration,
        from: "findMemberIn(votersIn(from.members), survivor)",
        to: "findMemberIn(from.members, survivor)",
      },
      {
        file: configuration,
        from: '{ ...member, role: "suspended" } : member,',
        to: '{ ...member, role: "suspended" } : member.store === survivor ? { ...member, role: undefined } : member,',
      },
      {
        file: "packages/membership/src/history.ts",
        from: "if (isFailover(parent, child)) return true;",
        to: 'if (parent.kind === "stable" && child.kind === "stable") return true;',
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "failover-does-not-fence",
    rule: "W4",
    breaks: "after a failover, stores still serve data requests of the previous epoch",
    rewrites: [
      {
        file: fence,
        from: "    if (header.epoch < adopted.epoch) {\n",
        to: '    if (header.epoch < adopted.epoch) {\n      const isFailedOver = adopted.kind === "stable" && adopted.members.some(({ role }) => role === "suspended");\n      if (isFailedOver && header.epoch === adopted.epoch - 1 && header.isDataRequest) return undefined;\n',
      },
      {
        file: fence,
        from: "this.#checkEpoch(state, header) ??",
        to: "this.#checkEpoch(state, { ...header, isDataRequest: isDataRequest(body) }) ??",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/fence-roles.test.ts", "the epoch before the failover"),
  },
  {
    name: "failover-resets-since",
    rule: "W5",
    breaks: "a failover counts as a membership change, so that the first read of each key rewrites it",
    rewrites: [
      {
        file: configuration,
        from: "since: keepsMembers ?",
        to: "since: keepsMembers && sameMembers(parent.members, child.members) ?",
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "collects-while-suspended",
    rule: "W6",
    breaks: "the sole voter garbage-collects tombstones that the suspended voter has not seen",
    rewrites: [
      {
        file: currentConfiguration,
        from: "    if (suspendedIn(configuration) !== undefined) return undefined;\n",
        to: "",
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "returning-voter-not-in-quorum",
    rule: "W7",
    breaks: "writes during a return do not need the returning voter, so that the next failover loses them",
    rewrites: [
      {
        file: configuration,
        from: ": majorityOfVoters(votersIn(configuration.old), votersIn(configuration.new));",
        to: `: configuration.old.some(({ role }) => role === "suspended")
      ? majorityOfVoters(votersIn(configuration.old))
      : majorityOfVoters(votersIn(configuration.old), votersIn(configuration.new));`,
      },
    ],
    killer: byExplorer("W return", 60_000),
  },
  {
    name: "return-without-copy",
    rule: "W7",
    breaks: "the catch-up assumes that a returning voter still has all data",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "  const { configuration } = stage.link;\n  if (!isQuorum(majorityOfVoters(",
        to: `  const { configuration } = stage.link;
  if (configuration.old.some(({ role }) => role === "suspended")) return true;
  if (!isQuorum(majorityOfVoters(`,
      },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "failover-outlasts-drain",
    rule: "W8",
    breaks: "a voter that begins to shut down during a failover still makes itself the only voter",
    rewrites: [{ file: monitor, from: ', () => this.#shutdown === "none"', to: "" }],
    killer: byTest("packages/replica/src/membership/failover.test.ts", "begins to drain during the prepare phase"),
  },
  {
    name: "failover-to-silent-peer",
    rule: "W8",
    breaks: "a voter proposes its unreachable peer as the survivor",
    rewrites: [
      { file: monitor, from: "failOver(configuration, self,", to: "failOver(configuration, action.peer.store," },
    ],
    killer: bySimulator("witness"),
  },
  {
    name: "list-continues-on-suspended-voter",
    rule: "R21",
    breaks: "a list that is running when its node is suspended continues there",
    rewrites: [
      {
        file: "packages/replica/src/list/lister.ts",
        from: '      if (currentConfiguration.role === "suspended") throw suspendedError();\n',
        to: "",
      },
    ],
    killer: byTest(nonVoters, "fail on a voter once it learns that it is suspended"),
  },
  {
    name: "snapshot-on-removed-node",
    rule: "R21",
    breaks: "a snapshot is retried on a node that was removed, whose store no longer sees deletions",
    rewrites: [
      {
        file: "packages/replica/src/list/snapshot-reads.ts",
        from: '    if (currentConfiguration.role !== "voter") return false;\n',
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/list/snapshot-reads.test.ts", "on a node that was removed"),
  },
  {
    name: "snapshot-includes-witness",
    rule: "R25",
    breaks: "a backup asks the witness to take a snapshot",
    rewrites: [
      {
        file: "packages/replica/src/backup/snapshot-coordinator.ts",
        from: "votersIn(members).filter(",
        to: "members.toReversed().filter(",
      },
    ],
    killer: byTest(nonVoters, "reads both voters and not the witness"),
  },
  {
    name: "rescue-counts-deciders",
    rule: "R25",
    breaks: "a rescue from the witness and the suspended voter reports no loss",
    rewrites: [
      {
        file: "packages/replica/src/restore/survey.ts",
        from: "isQuorum(dataQuorum(configuration), [...providedStores])",
        to: "isQuorum({ groups: [membersOf(configuration).map(({ store }) => store)] }, [...providedStores])",
      },
    ],
    killer: byTest(nonVoters, "reports loss without it"),
  },
];
