import { type Mutant, byTest, bySimulator } from "../mutant.ts";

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
        to: "    if (doubt !== undefined && !doubt.hasTravelled) {\n",
      },
    ],
    killer: bySimulator(100),
  },
  {
    name: "takeover-leaves-no-trace",
    rule: "R17, Forwarding",
    breaks: "a takeover that changes nothing does not record the batch number, so a late duplicate can still write",
    rewrites: [
      {
        file: "packages/replica/src/operations/operation.ts",
        from: "      if (doubt?.hasTravelled === true) envelope = recorded(envelope, { origin, number: doubt.number, ballot });\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding-takeover.test.ts",
      "records the number of what changes nothing now, so that a late copy finds itself covered",
    ),
  },
  {
    name: "batch-leaves-no-trace",
    rule: "R17, Forwarding",
    breaks: "a forwarded batch that changes nothing is not recorded, so a late duplicate can still write",
    rewrites: [
      {
        file: "packages/replica/src/operations/batch.ts",
        from: "  if (last === undefined) return",
        to: "  if (last === undefined || envelope === before) return",
      },
    ],
    killer: byTest("packages/replica/src/forward-receiver.test.ts", "are recorded though they change nothing"),
  },
  {
    name: "owner-ignores-birth",
    rule: "R17, Forwarding",
    breaks: "forwarded operations are proposed at a ballot that is not above their lower-bound ballot",
    rewrites: [
      {
        file: "packages/replica/src/operations/batch.ts",
        from: "    if (compareBallots(ballot, batch.birth) <= 0) continue;\n",
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/forward-receiver.test.ts", "are carried by no ballot at or below their birth"),
  },
  {
    name: "covered-batch-applied",
    rule: "R17, Forwarding",
    breaks: "a duplicate of a forwarded batch is applied although the register records it as applied",
    rewrites: [
      {
        file: "packages/replica/src/operations/batch.ts",
        from: '    if (presence.kind === "in") return { kind: "covered", batch, ballot: presence.ballot };\n    const applied = presence.kind === "not-in" ?',
        to: '    const applied = presence.kind !== "unknown" ?',
      },
      {
        file: "packages/replica/src/content/envelope.ts",
        from: "assert(each.number < entry.number,",
        to: "assert(each.number <= entry.number,",
      },
    ],
    killer: bySimulator(100),
  },
  {
    name: "batch-in-part",
    rule: "Forwarding",
    breaks: "a forwarded batch is split: a round applies its first half",
    rewrites: [
      {
        file: "packages/replica/src/forward-receiver.ts",
        from: "operations: made, configuration",
        to: "operations: made.slice(0, Math.ceil(made.length / 2)), configuration",
      },
    ],
    killer: byTest("packages/replica/src/forward-receiver.test.ts", "are applied in one round under their origin"),
  },
  {
    name: "batch-partly-covered",
    rule: "R17, Forwarding",
    breaks: "a partly applied batch is applied again in full",
    rewrites: [
      {
        file: "packages/replica/src/operations/batch.ts",
        from: '  return ofLast.kind === "in" ? ofLast : { kind: "unknown" };',
        to: "  return ofLast;",
      },
    ],
    killer: byTest("packages/replica/src/forward-receiver.test.ts", "are declined where some are in already"),
  },
  {
    name: "batch-recorded-under-the-owner",
    rule: "R17, Forwarding",
    breaks: "the owner records a forwarded batch under its own ID instead of the origin's",
    rewrites: [
      {
        file: "packages/replica/src/operations/batch.ts",
        from: "recorded(envelope, { origin: batch.origin, number: last.number, ballot })",
        to: "recorded(envelope, { origin: ballot.proposer, number: last.number, ballot })",
      },
    ],
    killer: bySimulator(100),
  },
  {
    name: "newer-before-forwarded",
    rule: "R17, Forwarding",
    breaks: "the origin runs newer operations on a key while a forwarded batch for it is pending",
    rewrites: [
      {
        file: "packages/replica/src/proposer/proposer.ts",
        from: "    if (queue !== undefined) {\n      queue.operations.push(operation);",
        to: "    if (queue !== undefined && !queue.isForwarding) {\n      queue.operations.push(operation);",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding.test.ts",
      "lets nothing newer run before it is answered",
    ),
  },
  {
    name: "settled-by-an-attempt",
    rule: "R16, Forwarding",
    breaks: "the origin responds to clients when an attempt is reported, although its ballot may never be chosen",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forwarder.ts",
        from: "        return this.#attempted(forwarded, reply);\n",
        to: '        this.#attempted(forwarded, reply);\n        return forwarded.end({ kind: "chosen", answers: answersAt(forwarded, reply.ballot) ?? [] });\n',
      },
    ],
    killer: bySimulator(100),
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
    killer: bySimulator(200),
  },
  {
    name: "answer-of-another-attempt-told",
    rule: "R17, Forwarding",
    breaks: "the origin returns the results of the last reported attempt instead of those of the chosen ballot",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/forwarder.ts",
        from: "  const told = attempts.find((attempt) => sameBallot(attempt.ballot, ballot))?.answers;\n",
        to: "  const told = attempts.at(-1)?.answers;\n",
      },
    ],
    killer: byTest(
      "packages/replica/src/forwarding/forwarding.test.ts",
      "is answered with the attempt of the ballot that is chosen",
    ),
  },
  {
    name: "forwarded-in-any-epoch",
    rule: "R2, Forwarding",
    breaks: "operations forwarded in another configuration are accepted",
    rewrites: [
      {
        file: "packages/replica/src/forward-receiver.ts",
        from: "if (!isOurs || epoch !== context.epoch || configuration !== context.configuration) return false;",
        to: "if (!isOurs) return false;",
      },
      {
        file: "packages/replica/src/proposer/key-rounds.ts",
        from: "    this.#options.settlement.decline(queue, ({ configuration }) => configuration !== electorate.context.configuration);\n",
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/forward-receiver.test.ts", "in a frame of another configuration"),
  },
];
