import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

const phase = "packages/replica/src/peers/phase.ts";
const pageTests = "packages/replica/src/proposer/pages.test.ts";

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
        from: '    if (verdict.kind !== "won") return this.#options.cache.drop(key);\n',
        to: '    if (verdict.kind === "late") this.#options.cache.put(key, { ballot: arguments[2].ballot, value, configuration: quorum.context.configuration }, true);\n    if (verdict.kind !== "won") return;\n',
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
        from: '    if (verdict.kind !== "won") return this.#options.cache.drop(key);\n',
        to: '    if (verdict.kind !== "won")\n      return this.#options.cache.put(key, { configuration: quorum.context.configuration, ballot: next, value }, true);\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "page-shares-a-verdict",
    rule: "R15",
    breaks: "a key of a page is given the verdict of another that got a different reply",
    rewrites: [{ file: phase, from: " && last.reply === reply", to: "" }],
    killer: byTest(pageTests, "each complete with their own replies"),
  },
  {
    name: "page-shares-a-reply",
    rule: "R15",
    breaks: "a reply for one key of a page counts for its first key",
    rewrites: [{ file: "packages/replica/src/peers/exchange.ts", from: "body, attempt - first)", to: "body, 0)" }],
    killer: byTest(pageTests, "each complete with their own replies"),
  },
  {
    name: "page-shares-a-timeout",
    rule: "R15",
    breaks: "the rejection of one key ends all keys of its page",
    rewrites: [{ file: phase, from: "earlyEnd?.dueMs ?? this.#findDueMs(poll, peers)", to: "now" }],
    killer: byTest(pageTests, "wait for the whole timeout"),
  },
  {
    name: "page-shares-a-deadline",
    rule: "R8",
    breaks: "a read that joins a page waits beyond its deadline",
    rewrites: [
      { file: phase, from: "this.dueMs = Math.min(this.dueMs, this.startedAtMs", to: "void (this.startedAtMs" },
    ],
    killer: byTest(pageTests, "until their own deadlines"),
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
        from: "    const ballot = this.#options.ballots.draw(context.epoch, skip);\n    this.drop(keys);\n",
        to: "    this.drop(keys);\n    const ballot = this.#options.ballots.draw(context.epoch, skip);\n",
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
        from: "    const attempts = this.#pending.find(attempt);\n    if (attempts === undefined) return;",
        to: "    for (attempt = this.#lastAttempt; attempt > 0; attempt--) {\n      const { first = 0, stores = [], hasReplied } = this.#pending.find(attempt) ?? {};\n      const position = stores.indexOf(frame.from.store);\n      if (position >= 0 && !hasReplied?.[(attempt - first) * stores.length + position]) break;\n    }\n    const attempts = this.#pending.find(attempt);\n    if (attempts === undefined) return;",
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
        from: "isQuorum(this.quorumContext.quorum, respondersOf(poll))",
        to: "true",
      },
    ],
    killer: byTest("packages/replica/src/peers/rounds-stubbed.test.ts", "lost before a quorum has replied"),
  },
  {
    name: "recovery-ignores-distant-store",
    rule: "M9",
    breaks: "a recovery never hears from a distant store that alone has the record",
    rewrites: [{ file: "packages/replica/src/peers/phase.ts", from: ".some(isLive)", to: ".some(() => false)" }],
    killer: byTest("packages/replica/src/peers/preferred-replies.test.ts", "waits for a distant member"),
  },
];
