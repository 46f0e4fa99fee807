import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const promises = "packages/replica/src/acceptor/volatile-promises.ts";
const promiseTests = "packages/replica/src/acceptor/volatile-promises.test.ts";

/** Mutants of the promises for absent keys that a store keeps in memory (M13). */
export const volatilePromises: readonly Mutant[] = [
  {
    name: "volatile-promise-ignored",
    rule: "M13",
    breaks: "a promise in memory does not reject lower ballots",
    rewrites: [{ file: promises, from: "this.#promises.get(key)?.ballot ?? this.#floor", to: "this.#floor" }],
    killer: byTest(promiseTests, "is not written, and rejects lower ballots"),
  },
  {
    name: "ceiling-not-restored",
    rule: "M13",
    breaks: "a restarted store does not raise its floor to the ceiling",
    rewrites: [{ file: promises, from: "this.#floor = ceiling;", to: "this.#floor = zeroBallot;" }],
    killer: byTest(promiseTests, "after a restart"),
  },
  {
    name: "discarded-promise-forgotten",
    rule: "M13",
    breaks: "a promise is discarded for lack of memory without raising the floor",
    rewrites: [{ file: promises, from: "      this.#floor = maxBallot(this.#floor, this.promiseOf(key));\n", to: "" }],
    killer: byTest(promiseTests, "after it was discarded for lack of memory"),
  },
  {
    name: "recent-promise-discarded",
    rule: "M13",
    breaks: "a promise is discarded before its accept can arrive, so concurrent first writes displace each other",
    rewrites: [{ file: promises, from: "nowMs - this.#retentionMs", to: "nowMs" }],
    killer: byTest(promiseTests, "is written if the memory is full of recent promises"),
  },
  {
    name: "ceiling-not-raised",
    rule: "M13",
    breaks: "a promise above the ceiling is reported without a sync",
    rewrites: [
      {
        file: promises,
        from: "    if (compareBallots(ballot, this.#ceiling) > 0) this.#raiseCeiling(ballot);\n",
        to: "",
      },
    ],
    killer: byTest(promiseTests, "only after the ceiling that covers it is durable"),
  },
  {
    name: "ceiling-not-written",
    rule: "M13, R18",
    breaks: "the ceiling is raised only in memory",
    rewrites: [{ file: "packages/replica/src/acceptor/pending-batch.ts", from: " ...raised,", to: "" }],
    killer: bySimulator(),
  },
  {
    name: "floor-counter-ignored",
    rule: "M13",
    breaks: "proposers do not skip past the floor of a restarted member, so it misses new keys",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "frame.floorCounter !== undefined && frame.to === self",
        to: "false",
      },
    ],
    killer: byTest(promiseTests, "reaches a member that has just restarted"),
  },
  {
    name: "ceiling-before-level",
    rule: "M13, R26",
    breaks: "a store keeps promises in memory at a format level whose releases ignore the ceiling",
    rewrites: [{ file: "packages/replica/src/acceptor/vote.ts", from: "!isOutdated(adopted) && ", to: "" }],
    killer: byTest(promiseTests, "syncs per node"),
  },
];
