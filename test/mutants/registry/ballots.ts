import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

/** Mutants of ballots, acceptors and quorums. */
export const ballots: readonly Mutant[] = [
  {
    name: "flat-ballots",
    rule: "R1",
    breaks: "ballots are compared without their epoch, so a value from an older configuration outranks newer writes",
    rewrites: [
      {
        file: "packages/synod/src/ballot.ts",
        from: "  if (a.epoch !== b.epoch) return a.epoch - b.epoch;\n",
        to: "",
      },
    ],
    killer: byExplorer(
      "S3 copies, after c alone accepted a high ballot and the others adopted the joint configuration",
      60_000,
    ),
  },
  {
    name: "proposers-not-compared",
    rule: "R1",
    breaks: "two proposers that pick the same counter get the same ballot",
    rewrites: [
      {
        file: "packages/synod/src/ballot.ts",
        from: "  return a.proposer < b.proposer ? -1 : 1;",
        to: "  return 0;",
      },
    ],
    killer: byTest("packages/synod/src/acceptor-rules.test.ts", "by epoch, then counter, then proposer"),
  },
  {
    name: "constant-process-id",
    rule: "R1",
    breaks: "a restarted process reuses the ballots of its predecessor",
    rewrites: [
      {
        file: "packages/replica/src/core.ts",
        from: "new StartHistory(head, newId(random),",
        to: "new StartHistory(head, `process-of-${state.identity.store}`,",
      },
      {
        file: "packages/replica/src/core.ts",
        from: "new Ballots(startHistory.process, head.counter, observe)",
        to: "new Ballots(startHistory.process, 0, observe)",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "ballot-epoch-unchecked",
    rule: "R1",
    breaks:
      "an acceptor serves a ballot whose epoch differs from the message's, and proposers send accepts in the current epoch",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/pending-batch.ts",
        from: "if (ballot.epoch === epoch) return",
        to: "if (ballot.epoch <= epoch) return",
      },
      {
        file: "packages/replica/src/proposer/round.ts",
        from: "phases.propose(quorum,",
        to: "phases.propose(round.currentConfiguration.dataQuorumContext(),",
      },
      { file: "packages/replica/src/proposer/round.ts", from: "const round = { ", to: "const round = { ...options, " },
    ],
    killer: byTest(
      "packages/replica/src/peers/rounds.test.ts",
      "rejects a request with a ballot of epoch 2 in a message of epoch 3",
    ),
  },
  {
    name: "prepare-at-an-equal-ballot",
    rule: "Acceptor",
    breaks: "a promise is given twice for one ballot",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "if (compareBallots(ballot, highest) <= 0) return refuse(slot, highest);",
        to: "if (compareBallots(ballot, highest) < 0) return refuse(slot, highest);",
      },
    ],
    killer: byTest(
      "packages/synod/src/acceptor-rules.test.ts",
      "rejects a ballot equal to the current promise, so that a ballot has one owner",
    ),
  },
  {
    name: "prepare-at-any-ballot",
    rule: "Acceptor",
    breaks: "an acceptor promises a ballot without comparing it",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "  if (compareBallots(ballot, highest) <= 0) return refuse(slot, highest);\n",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "accept-below-the-promise",
    rule: "Acceptor",
    breaks: "an accept succeeds although a higher ballot was promised",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "compareBallots(ballot, register.promised) >= 0 && compareBallots(ballot, register.accepted) > 0",
        to: "compareBallots(ballot, register.accepted) > 0",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "accept-over-an-equal-ballot",
    rule: "Acceptor",
    breaks: "an accept replaces another value of the same ballot",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "compareBallots(ballot, register.promised) >= 0 && compareBallots(ballot, register.accepted) > 0",
        to: "compareBallots(ballot, register.promised) >= 0 && compareBallots(ballot, register.accepted) >= 0",
      },
    ],
    killer: byTest("packages/synod/src/acceptor-rules.test.ts", "rejects a different value at the accepted ballot"),
  },
  {
    name: "repetition-lowers-the-promise",
    rule: "Acceptor",
    breaks: "a duplicate accept lowers the promise to its own `next` ballot",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "const nextPromised = next !== undefined && compareBallots(next, promised) >= 0;",
        to: "const nextPromised = next !== undefined && (repetition || compareBallots(next, promised) >= 0);",
      },
    ],
    killer: byTest("packages/synod/src/acceptor-rules.test.ts", "never lowers a promise or an accepted ballot"),
  },
  {
    name: "accepted-taken-for-promised",
    rule: "Acceptor",
    breaks: "every acceptance claims that `next` is promised, even if a higher promise exists",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "reply: nextPromised ?",
        to: "reply: next !== undefined ?",
      },
    ],
    killer: byTest(
      "packages/synod/src/acceptor-rules.test.ts",
      "reports that the piggybacked ballot is not promised if a later one is",
    ),
  },
  {
    name: "unconfirmed-promise-cached",
    rule: "Acceptor",
    breaks: "a proposer caches a promise that no quorum confirmed",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: "verdict.nextPromised !== true || ",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/proposer/proposer.test.ts",
      "prepares again if a quorum accepted but did not promise the next ballot",
    ),
  },
  {
    name: "half-is-a-majority",
    rule: "R2",
    breaks: "half of an even number of members counts as a majority",
    rewrites: [
      {
        file: "packages/synod/src/quorum.ts",
        from: "const needed = Math.floor(size / 2) + 1;",
        to: "const needed = Math.ceil(size / 2);",
      },
      {
        file: "packages/synod/src/quorum.ts",
        from: "assert(2 * needed > size && needed <= size,",
        to: "assert(needed <= size,",
      },
    ],
    killer: bySimulator(),
  },
];
