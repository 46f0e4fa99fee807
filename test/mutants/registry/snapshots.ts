import { type Mutant, byTest } from "../mutant.ts";

const rules = "packages/membership/src/backup-snapshot.ts";
const modelTest = "packages/simulator/src/explorer/snapshots.test.ts";
const replicaTest = "packages/replica/src/backup/backup-snapshots.test.ts";

/** Mutants of the snapshot that a backup is read from. */
export const snapshots: readonly Mutant[] = [
  {
    name: "rounds-before-all-are-there",
    rule: "R25",
    breaks: "rounds start in the epoch of a snapshot before all snapshotting stores have adopted it",
    rewrites: [
      {
        file: rules,
        from: "return snapshotStoresOf(configuration).every((store) => adopted.has(store));",
        to: "return true;",
      },
    ],
    killer: byTest(modelTest, "is causally consistent and includes every write acknowledged before the snapshot"),
  },
  {
    name: "rounds-begin-by-hearsay",
    rule: "R25",
    breaks: "a store in a later epoch reports that rounds may start in the epoch of the snapshot",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/backup-snapshots.ts",
        from: "mayBegin: epoch() === requestEpoch && mayBegin()",
        to: "mayBegin: mayBegin()",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/backup-snapshots.test.ts",
      "is reported for the requested epoch, even if a later one was adopted in the same batch",
    ),
  },
  {
    name: "snapshot-not-confirmed",
    rule: "R25",
    breaks:
      "a snapshot counts as valid although members may have left its epoch before all stores had saved their data",
    rewrites: [
      { file: rules, from: 'return configuration.kind === "stable" && isQuorum(', to: "return true || isQuorum(" },
    ],
    killer: byTest(
      modelTest,
      "finds no violation if members may advance to the next epoch before the snapshot is complete",
    ),
  },
  {
    name: "snapshot-of-another-moment",
    rule: "R25",
    breaks: "a store returns its current data instead of the data that it saved for the snapshot",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/backup-snapshots.ts",
        from: "snapshot: store.snapshot(),",
        to: "snapshot: { list: (...range) => (store as never)['list'](...range), close: async () => {} },",
      },
    ],
    killer: byTest(replicaTest, "contains all earlier writes and no later ones, while clients keep writing"),
  },
  {
    name: "snapshot-of-one-store",
    rule: "R25",
    breaks: "a backup reads the snapshot of only one member",
    rewrites: [
      {
        file: "packages/replica/src/backup/snapshot-reader.ts",
        from: "mergeSnapshotPages([part, ...(await theirs)])",
        to: "mergeSnapshotPages([part])",
      },
    ],
    killer: byTest(replicaTest, "includes writes that the coordinating member missed while it was down"),
  },
  {
    name: "silent-member-waited-for",
    rule: "R25",
    breaks: "rounds wait indefinitely for an unresponsive snapshotting store",
    rewrites: [
      {
        file: "packages/replica/src/backup/write-barrier.ts",
        from: "    this.#cancelAbandonTimer = clock.after(timeoutMs, () => this.#abandonSnapshot(adopted));\n",
        to: "",
      },
    ],
    killer: byTest(
      replicaTest,
      "is abandoned by the other members if its coordinator dies before taking its own store snapshot",
    ),
  },
  {
    name: "change-rejected-by-snapshot",
    rule: "R25",
    breaks: "a membership change is rejected because a backup snapshot was chosen first",
    rewrites: [
      {
        file: "packages/replica/src/membership/reconfigurations.ts",
        from: 'if (result.kind !== "refused" ||',
        to: 'if (result.kind !== "done" ||',
      },
    ],
    killer: byTest(replicaTest, "does not prevent a concurrent membership change from completing"),
  },
  {
    name: "snapshot-shared-with-later-request",
    rule: "R25",
    breaks: "a backup shares a snapshot that was proposed before the backup was requested",
    rewrites: [
      {
        file: "packages/replica/src/backup/snapshot-queue.ts",
        from: "this.#shareSnapshot(await this.#options.attempt(), requests);",
        to: "this.#shareSnapshot(await this.#options.attempt(), [...this.#waiting]);",
      },
    ],
    killer: byTest(
      "packages/replica/src/backup/concurrent-snapshots.test.ts",
      "a request never shares a snapshot that was proposed before the request arrived",
    ),
  },
  {
    name: "snapshot-confirmed-by-later-snapshot",
    rule: "R25",
    breaks: "a snapshot counts as valid because its members have saved their data for a later snapshot",
    rewrites: [
      {
        file: "packages/replica/src/backup/snapshot-coordinator.ts",
        from: "    if (this.#options.currentConfiguration.configuration?.id !== next.id) throw preemptedError();\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/backup/concurrent-snapshots.test.ts",
      "a snapshot is not confirmed by the store snapshots of a later epoch",
    ),
  },
  {
    name: "chosen-by-other-members",
    rule: "R8",
    breaks: "a value accepted before the last membership change counts as chosen by the current members",
    rewrites: [
      {
        file: rules,
        from: 'while (history[at]?.configuration.kind === "stable" && history[at - 1]?.configuration.kind === "stable") at--;',
        to: "at = 0;",
      },
    ],
    killer: byTest(
      "packages/membership/src/backup-snapshot.test.ts",
      "does not count as a change of members when computing the first epoch of the current members",
    ),
  },
];
