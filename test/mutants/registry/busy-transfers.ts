import { type Mutant, byTest } from "../mutant.ts";

const replica = "packages/replica/src";
const inTest = (test: string) => byTest(`${replica}/transfers-beside-clients.test.ts`, test);

/** Mutants of transfers beside watches and writes. */
export const busyTransfers: readonly Mutant[] = [
  {
    name: "missed-keys-limited-by-count",
    rule: "R54",
    breaks: "a watch reads 64 values that its node lacks at once, however narrow the link",
    rewrites: [
      {
        file: `${replica}/ranges/settler.ts`,
        from: "Math.max(this.#lastBytes ?? 0, knownBytes ?? 0, leastBytes)",
        to: "leastBytes",
      },
    ],
    killer: inTest("a watch of values that its node lacks"),
  },
  {
    name: "listed-keys-limited-by-count",
    rule: "R54",
    breaks: "a list reads 64 values that its node lacks at once, however narrow the link",
    rewrites: [{ file: `${replica}/list/lister.ts`, from: "value === undefined ? await", to: "false ? await" }],
    killer: inTest("a list of values that its node lacks"),
  },
  {
    name: "watch-awaits-dead-voter",
    rule: "R54",
    breaks: "a watch waits a timeout for a dead voter before it reads a key that no quorum has",
    rewrites: [
      {
        file: `${replica}/watch/missed-keys.ts`,
        from: "{ cached, needsAllMembers }",
        to: "{ cached, needsAllMembers: true }",
      },
    ],
    killer: inTest("does not wait for a dead voter"),
  },
  {
    name: "live-removed-member-not-awaited",
    rule: "R11",
    breaks: "after a pause of the coordinator, a change ends before a removed member has retired",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/leave-joint.ts",
        from: 'event.kind === "reached" &&',
        to: "false &&",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/leave-joint.test.ts", "seemed silent"),
  },
  {
    name: "copied-value-read-again",
    rule: "R54",
    breaks: "a watch reads a value over the network although a copy has just brought it",
    rewrites: [
      { file: `${replica}/watch/commit-detector.ts`, from: "stores.includes(self) === true", to: "isReading === 0" },
    ],
    killer: inTest("on a node that joins"),
  },
  {
    name: "recent-writes-copied",
    rule: "R54",
    breaks: "a catch-up sends the writes that the new member has accepted, and never overtakes a client that appends",
    rewrites: [{ file: `${replica}/membership/held-copies.ts`, from: "return surplusBytes > 0;", to: "return false;" }],
    killer: inTest("clients append keys"),
  },
  {
    name: "older-value-passes-for-copy",
    rule: "R31",
    breaks: "a catch-up skips a key of which the new member has only an older value",
    rewrites: [
      {
        file: `${replica}/membership/held-copies.ts`,
        from: "ballot === undefined || !sameBallot(ballot, ballots[index] as Ballot)",
        to: "ballot === undefined",
      },
    ],
    killer: inTest("that it missed during the change"),
  },
];
