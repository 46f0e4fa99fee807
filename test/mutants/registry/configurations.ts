import { type Mutant, bySimulator, byTest } from "../mutant.ts";

/** Mutants of configurations and their changes. */
export const configurations: readonly Mutant[] = [
  {
    name: "no-fence",
    rule: "R2",
    breaks: "requests are processed regardless of their epoch",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    if (header.epoch < adopted.epoch) {",
        to: '    if (header.epoch < adopted.epoch && body.kind === "install") {',
      },
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    return this.#checkEpoch(state, header) ??",
        to: "    return this.#checkEpoch(state, header, body) ??",
      },
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "  #checkEpoch(state: DurableState, header: FrameHeader)",
        to: "  #checkEpoch(state: DurableState, header: FrameHeader, body: FencedBody | ControlBody)",
      },
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    if (header.configuration !== adopted.id) {",
        to: "    if (header.epoch === adopted.epoch && header.configuration !== adopted.id) {",
      },
      {
        file: "packages/replica/src/acceptor/pending-batch.ts",
        from: "if (ballot.epoch === epoch) return",
        to: "if (ballot.epoch <= epoch) return",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "reads-not-fenced",
    rule: "R2",
    breaks: "a store serves reads of older epochs",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    return this.#checkEpoch(state, header) ??",
        to: '    if ((body.kind === "read" || body.kind === "confirm") && header.epoch < (adoptedConfiguration(state)?.epoch ?? 0)) return undefined;\n    return this.#checkEpoch(state, header) ??',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "listing-not-fenced",
    rule: "R5",
    breaks: "a store that has not adopted the joint configuration serves a listing page",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    return this.#checkEpoch(state, header) ??",
        to: '    if (body.kind === "list" && header.epoch > (adoptedConfiguration(state)?.epoch ?? 0)) return undefined;\n    return this.#checkEpoch(state, header) ??',
      },
    ],
    killer: byTest("packages/replica/src/acceptor/fence.test.ts", "from a newer epoch"),
  },
  {
    name: "listing-of-one-store",
    rule: "R5",
    breaks: "the page of a single store of the old set counts as the listing",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/catch-up.ts",
        from: "const listed = isScanComplete(stage.link.configuration, [...task.pages.keys()]);",
        to: "const listed = task.pages.size > 0;",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/steps.test.ts", "copies keys only up to the lowest end"),
  },
  {
    name: "page-bound-ignored",
    rule: "R5",
    breaks: "keys beyond the end of the shortest page count as listed by a majority",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/catch-up.ts",
        from: "  const bound = ends.toSorted(compareByCodePoint)[0];",
        to: "  const bound = ends.toSorted(compareByCodePoint).at(-1);",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/steps.test.ts",
      "copies keys only up to the lowest end of the majority's pages",
    ),
  },
  {
    name: "copy-not-awaited",
    rule: "R9",
    breaks: "a change is committed while its last keys are still being copied",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/catch-up.ts",
        from: 'if (task.kind !== "identity-rounds" || task.copying.size > 0) return stage;',
        to: 'if (task.kind !== "identity-rounds" || (task.waiting.length > 0 && task.copying.size > 0)) return stage;',
      },
    ],
    killer: bySimulator("identity-catch-up"),
  },
  {
    name: "resume-without-catch-up",
    rule: "R9",
    breaks: "a coordinator that takes over a change commits it without copying anything",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/in-joint.ts",
        from: '  return { ...stage, task: abort === undefined ? { kind: "adopt" } : { kind: "abort", reason: abort } };',
        to: '  return { ...stage, task: abort === undefined ? { kind: "commit" } : { kind: "abort", reason: abort } };',
      },
    ],
    killer: byTest("packages/membership/src/coordinator/coordinator.test.ts", "another member finishes the change"),
  },
  {
    name: "no-catch-up",
    rule: "R9",
    breaks: "a change is committed as soon as the joint configuration is adopted",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/in-joint.ts",
        from: '    return state.limits.catchUp === "copy" ? beginBulkCopy(state, stage) : beginCatchUp(stage);',
        to: '    return { ...beginCatchUp(stage), task: { kind: "commit" } };',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "unchosen-configuration-adopted",
    rule: "R3",
    breaks: "a configuration that was only proposed is treated as chosen",
    rewrites: [
      {
        file: "packages/replica/src/membership/register.ts",
        from: '    if (accepted.kind !== "won") return this.#undecided("accepted", accepted);\n',
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/membership/register.test.ts", "unless a quorum accepted it"),
  },
  {
    name: "configuration-ticket-released-after-conflict",
    rule: "R39",
    breaks: "the oldest ticket defeats another node's round without completing its own",
    rewrites: [{ file: "packages/replica/src/membership/register.ts", from: "ticket === this.#ticket", to: "false" }],
    killer: byTest("packages/replica/src/membership/register.test.ts", "repeats a lost round once"),
  },
  {
    name: "configuration-register-not-written",
    rule: "R3",
    breaks: "adoption does not write the configuration register",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/adoption.ts",
        from: "  installConfiguration(pending, entry);\n",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "configuration-compared-by-epoch",
    rule: "R9",
    breaks: "a configuration overwrites the register regardless of its current value",
    rewrites: [
      {
        file: "packages/replica/src/membership/register.ts",
        from: "(found) => (found.id === from && isWanted() ? to : found)",
        to: "(found) => (found.epoch <= to.epoch ? to : found)",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/register.test.ts",
      "completes another coordinator's possibly chosen proposal instead of overwriting it",
    ),
  },
  {
    name: "joint-decided-by-both-sets",
    rule: "R10",
    breaks:
      "the configuration register needs both majorities while joint, so a change cannot be aborted if the new members are down",
    rewrites: [
      {
        file: "packages/membership/src/configuration.ts",
        from: "  return majorityOfDeciders(decidersOf(configuration));",
        to: "  return dataQuorum(configuration);",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "joint-data-by-old-set",
    rule: "joint",
    breaks: "while joint, a majority of the old set alone decides data",
    rewrites: [
      {
        file: "packages/membership/src/configuration.ts",
        from: ": majorityOfVoters(votersIn(configuration.old), votersIn(configuration.new));",
        to: ": majorityOfVoters(votersIn(configuration.old));",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "joint-data-by-new-set",
    rule: "joint",
    breaks: "while joint, a majority of the new set alone decides data",
    rewrites: [
      {
        file: "packages/membership/src/configuration.ts",
        from: ": majorityOfVoters(votersIn(configuration.old), votersIn(configuration.new));",
        to: ": majorityOfVoters(votersIn(configuration.new));",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "commit-not-installed",
    rule: "R10",
    breaks: "a new configuration is adopted before a majority of the new set has stored it",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/leave-joint.ts",
        from: '    step: aborted === undefined ? "install" : "adopt",',
        to: '    step: "adopt",',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "leaving-members-notified-early",
    rule: "R11",
    breaks:
      "success is reported and leaving members are notified before a majority of the new set has adopted the configuration",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/leave-joint.ts",
        from: "      if (!isMajority(stores, stage.adopted)) return stage;\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/leave-joint.test.ts",
      "a change to two voters and a witness retires the old members only after a majority of the new members has adopted it",
    ),
  },
  {
    name: "current-members-reported-early",
    rule: "R11",
    breaks: "a request for the current members succeeds before a majority has adopted the configuration",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/coordinator.ts",
        from: "if (isUnchanged && request.dryRun && wiped === undefined)",
        to: "if (isUnchanged)",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/coordinator.test.ts",
      "succeeds only once a majority has adopted the current configuration",
    ),
  },
  {
    name: "repeated-upgrade-reported-early",
    rule: "R11",
    breaks: "a repeated upgrade reports a failover's configuration before a majority has adopted it",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/coordinator.ts",
        from: "if (isUnchanged && request.dryRun && wiped === undefined)",
        to: 'if ((onlyUpgrades && plan.kind !== "unchanged") || (isUnchanged && request.dryRun && wiped === undefined))',
      },
    ],
    killer: byTest("packages/replica/src/membership/witness-upgrade.test.ts", "a repeated upgrade changes nothing"),
  },
  {
    name: "superseded-members-confirmed",
    rule: "R11",
    breaks: "a node that missed a change reports success for the members that the change replaced",
    rewrites: [{ file: "packages/membership/src/coordinator/probing.ts", from: "isUnchanged(stage) || ", to: "" }],
    killer: byTest("packages/replica/src/membership/superseded-members.test.ts", "a node that missed a change"),
  },
  {
    name: "replaced-member-awaited",
    rule: "R11",
    breaks: "a coordinator waits forever for a member that a further change has replaced",
    rewrites: [
      { file: "packages/membership/src/coordinator/leave-joint.ts", from: "awaitsMajority(stage) &&", to: "false &&" },
    ],
    killer: byTest("packages/replica/src/membership/superseded-members.test.ts", "it awaits is replaced"),
  },
  {
    name: "later-epoch-ends-change-at-once",
    rule: "R11",
    breaks: "a change whose members have all switched reports an unknown outcome",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/leave-joint.ts",
        from: "isGracePeriodOver(state, superseded.sinceMs)",
        to: "true",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/leave-joint.test.ts", "reached a later epoch"),
  },
  {
    name: "responding-member-not-asked-again",
    rule: "R11",
    breaks: "a removed coordinator never learns that the member it waits for has been replaced",
    rewrites: [
      { file: "packages/membership/src/coordinator/leave-joint.ts", from: "awaitsMajority(stage) ?", to: "false ?" },
    ],
    killer: byTest("packages/replica/src/membership/superseded-members.test.ts", "whose adopted it awaits"),
  },
  {
    name: "misaddressed-request-served",
    rule: "R12",
    breaks: "a store serves requests addressed to another store",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: '    if (header.to !== identity.store && !(allowsUnknownTarget && header.to === "")) {',
        to: '    if (header.to === "" && !allowsUnknownTarget) {',
      },
    ],
    killer: byTest("packages/replica/src/acceptor/fence.test.ts", "for another store"),
  },
  {
    name: "retired-store-votes",
    rule: "R12",
    breaks: "a removed store continues to vote",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: '    if (stage === "retired")\n      return rejectionOf',
        to: '    if (stage === "blank") return rejectionOf',
      },
    ],
    killer: byTest("packages/replica/src/acceptor/fence.test.ts", "a retired store rejects"),
  },
  {
    name: "old-disk-joins-again",
    rule: "R12",
    breaks: "a retired store joins again with its old registers",
    rewrites: [
      {
        file: "packages/replica/src/open-replica.ts",
        from: "      await store.erase();\n",
        to: '      const kept = await store.list(undefined, 1e6, 1e9);\n      await store.erase();\n      await store.write({ registers: kept.entries.filter(([key]) => !key.startsWith("\\0")), meta: [], counter: 0, registersTotal: kept.entries.length });\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "aborted-change-retires",
    rule: "R12",
    breaks: "a blank store treats an aborted change that it never took part in as its own history, and retires",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/adoption.ts",
        from: "state.history.length === 0 ? dropAbortedAttempts(state, extended) : extended;",
        to: "extended;",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/aborted-newcomer.test.ts",
      "joins on the next attempt without being reformatted",
    ),
  },
  {
    name: "install-unchecked",
    rule: "R10",
    breaks: "a configuration that does not follow the current one is written to the configuration register",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/vote.ts",
        from: "configuration.id !== adopted.id && !isValidSuccessor(adopted, configuration)",
        to: "configuration.epoch < 0",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/invalid-successor.test.ts",
      "is not written to the configuration register, and is reported",
    ),
  },
];
