import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const replica = "packages/replica/src";
const [lateVote, recentVotes] = [`${replica}/proposer/reader.ts`, `${replica}/acceptor/recent-votes.ts`];
const [hedged, hedgeTests] = [`${replica}/peers/hedged-delivery.ts`, `${replica}/peers/fastest-quorum.test.ts`];
const readerTests = `${replica}/proposer/reader.test.ts`;

/** Mutants of reads that count a late vote of the local store, or ask only some members. */
export const lateVotes: readonly Mutant[] = [
  {
    name: "late-vote-without-quorum",
    rule: "R49",
    breaks: "a read returns a value that only the local store has accepted",
    rewrites: [{ file: lateVote, from: "!isQuorum(quorum, [...holders, self])", to: "false" }],
    killer: bySimulator(),
  },
  {
    name: "late-vote-without-replies",
    rule: "R49",
    breaks: "a read counts an overwritten vote although no quorum has shown that nothing newer is chosen",
    rewrites: [
      { file: `${replica}/peers/phases.ts`, from: "!isQuorum(quorum, reporters)", to: "reports.length === 0" },
    ],
    killer: byTest(`${replica}/peers/rounds-stubbed.test.ts`, "reports no highest ballot"),
  },
  {
    name: "late-vote-for-higher-ballot",
    rule: "R49",
    breaks: "a higher ballot in the local store counts as a vote",
    rewrites: [{ file: recentVotes, from: "sameBallot(decided.accepted, ballot)", to: "true" }],
    killer: byTest(readerTests, "does not count a higher ballot"),
  },
  {
    name: "late-vote-for-other-key",
    rule: "R49",
    breaks: "a vote for another key of a transaction counts",
    rewrites: [{ file: recentVotes, from: "this.#overwrittenKeys[at] === key", to: "true" }],
    killer: byTest(readerTests, "of another key"),
  },
  {
    name: "late-vote-for-old-ballot",
    rule: "R49",
    breaks: "a ballot from before a change of members gets a late vote",
    rewrites: [{ file: lateVote, from: "ballot.epoch < since || ", to: "" }],
    killer: byTest(readerTests, "from before the last change"),
  },
  {
    name: "late-vote-from-copy",
    rule: "R49",
    breaks: "a value that a later change copies to the local store counts as a vote",
    rewrites: [{ file: lateVote, from: "?.id === context.configuration", to: " !== undefined" }],
    killer: byTest(readerTests, "after another change has begun"),
  },
  {
    name: "fastest-quorum-shrinks-the-quorum",
    rule: "R8",
    breaks: "a read from the fastest quorum ends with the reply of one of its members",
    rewrites: [
      {
        file: `${replica}/peers/fastest-quorum.ts`,
        from: "return phases.read(all, key, { deadline:",
        to: "return phases.read(hedge ? { ...all, quorum: { groups: [[hedge.first[0].store]] } } : all, key, { deadline:",
      },
    ],
    killer: byTest(hedgeTests, "do not take the local reply for a quorum"),
  },
  {
    name: "fastest-quorum-not-hedged",
    rule: "R8",
    breaks: "a read times out if a member of the fastest quorum fails",
    rewrites: [{ file: hedged, from: "      page.add(request.body);\n", to: "" }],
    killer: byTest(hedgeTests, "ask the other members"),
  },
  {
    name: "hedge-asks-again",
    rule: "R54",
    breaks: "a member whose reply is late sends its value twice",
    rewrites: [{ file: hedged, from: "openPage(hedge.others,", to: "openPage(this.quorumContext.members," }],
    killer: byTest(hedgeTests, "ask no member twice"),
  },
];
