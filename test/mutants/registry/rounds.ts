import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

/** Mutants of rounds and reads. */
export const rounds: readonly Mutant[] = [
  {
    name: "first-promise-wins",
    rule: "Acceptor",
    breaks: "a round uses the first value among the promises instead of the one with the highest ballot",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "if (order > 0) selected = report;",
        to: "if (order > 0 && selected === noReport) selected = report;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "lowest-promise-wins",
    rule: "Acceptor",
    breaks: "a round uses the value with the lowest ballot among the promises",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "if (order > 0) selected = report;",
        to: "if (order < 0 || selected === noReport) selected = report;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "ballot-used-again",
    rule: "R15",
    breaks: "the ballot of a failed accept is used again, for another value",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: '    if (verdict.kind !== "won") return cache.drop(key);\n',
        to: '    if (verdict.kind === "late") cache.put(key, { ...proposal, configuration: context.configuration }, true);\n    if (verdict.kind !== "won") return;\n',
      },
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "    moveInDoubtToFront(queue);\n",
        to: '    if (verdict.kind === "late") for (const operation of batch.operations) operation.doubt = undefined;\n    moveInDoubtToFront(queue);\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "failed-round-remembered",
    rule: "R15",
    breaks: "a failed round keeps its promise and continues from the value it proposed",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: '    if (verdict.kind !== "won") return cache.drop(key);\n',
        to: '    if (verdict.kind !== "won")\n      return cache.put(key, { configuration: context.configuration, ballot: proposal.next, value: proposal.value }, true);\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "unsettled-key-recalled",
    rule: "R15",
    breaks: "a promise is recalled from the local store although the key's last round failed or excluded that store",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promise-cache.ts",
        from: "    return !this.#unsettled.has(key);\n",
        to: "    return true;\n",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "any-promise-settles-a-key",
    rule: "R15",
    breaks: "a key is marked as settled by a local promise older than that of its last round",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promise-cache.ts",
        from: "if (awaited !== undefined && sameBallot(awaited, ballot)) this.#unsettled.delete(key);",
        to: "if (awaited !== undefined || ballot.epoch < 0) this.#unsettled.delete(key);",
      },
    ],
    killer: byTest(
      "packages/replica/src/proposer/promise-recovery.test.ts",
      "recovers an evicted promise once the local store has written it, even after the quorum",
    ),
  },
  {
    name: "unsettled-key-overflows-itself",
    rule: "R15",
    breaks: "the key of a starting round is forgotten when the set of unsettled keys overflows",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promise-cache.ts",
        from: "    // Keep this key marked as unrecoverable, because it may get ballots above `#forgottenCounter`.\n    this.#unsettled.set(key, awaited);\n",
        to: "",
      },
      {
        file: "packages/replica/src/proposer/promises.ts",
        from: "    const ballot = ballots.draw(quorum.context.epoch, countersToSkip(queue.contention.losses));\n    cache.drop(queue.key);\n",
        to: "    cache.drop(queue.key);\n    const ballot = ballots.draw(quorum.context.epoch, countersToSkip(queue.contention.losses));\n",
      },
    ],
    killer: byTest(
      "packages/replica/src/proposer/promise-recovery.test.ts",
      "the set of unrecoverable keys overflowed",
    ),
  },
  {
    name: "recall-forgets-the-epoch",
    rule: "R1",
    breaks: "a promise from an earlier epoch is recalled from the local store",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promise-cache.ts",
        from: "promisedBallot.epoch !== epoch || ",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "promise-survives-its-configuration",
    rule: "R1",
    breaks: "a cached promise is used in a later configuration",
    rewrites: [
      {
        file: "packages/replica/src/proposer/promise-cache.ts",
        from: "return promise.configuration === configuration ? promise : undefined;",
        to: "return promise;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "stale-response-counted",
    rule: "attempts",
    breaks: "a response is counted for any attempt that is waiting for that store",
    rewrites: [
      {
        file: "packages/replica/src/peers/exchange.ts",
        from: "    const pending = this.#pending.get(attempt);\n    if (pending === undefined) return;\n    const { context, waiting } = pending;\n",
        to: "    const latest = [...this.#pending.keys()].findLast((each) => this.#pending.get(each)?.waiting.includes(frame.from.store));\n    if (latest === undefined) return;\n    attempt = latest;\n    const pending = this.#pending.get(attempt);\n    if (pending === undefined) return;\n    const { context, waiting } = pending;\n",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "no-op-acknowledged-without-quorum",
    rule: "R16",
    breaks: "operations that change nothing are acknowledged before their round has a quorum",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "    if (base.envelope === undefined && !batch.changed &&",
        to: "    if (!batch.changed &&",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "promise-completes-later-operation",
    rule: "R16",
    breaks: "promises are used to complete operations that arrived after the prepare was sent",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "arrived?.has(waiting) === true;",
        to: "arrived?.has(waiting) === true || !batches.includes(waiting as ReceivedBatch);",
      },
    ],
    killer: byTest(
      "packages/replica/src/proposer/proposer.test.ts",
      "does not report a key as absent from promises that were requested before the operation arrived",
    ),
  },
  {
    name: "read-of-any-epoch",
    rule: "R8",
    breaks: "a quorum read returns a value that was copied there from an older epoch",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "isPresent && isAgreed",
        to: "isAgreed",
      },
    ],
    killer: byExplorer("S8, after two writes that one store each accepted, of which one was copied", 270_000),
  },
  {
    name: "read-without-agreement",
    rule: "R8",
    breaks: "a quorum read returns the highest value it saw, though only some stores have it",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "  return settled && value !== undefined ?",
        to: "  return (settled || isPresent) && value !== undefined ?",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "read-confirmed-by-others",
    rule: "R8",
    breaks: "a store confirms the requester's ballot although it has since accepted another",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/vote.ts",
        from: '  if (body.kind === "confirm" && sameBallot(accepted, body.ballot)) return',
        to: '  if (body.kind === "confirm" && accepted.epoch === body.ballot.epoch) return',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "read-of-the-majority",
    rule: "R8",
    breaks: "a quorum read reports a key as absent as soon as one store lacks it",
    rewrites: [
      {
        file: "packages/synod/src/round.ts",
        from: "if (isZeroBallot(accepted)) return",
        to: 'if (answers.some(({ reply }) => reply.kind === "observed" && isZeroBallot(reply.accepted))) return',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "local-rejection-counts-as-round-trip",
    rule: "Forwarding",
    breaks: "timeouts shrink on a slow network, so a forwarded transaction cannot learn its outcome",
    rewrites: [
      {
        file: "packages/replica/src/peers/phase.ts",
        from: "isQuorum(this.quorumContext.quorum, this.responders)",
        to: "true",
      },
    ],
    killer: byTest("packages/replica/src/peers/rounds-stubbed.test.ts", "lost before a quorum has replied"),
  },
  {
    name: "recovery-ignores-distant-store",
    rule: "M9",
    breaks: "a recovery never hears from a distant store that alone has the record",
    rewrites: [{ file: "packages/replica/src/peers/phase.ts", from: "&& isLive(store)", to: "&& false" }],
    killer: byTest("packages/replica/src/peers/preferred-replies.test.ts", "waits for a distant member"),
  },
];
