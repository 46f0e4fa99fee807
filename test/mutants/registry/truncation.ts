import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const chain = "packages/membership/src/history.ts";
const configuration = "packages/membership/src/configuration.ts";
const adoption = "packages/replica/src/acceptor/adoption.ts";
const steps = "packages/replica/src/acceptor/truncation.test.ts";
const absence = "packages/replica/src/membership/long-absence.test.ts";

/** Mutants of the truncation of the configuration history. */
export const truncation: readonly Mutant[] = [
  {
    name: "since-from-retained-links",
    rule: "T1",
    breaks: "`since` is derived from the retained configuration entries, so that truncation makes reads rewrite keys",
    rewrites: [
      {
        file: "packages/membership/src/backup-snapshot.ts",
        from: "  if (last.since !== undefined) return last.since;\n",
        to: "",
      },
    ],
    killer: byTest(steps, "keeps the first epoch of the current members"),
  },
  {
    name: "since-survives-a-change",
    rule: "T1",
    breaks: "`since` is inherited across a change of members",
    rewrites: [
      {
        file: configuration,
        from: 'const keepsMembers = parent.kind === "stable" && child.kind === "stable";',
        to: "const keepsMembers = true;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "retirement-not-stored",
    rule: "T2",
    breaks: "retirement is derived from the retained configuration entries only",
    rewrites: [{ file: adoption, from: ", ...(retired && { retired }) }", to: " }" }],
    killer: bySimulator(),
  },
  {
    name: "retirement-not-read",
    rule: "T2",
    breaks: "a restart forgets the stored retirement",
    rewrites: [
      {
        file: "packages/replica/src/encoding/durable-state.ts",
        from: "identity: { store, cluster, forming, reservation, retired,",
        to: "identity: { store, cluster, forming, reservation,",
      },
    ],
    killer: byTest(steps, "persists across a restart after the configuration that caused it is truncated"),
  },
  {
    name: "jump-ignores-joined",
    rule: "T3",
    breaks: "a store that was removed and added again votes after skipping those epochs",
    rewrites: [{ file: adoption, from: " || rejoinedAfter(first, identity.store, adopted.epoch)", to: "" }],
    killer: byTest(
      steps,
      "is retired exactly if adopting the full history would retire it, and keeps the first epoch of the current members",
    ),
  },
  {
    name: "no-jump",
    rule: "T3",
    breaks: "a member that missed more configuration entries than are retained never catches up",
    rewrites: [{ file: chain, from: "ahead > 1 && !allowsJump(entry)", to: "ahead > 1" }],
    killer: byTest(
      absence,
      "forms a majority with a new member after 300 backups, while no history exceeds 256 entries",
    ),
  },
  {
    name: "rescue-ignores-joined",
    rule: "T3",
    breaks: "a rescue reads a store that was removed and added again",
    rewrites: [
      { file: "packages/replica/src/restore/survey.ts", from: " || wasRemoved(state, configuration)", to: "" },
    ],
    killer: byTest(
      steps,
      "is simulated by disaster recovery, which excludes a store that would be retired as a result",
    ),
  },
  {
    name: "old-links-not-deleted",
    rule: "T4",
    breaks: "old configuration entries stay on disk, so that the history grows and skipping epochs leaves a gap",
    rewrites: [{ file: adoption, from: "entry.configuration.epoch < retainedFrom", to: "false" }],
    killer: bySimulator(),
  },
  {
    name: "skipped-change-reported-as-lost",
    rule: "T4",
    breaks: "a coordinator reports that its change lost, although it may have been among the skipped epochs",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/enter-joint.ts",
        from: " && configuration.since <= current.configuration.epoch;",
        to: ";",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/steps.test.ts",
      "rejects with EPOCH_MISMATCH many epochs later if the members are unchanged, else reports unknown",
    ),
  },
  {
    name: "truncation-at-any-level",
    rule: "T5",
    breaks: "configuration entries are deleted while a member may run a release that cannot skip epochs",
    rewrites: [{ file: chain, from: "last !== undefined && allowsJump(last) ?", to: "last !== undefined ?" }],
    killer: bySimulator(),
  },
  {
    name: "joined-at-the-upgrade",
    rule: "T5",
    breaks: "members count as joined in the epoch of the upgrade, so that one that only recorded the level retires",
    rewrites: [{ file: configuration, from: "store) ?? parent.epoch)", to: "store) ?? child.epoch)" }],
    killer: byTest(absence, "that has missed only the raise"),
  },
  {
    name: "short-history-for-newcomers",
    rule: "T5",
    breaks: "below level 4 a new member receives only 256 configuration entries, too few for a member that was down",
    rewrites: [
      {
        file: "packages/replica/src/configuration/current-configuration.ts",
        from: "before.slice(lastOmitted + 1)",
        to: "before.slice(-256)",
      },
    ],
    killer: byTest(absence, "forms a majority with a new member at format level 3, where the history is not truncated"),
  },
];
