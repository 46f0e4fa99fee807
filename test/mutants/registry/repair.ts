import { type Mutant, scripted, simulated } from "../mutant.ts";

const mending = "packages/replica/src/acceptor/copies.ts";
const accepting = "const { register, reply } = accept(slot, { ballot, value, next: undefined });";

/** Mutants of the background comparison of stores and its copies. */
export const repair: readonly Mutant[] = [
  {
    name: "repair-past-a-promise",
    rule: "R29",
    breaks: "what a store missed is copied although it has promised a higher ballot",
    rewrites: [
      {
        file: mending,
        from: accepting,
        to: `const promised = slot.register?.promised ?? zeroBallot;
    const before = slot.register && { ...slot.register, promised: zeroBallot };
    const { register: after, reply } = accept({ ...slot, register: before }, { ballot, value, next: undefined });
    const register = after && { ...after, promised: compareBallots(promised, ballot) > 0 ? promised : ballot };`,
      },
    ],
    killer: simulated(100),
  },
  {
    name: "repair-past-the-floor",
    rule: "R29",
    breaks: "what a store missed is copied although its key was deleted and collected meanwhile",
    rewrites: [{ file: mending, from: accepting, to: accepting.replace("(slot,", "({ ...slot, floor: zeroBallot },") }],
    killer: simulated(1000),
  },
  {
    name: "repair-of-what-is-to-come",
    rule: "R29, R1",
    breaks: "what another member accepted in an epoch that this store has not adopted is copied",
    rewrites: [{ file: mending, from: "ballot.epoch > epoch || ", to: "" }],
    killer: scripted("packages/replica/src/acceptor/copies.test.ts", "of an epoch to come"),
  },
  {
    name: "repair-of-the-configuration",
    rule: "R29, R3",
    breaks: "the configuration's own register is copied like data",
    rewrites: [{ file: mending, from: "isReserved(key) || ", to: "" }],
    killer: scripted("packages/replica/src/acceptor/copies.test.ts", "of the cluster's own keys"),
  },
  {
    name: "younger-question-repeated",
    rule: "R26, R29",
    breaks:
      "a member that went back to an earlier release is asked again what that does not know, and drops accepts with it",
    rewrites: [
      {
        file: "packages/replica/src/repair/requests.ts",
        from: "if (needsDigests && !knowsDigests(member)) return giveUp();",
        to: "",
      },
    ],
    killer: scripted("packages/replica/src/repair/requests.test.ts", "runs an earlier release"),
  },
  {
    name: "refused-repair-forgotten",
    rule: "R29",
    breaks: "what a promise keeps out of a store stays missing there",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: "await this.#refresh(mended.refused, done);",
        to: "done(mended.refused.length);",
      },
    ],
    killer: simulated(1000),
  },
  {
    name: "repair-by-a-majority",
    rule: "R29",
    breaks: "the round that stands in for a copy ends with a majority that holds nothing, without the one that does",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: "clock.now() + roundMs, tries + 1 < triesMax)",
        to: "clock.now() + roundMs)",
      },
    ],
    killer: scripted("packages/replica/src/repair/repair.long.test.ts", "nobody but the slowest one holds"),
  },
  {
    name: "repair-after-starts-only",
    rule: "R29",
    breaks: "a store that did not start again is never compared",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "const pass = this.#urgent ?? this.#background;",
        to: "const pass = this.#urgent;\n    if (pass === undefined) return tempo.everyMs;",
      },
    ],
    killer: simulated(100),
  },
  {
    name: "digest-of-keys-alone",
    rule: "R29",
    breaks: "stores that hold the same keys count as equal, whatever they accepted",
    rewrites: [
      {
        file: "packages/replica/src/content/digest.ts",
        from: "    hash.number(counter);\n    hash.text(proposer);\n",
        to: "",
      },
    ],
    killer: simulated(100),
  },
  {
    name: "whole-by-itself",
    rule: "R29",
    breaks: "a member that was away says that it has caught up before a majority was compared",
    rewrites: [
      {
        file: "packages/replica/src/repair/repair.ts",
        from: "if (!this.#isMajority(electorate, this.#compared)) return;",
        to: "",
      },
    ],
    killer: scripted("packages/replica/src/repair/repair.long.test.ts", "until it has compared itself with a majority"),
  },
  {
    name: "slow-is-silent",
    rule: "R29",
    breaks: "a member that answers late is compared with from the beginning, again and again",
    rewrites: [
      {
        file: "packages/replica/src/repair/requests.ts",
        from: "questions.length > repetitionsMax || ",
        to: "questions.length > 0 || ",
      },
    ],
    killer: scripted("packages/replica/src/repair/repair.long.test.ts", "everybody takes 4000 ms"),
  },
];
