import { type Mutant, bySimulator, byTest } from "../mutant.ts";

/** Mutants of forwarding and takeovers. */
export const forwarding: readonly Mutant[] = [
  {
    name: "takeover-without-test",
    rule: "R17, Forwarding",
    breaks: "a takeover applies forwarded operations without checking whether the owner already applied them",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "    if (doubt !== undefined) {\n",
        to: "    if (doubt !== undefined && !doubt.wasForwarded) {\n",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "takeover-leaves-no-trace",
    rule: "R17, Forwarding",
    breaks: "a takeover that changes nothing does not record the batch number, so a late duplicate can still write",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "      if (doubt?.wasForwarded === true) envelope = recordApplied(envelope, { origin, number: doubt.number, ballot });\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding-takeover.test.ts",
      "records the number of an operation that changes nothing, so that a delayed duplicate is ignored",
    ),
  },
  {
    name: "batch-leaves-no-trace",
    rule: "R17, Forwarding",
    breaks: "a forwarded batch that changes nothing is not recorded, so a late duplicate can still write",
    rewrites: [
      {
        file: "packages/replica/src/operations/received-batch.ts",
        from: "  if (last === undefined) return",
        to: "  if (last === undefined || envelope === before) return",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forward-receiver.test.ts",
      "are recorded for deduplication even if they change nothing",
    ),
  },
  {
    name: "owner-ignores-birth",
    rule: "R17, Forwarding",
    breaks: "forwarded operations are proposed at a ballot that is not above their lower-bound ballot",
    rewrites: [
      {
        file: "packages/replica/src/operations/received-batch.ts",
        from: "    if (compareBallots(ballot, batch.lowerBound) <= 0) continue;\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forward-receiver.test.ts",
      "are proposed only at a ballot above the lower bound given in the request",
    ),
  },
  {
    name: "covered-batch-applied",
    rule: "R17, Forwarding",
    breaks: "a duplicate of a forwarded batch is applied although the register records it as applied",
    rewrites: [
      {
        file: "packages/replica/src/operations/received-batch.ts",
        from: "const presence = checkBatchApplied(envelope, batch);",
        to: 'const found = checkBatchApplied(envelope, batch);\n    const presence = found.kind === "in" ? { kind: "not-in" } : found;',
      },
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "assert(number < entry.number,",
        to: "assert(number <= entry.number,",
      },
    ],
    killer: byTest("packages/replica/src/operations/received-batch.test.ts", "a duplicate of a forwarded batch"),
  },
  {
    name: "batch-in-part",
    rule: "Forwarding",
    breaks: "a forwarded batch is split: a round applies its first half",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forward-receiver.ts",
        from: "operations: decoded, configuration",
        to: "operations: decoded.slice(0, Math.ceil(decoded.length / 2)), configuration",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forward-receiver.test.ts",
      "are applied in one round, and their sender is notified of the attempt and then of the result",
    ),
  },
  {
    name: "batch-partly-covered",
    rule: "R17, Forwarding",
    breaks: "a partly applied batch is applied again in full",
    rewrites: [
      {
        file: "packages/replica/src/operations/received-batch.ts",
        from: '  return ofLast.kind === "in" ? ofLast : { kind: "unknown" };',
        to: "  return ofLast;",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forward-receiver.test.ts",
      "are all declined if only some of them were already applied",
    ),
  },
  {
    name: "batch-recorded-under-the-owner",
    rule: "R17, Forwarding",
    breaks: "the owner records a forwarded batch under its own ID instead of the origin's",
    rewrites: [
      {
        file: "packages/replica/src/operations/received-batch.ts",
        from: "recordApplied(envelope, { origin: batch.origin, number: last.number, ballot })",
        to: "recordApplied(envelope, { origin: ballot.proposer, number: last.number, ballot })",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "newer-before-forwarded",
    rule: "R17, Forwarding",
    breaks: "the origin runs newer operations on a key while a forwarded batch for it is pending",
    rewrites: [
      {
        file: "packages/replica/src/proposer/proposer.ts",
        from: "    if (queue !== undefined) {\n      queue.operations.push(operation);",
        to: "    if (queue !== undefined && !queue.forwarding.isForwarding) {\n      queue.operations.push(operation);",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding.test.ts",
      "block later operations until they resolve, after which those are forwarded",
    ),
  },
  {
    name: "settled-by-an-attempt",
    rule: "R16, Forwarding",
    breaks: "the origin responds to clients when an attempt is reported, although its ballot may never be chosen",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forwarder.ts",
        from: "        return this.#recordAttempt(forwarded, reply);\n",
        to: '        this.#recordAttempt(forwarded, reply);\n        return this.#end(forwarded, { kind: "chosen", results: resultsAt(forwarded, reply.ballot) ?? [] });\n',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "forwarded-called-not-applied",
    rule: "R16, Forwarding",
    breaks: "a forwarded operation is reported as not applied when it times out",
    rewrites: [
      {
        file: "packages/replica/src/operations/key-queue.ts",
        from: 'export function outcomeOf({ doubt }: Operation): "not-applied" | "unknown" {\n  return doubt === undefined ?',
        to: 'export function outcomeOf({ doubt }: Operation): "not-applied" | "unknown" {\n  return doubt === undefined || doubt.attempts.length === 0 ?',
      },
    ],
    killer: byTest("packages/replica/src/forwarding/forwarding.test.ts", "their deadline passes after forwarding"),
  },
  {
    name: "wrong-attempt-result-returned",
    rule: "R17, Forwarding",
    breaks: "the origin returns the results of the last reported attempt instead of those of the chosen ballot",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forwarder.ts",
        from: "  const reported = attempts.find((attempt) => sameBallot(attempt.ballot, ballot))?.results;\n",
        to: "  const reported = attempts.at(-1)?.results;\n",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding.test.ts",
      "resolve with the result of the chosen attempt, not that of a duplicate",
    ),
  },
  {
    name: "forwarded-in-any-epoch",
    rule: "R2, Forwarding",
    breaks: "operations forwarded in another configuration are accepted",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forward-receiver.ts",
        from: "if (!isOurs || epoch !== context.epoch || configuration !== context.configuration) return false;",
        to: "if (!isOurs) return false;",
      },
      {
        file: "packages/replica/src/proposer/key-loop.ts",
        from: "    received.declineOutdated(queue, currentConfiguration.dataQuorumContext().context.configuration);\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forward-receiver.test.ts",
      "are declined if the frame is for another cluster, configuration or store",
    ),
  },
  {
    name: "forwarding-timeout-uncapped",
    rule: "Forwarding",
    breaks: "a latency sample that spans a process pause delays the takeover from a crashed node",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/timeouts.ts",
        from: "Math.min(typicalMs, roundMs), Math.min(leastMs, roundMs),",
        to: "typicalMs, leastMs,",
      },
    ],
    killer: byTest("packages/replica/src/forwarding/forwarding-takeover.test.ts", "starts within two round timeouts"),
  },
  {
    name: "coordinator-timeout-uncapped",
    rule: "Forwarding",
    breaks: "a round-trip sample that spans a process pause hides the failure of the transaction coordinator",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/peer-channel.ts",
        from: "Math.min(peers.roundTripMsOf(store) ?? 0, roundMs);",
        to: "peers.roundTripMsOf(store) ?? 0;",
      },
    ],
    killer: byTest("packages/replica/src/forwarding/peer-channel.test.ts", "is considered failed within a few rounds"),
  },
];
