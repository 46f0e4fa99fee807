import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

const condition = "packages/synod/src/condition.ts";
const replica = "packages/replica/src";
const [rule, delivery] = [`${replica}/peers/conditional-accepts.ts`, `${replica}/peers/conditional-delivery.ts`];
const multiKeyRounds = `${replica}/proposer/multi-key-rounds.ts`;
const tests = `${replica}/peers/conditional-accepts.test.ts`;

/** Mutants of conditional accepts, and of the release of keys before a commit is acknowledged. */
export const conditionalAccepts: readonly Mutant[] = [
  {
    name: "condition-ignores-newer-value",
    rule: "R50",
    breaks: "a store accepts a conditional accept although it has a value that the proposer missed",
    rewrites: [{ file: condition, from: ": order <= 0;", to: ": true;" }],
    killer: byExplorer("M conditional writes", 25_000),
  },
  {
    name: "condition-of-first-key-only",
    rule: "R50",
    breaks: "a store checks only the first condition of a transaction",
    rewrites: [{ file: condition, from: "slots.every(", to: "slots.slice(0, 1).every(" }],
    killer: byExplorer("M conditional sibling", 3_000),
  },
  {
    name: "conditions-lost-on-arrival",
    rule: "R50",
    breaks: "a node handles a conditional accept as an ordinary one",
    rewrites: [{ file: `${replica}/frame-dispatch.ts`, from: ", body.conditions);", to: ");" }],
    killer: bySimulator("conditional-accepts"),
  },
  {
    name: "local-store-accepts-first",
    rule: "R50",
    breaks: "the proposer's store gets the accept before another store has met its condition",
    rewrites: [
      {
        file: delivery,
        from: "    if (this.#asked.length > 0)\n",
        to: "    exchange.request(this.#waiting, context, body.accept, () => {});\n    if (this.#asked.length > 0)\n",
      },
    ],
    killer: bySimulator("conditional-accepts"),
  },
  {
    name: "refusal-makes-accept-ordinary",
    rule: "R50",
    breaks: "the ordinary accept follows any reply to the conditional one",
    rewrites: [{ file: delivery, from: 'if (reply.kind === "accepted") this', to: "this" }],
    killer: byTest(tests, "does not overwrite a value that the local store has missed"),
  },
  {
    name: "conditional-accept-without-promise",
    rule: "R50",
    breaks: "the proposer's store has not promised the ballot of a conditional accept",
    rewrites: [
      { file: rule, from: "keys, ballot, roundTripMs)", to: 'keys, { ...ballot, proposer: "" }, roundTripMs)' },
    ],
    killer: bySimulator("conditional-accepts"),
  },
  {
    name: "local-promise-is-recovered",
    rule: "R50",
    breaks: "a later round takes the promise of the local store for that of a quorum",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: "this.draw(quorum, keys, conditionalSkip)",
        to: "this.draw(quorum, [], conditionalSkip)",
      },
    ],
    killer: byTest(tests, "does not reuse the local promise"),
  },
  {
    name: "local-absence-is-trusted",
    rule: "R50",
    breaks: "a key is reported as absent because the local store lacks it",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: 'return { kind: "needs-prepare" };',
        to: "base = { ...base, arrived: new Set(operations) };",
      },
    ],
    killer: byTest(tests, "does not report a key as absent"),
  },
  {
    name: "conditional-accept-among-five",
    rule: "R50",
    breaks: "two promises suffice among four or five voters",
    rewrites: [{ file: condition, from: "voters.length <= 3", to: "voters.length <= 5" }],
    killer: byTest(tests, "among four voters"),
  },
  {
    name: "conditional-accept-in-joint",
    rule: "R50",
    breaks: "two promises suffice in a joint configuration",
    rewrites: [{ file: condition, from: "groups.length === 1 && ", to: "" }],
    killer: bySimulator("conditional-accepts"),
  },
  {
    name: "conditional-accept-without-quorum",
    rule: "R50",
    breaks: "every write of an outage is sent in an accept, and ends as unknown",
    rewrites: [{ file: rule, from: "phases.hadQuorum && ", to: "" }],
    killer: byTest(tests, "only the first write of an outage"),
  },
  {
    name: "condition-ignores-local-record",
    rule: "M16",
    breaks: "a proposer builds on an unmarked transaction in its own store",
    rewrites: [
      {
        file: condition,
        from: "record?.isCommitted === false ? undefined : { base: accepted, needsMark: record !== undefined }",
        to: "{ base: accepted, needsMark: record?.isCommitted === true }",
      },
    ],
    killer: byExplorer("M conditional sibling", 3_000),
  },
  {
    name: "local-mark-suffices",
    rule: "M16",
    breaks: "the mark of the proposer's store alone finishes a transaction",
    rewrites: [{ file: condition, from: "needsMark: record !== undefined", to: "needsMark: false" }],
    killer: byExplorer("M early release", 10_000),
  },
  {
    name: "remote-mark-suffices",
    rule: "M16",
    breaks: "the mark of the receiver alone finishes a transaction",
    rewrites: [{ file: condition, from: "record?.isCommitted === false ? undefined : ", to: "" }],
    killer: byExplorer("M early release", 10_000),
  },
  {
    name: "older-value-counts-as-mark",
    rule: "M16",
    breaks: "a store that has missed a transaction supplies its second mark",
    rewrites: [{ file: condition, from: "order === 0 &&", to: "order <= 0 &&" }],
    killer: byExplorer("M early release", 10_000),
  },
  {
    name: "accept-carries-commit",
    rule: "M16",
    breaks: "a conditional accept stands in for the commit that its receiver has missed",
    rewrites: [{ file: condition, from: " && record?.isCommitted !== false", to: "" }],
    killer: byTest("packages/synod/src/condition-rules.test.ts", "record as the second mark"),
  },
  {
    name: "deferred-promise-is-recovered",
    rule: "M16",
    breaks: "the next round recovers the promise of a transaction that is not finished",
    rewrites: [{ file: `${replica}/proposer/promise-cache.ts`, from: "    this.drop(key);\n", to: "" }],
    killer: byTest(tests, "while only the local store has marked it"),
  },
  {
    name: "deferred-promise-outlives-round",
    rule: "M16",
    breaks: "a commit caches its promise for a key that a later round has used",
    rewrites: [{ file: multiKeyRounds, from: "isUnused && ", to: "" }],
    killer: byTest(tests, "only if they are unused since"),
  },
  {
    name: "refusing-store-is-left-behind",
    rule: "M16",
    breaks: "a store that has missed a transaction refuses all its successors",
    rewrites: [{ file: multiKeyRounds, from: " && !wasRefused", to: "" }],
    killer: byTest(tests, "reach a farther store"),
  },
  {
    name: "removed-store-counts-as-full",
    rule: "R50",
    breaks: "a store that was removed while it was full disables conditional accepts",
    rewrites: [
      { file: `${replica}/peers/peers.ts`, from: " && members.some(({ store }) => this.#full.has(store))", to: "" },
    ],
    killer: byTest(tests, "is not used beside a full voter"),
  },
  {
    name: "repeated-request-measures-distance",
    rule: "R50",
    breaks: "a reply to an earlier heartbeat or subscription makes a distant voter look near",
    rewrites: [{ file: `${replica}/peers/exchange.ts`, from: "isRepeated = true;", to: "" }],
    killer: byTest(tests, "is still used while a watch"),
  },
  {
    name: "silent-voter-awaited",
    rule: "M16",
    breaks: "each transaction stays in memory for a round timeout while the third voter is down",
    rewrites: [
      {
        file: `${replica}/peers/phases.ts`,
        from: "now - (this.#options.peers.lastFrameAtMs(store) ?? 0) < roundMs",
        to: "true",
      },
    ],
    killer: byTest(`${replica}/peers/rounds-stubbed.test.ts`, "silent third voter"),
  },
  {
    name: "conditional-ballot-at-floor",
    rule: "R17",
    breaks: "the losers of a race for a new key have an unknown outcome",
    rewrites: [
      { file: "packages/replica/src/proposer/backoff.ts", from: "conditionalSkip = 1", to: "conditionalSkip = 0" },
    ],
    killer: byTest("packages/replica/src/peers/conditional-accepts.test.ts", "races for a new key"),
  },
  {
    name: "early-read-not-repeated",
    rule: "R49",
    breaks: "a read preempts a conditional accept that lacks only its proposer's vote",
    rewrites: [{ file: "packages/replica/src/proposer/reader.ts", from: "repeats++ === 0", to: "false" }],
    killer: byTest("packages/replica/src/peers/conditional-accepts.test.ts", "overtakes the proposer"),
  },
];
