import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const copiesFile = "packages/replica/src/acceptor/copies.ts";
const acceptStatement =
  "const { register, changed } = ignoresPromise ? installChosen(slot, copy) : accept(slot, copy);";

/** Mutants of the background comparison of stores and its copies. */
export const repair: readonly Mutant[] = [
  {
    name: "repair-relies-on-silent-member",
    rule: "R29",
    breaks: "a member that never answers counts toward the majority, so the others are compared only after its timeout",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "!this.#lagTracker.isUnresponsive(store)) needed",
        to: "true) needed",
      },
    ],
    killer: byTest("packages/replica/src/repair/silent-member.test.ts", "is repeated"),
  },
  {
    name: "partial-pass-completes-repair",
    rule: "R29",
    breaks: "a member reports that it has caught up after comparing only its first keys",
    rewrites: [{ file: "packages/replica/src/repair/repair.ts", from: "if (pass.until === undefined) ", to: "" }],
    killer: byTest("packages/replica/src/repair/silent-member.test.ts", "was interrupted"),
  },
  {
    name: "silent-member-stays-urgent",
    rule: "R29",
    breaks: "urgent passes with a member that never answers suspend the background pass",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "!this.#lagTracker.isUnresponsive(store)) this.#urgentStores",
        to: "true) this.#urgentStores",
      },
    ],
    killer: byTest("packages/replica/src/repair/silent-member.test.ts", "keeps sending"),
  },
  {
    name: "slow-copy-abandoned",
    rule: "R54",
    breaks: "a member that is sending a large value is taken for dead",
    rewrites: [{ file: "packages/replica/src/ranges/copier.ts", from: "waitMs + 4 * roundMs", to: "waitMs" }],
    killer: byTest("packages/replica/src/ranges/copier.test.ts", "holding up the link"),
  },
  {
    name: "large-promise-times-out",
    rule: "R54",
    breaks: "the round of a repair never waits long enough for a large promise",
    rewrites: [{ file: "packages/replica/src/peers/phases.ts", from: "timeouts.longestMs", to: "timeouts.roundMs" }],
    killer: byTest("packages/replica/src/proposer/all-members.test.ts", "longer than a round timeout"),
  },
  {
    name: "late-frame-prolongs-repair",
    rule: "R29",
    breaks: "the last frame of a dead member doubles the wait for it",
    rewrites: [
      {
        file: "packages/replica/src/repair/requests.ts",
        from: "hasReceivedSince(store, sinceMs)",
        to: "hasReceivedSince(store, sentAtMs)",
      },
    ],
    killer: byTest("packages/replica/src/repair/requests.test.ts", "already in flight"),
  },
  {
    name: "stored-values-rewritten",
    rule: "R54",
    breaks: "repair rewrites values that the store already has",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: "(await host.selectLacking([each])).length === 0",
        to: "false",
      },
    ],
    killer: byTest("packages/replica/src/ranges/narrow-link.test.ts", "list at c, .* new large"),
  },
  {
    name: "window-outlives-its-links",
    rule: "R54",
    breaks: "a window that was measured long ago floods a link that has become narrow",
    rewrites: [{ file: "packages/replica/src/ranges/transfer-windows.ts", from: "if (isCurrent)", to: "if (known)" }],
    killer: byTest("packages/replica/src/ranges/transfer-windows.test.ts", "starts small again"),
  },
  {
    name: "stale-fetch-starts-rounds",
    rule: "R54",
    breaks: "a repair that a membership change interrupts rewrites every missing value with a round",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: 'if (copied === "paused") return;',
        to: 'if (copied === "paused") return void (await Promise.all(rest.map(({ key }) => this.#settler.rewrite(key, undefined, () => ({ needsAllMembers: true })))));',
      },
    ],
    killer: byTest("packages/replica/src/repair/interrupted-repair.test.ts", "without rounds"),
  },
  {
    name: "repair-past-a-promise",
    rule: "R29",
    breaks: "repair copies a value to a store that has promised a higher ballot",
    rewrites: [
      {
        file: copiesFile,
        from: acceptStatement,
        to: `const promised = slot.register?.promised ?? zeroBallot;
    const before = slot.register && { ...slot.register, promised: zeroBallot };
    const { register: after, changed } = accept({ ...slot, register: before }, copy);
    const register = after && { ...after, promised: compareBallots(promised, ballot) > 0 ? promised : ballot };`,
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "unchosen-copy-passes-lost-promise",
    rule: "M13",
    breaks: "a restarted store takes a copy below its floor, although the other stores have not chosen it",
    rewrites: [{ file: "packages/replica/src/ranges/copier.ts", from: " && isQuorum(quorum, holders)", to: "" }],
    killer: byTest("packages/replica/src/repair/proofs.test.ts", "only if the other voters"),
  },
  {
    name: "chosen-copy-passes-collection",
    rule: "M13, R14",
    breaks: "a chosen copy recreates a key that was deleted and collected while it was in flight",
    rewrites: [{ file: copiesFile, from: " && compareBallots(ballot, slot.floor) > 0", to: "" }],
    killer: byTest("packages/replica/src/acceptor/copies.test.ts", "known to be chosen"),
  },
  {
    name: "chosen-copy-needs-round",
    rule: "M13, R54",
    breaks: "repair rewrites the values of a burst on all voters",
    rewrites: [{ file: "packages/replica/src/ranges/copier.ts", from: 'verdict === "chosen"', to: "false" }],
    killer: byTest("packages/replica/src/repair/narrow-link.test.ts", "large new values once"),
  },
  {
    name: "repair-past-the-floor",
    rule: "R29",
    breaks: "repair copies a value whose key has since been deleted and collected",
    rewrites: [
      {
        file: copiesFile,
        from: acceptStatement,
        to: acceptStatement.replace("accept(slot,", "accept({ ...slot, floor: zeroBallot },"),
      },
    ],
    killer: byTest("packages/replica/src/acceptor/copies.test.ts", "minimum promise left by garbage collection"),
  },
  {
    name: "repair-of-what-is-to-come",
    rule: "R29, R1",
    breaks: "repair copies a value from an epoch that this store has not adopted",
    rewrites: [{ file: copiesFile, from: "ballot.epoch > epoch || ", to: "" }],
    killer: byTest(
      "packages/replica/src/acceptor/copies.test.ts",
      "is skipped if it is a tombstone for an absent key, has a reserved key, or is from a future epoch",
    ),
  },
  {
    name: "repair-of-the-configuration",
    rule: "R29, R3",
    breaks: "repair copies the configuration register like a data register",
    rewrites: [{ file: copiesFile, from: "isReserved(key) || ", to: "" }],
    killer: byTest(
      "packages/replica/src/acceptor/copies.test.ts",
      "is skipped if it is a tombstone for an absent key, has a reserved key, or is from a future epoch",
    ),
  },
  {
    name: "refused-repair-forgotten",
    rule: "R29",
    breaks: "a value that repair cannot copy because of a promise stays missing",
    rewrites: [
      {
        file: "packages/replica/src/ranges/copier.ts",
        from: "for (const key of stored.refused) refused.add(key);",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "repair-by-a-majority",
    rule: "R29",
    breaks:
      "the identity round that replaces a copy ends with a majority that lacks the value, without the store that has it",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: "needsAllMembers: tries < attemptsMax",
        to: "needsAllMembers: false",
      },
    ],
    killer: byTest(
      "packages/replica/src/repair/repair.io.test.ts",
      "repairs a value that only the slowest member holds, which majority rounds would miss",
    ),
  },
  {
    name: "repair-after-starts-only",
    rule: "R29",
    breaks: "a store is compared with its peers only after a restart",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "const pass = this.#urgent ?? this.#background;",
        to: "const pass = this.#urgent;\n    if (pass === undefined) return rate.everyMs;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "digest-of-keys-alone",
    rule: "R29",
    breaks: "stores with the same keys count as equal regardless of their accepted ballots",
    rewrites: [
      {
        file: "packages/replica/src/encoding/digest.ts",
        from: "    this.#addNumber(counter);\n    this.text(proposer);\n",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "whole-by-itself",
    rule: "R29",
    breaks: "a returning member reports that it has caught up before comparing with a majority",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "if (!this.#isMajority(quorumContext, this.#compared)) return;",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/repair/repair.io.test.ts",
      "reports being behind until it has compared its store with a majority",
    ),
  },
  {
    name: "slow-is-silent",
    rule: "R29",
    breaks: "the comparison with a slow member keeps restarting from the beginning",
    rewrites: [
      {
        file: "packages/replica/src/repair/requests.ts",
        from: "waits > retriesMax || ",
        to: "waits > 0 || ",
      },
    ],
    killer: byTest("packages/replica/src/repair/repair.io.test.ts", "every peer takes 4000 ms"),
  },
  {
    name: "behind-after-change-unreported",
    rule: "R29",
    breaks: "a member that lacks any number of writes after a membership change counts as caught up",
    rewrites: [
      { file: "packages/replica/src/repair/repair.ts", from: "lateWritesMax = 1_000", to: "lateWritesMax = Infinity" },
    ],
    killer: byTest("packages/replica/src/repair/after-change.test.ts", "lacks 1200 writes"),
  },
  {
    name: "late-writes-count-as-behind",
    rule: "R29",
    breaks: "the writes in flight at a membership change make a member unhealthy",
    rewrites: [
      { file: "packages/replica/src/repair/repair.ts", from: "lateWritesMax = 1_000", to: "lateWritesMax = 0" },
    ],
    killer: byTest("packages/replica/src/repair/after-change.test.ts", "lacks 4 writes"),
  },
];
