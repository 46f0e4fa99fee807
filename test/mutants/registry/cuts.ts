import { type Mutant, byTest } from "../mutant.ts";

const rules = "packages/membership/src/cut.ts";
const modelTest = "packages/simulator/src/explorer/cuts.test.ts";
const replicaTest = "packages/replica/src/cuts/cuts.test.ts";

/** Mutants of the snapshot that a backup is read from. */
export const snapshots: readonly Mutant[] = [
  {
    name: "rounds-before-all-are-there",
    rule: "R25",
    breaks: "rounds start in the epoch of a snapshot before all snapshotting stores have adopted it",
    rewrites: [
      { file: rules, from: "return cutOf(configuration).every((store) => adopted.has(store));", to: "return true;" },
    ],
    killer: byTest(modelTest, "has the cause of every effect"),
  },
  {
    name: "rounds-begin-by-hearsay",
    rule: "R25",
    breaks: "a store in a later epoch reports that rounds may start in the epoch of the snapshot",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/kept-cuts.ts",
        from: "mayBegin: epoch() === asked && mayBegin()",
        to: "mayBegin: mayBegin()",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/kept-cuts.test.ts", "is told of the epoch that was asked for"),
  },
  {
    name: "cut-not-confirmed",
    rule: "R25",
    breaks:
      "a snapshot counts as valid although members may have left its epoch before all stores had saved their data",
    rewrites: [
      { file: rules, from: 'return configuration.kind === "stable" && isQuorum(', to: "return true || isQuorum(" },
    ],
    killer: byTest(modelTest, "does not count if members may have gone on"),
  },
  {
    name: "snapshot-of-another-moment",
    rule: "R25",
    breaks: "a store returns its current data instead of the data that it saved for the snapshot",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/kept-cuts.ts",
        from: "snapshot: store.snapshot(),",
        to: "snapshot: { list: (...range) => (store as never)['list'](...range), close: async () => {} },",
      },
    ],
    killer: byTest(replicaTest, "nothing that is written later"),
  },
  {
    name: "cut-of-one-store",
    rule: "R25",
    breaks: "a backup reads the snapshot of only one member",
    rewrites: [
      {
        file: "packages/replica/src/cuts/readable-cut.ts",
        from: "merged([partOf(page), ...(await parts)])",
        to: "merged([partOf(page)])",
      },
    ],
    killer: byTest(replicaTest, "has what the member that takes it has missed"),
  },
  {
    name: "silent-member-waited-for",
    rule: "R25",
    breaks: "rounds wait indefinitely for an unresponsive snapshotting store",
    rewrites: [
      {
        file: "packages/replica/src/cuts/gatekeeper.ts",
        from: "    this.#cancelLeave = clock.after(timeoutMs, () => this.#leave(adopted));\n",
        to: "",
      },
    ],
    killer: byTest(replicaTest, "is given up if a member is silent"),
  },
  {
    name: "change-lost-to-a-cut",
    rule: "R25",
    breaks: "a membership change is rejected because a backup snapshot was chosen first",
    rewrites: [
      {
        file: "packages/replica/src/membership/reconfigurations.ts",
        from: 'if (result.kind !== "refused" ||',
        to: 'if (result.kind !== "done" ||',
      },
    ],
    killer: byTest(replicaTest, "does not keep a change of members from going on"),
  },
  {
    name: "cut-shared-with-later-request",
    rule: "R25",
    breaks: "a backup shares a snapshot that was proposed before the backup was requested",
    rewrites: [
      {
        file: "packages/replica/src/cuts/cut-queue.ts",
        from: "this.#share(await this.#options.attempt(), requests);",
        to: "this.#share(await this.#options.attempt(), [...this.#waiting]);",
      },
    ],
    killer: byTest("packages/replica/src/cuts/concurrent-cuts.test.ts", "never shares a cut that was proposed before"),
  },
  {
    name: "cut-confirmed-by-later-cut",
    rule: "R25",
    breaks: "a snapshot counts as valid because its members have saved their data for a later snapshot",
    rewrites: [
      {
        file: "packages/replica/src/cuts/cutter.ts",
        from: "    if (this.#options.inForce.configuration?.id !== next.id) throw overtaken();\n",
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/cuts/concurrent-cuts.test.ts", "is not confirmed by the snapshots of a later"),
  },
  {
    name: "chosen-by-other-members",
    rule: "R8",
    breaks: "a value accepted before the last membership change counts as chosen by the current members",
    rewrites: [
      {
        file: rules,
        from: 'while (chain[at]?.configuration.kind === "stable" && chain[at - 1]?.configuration.kind === "stable") at--;',
        to: "at = 0;",
      },
    ],
    killer: byTest("packages/membership/src/cut.test.ts", "since the members last changed"),
  },
];
