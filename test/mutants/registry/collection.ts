import { type Mutant, byExplorer, bySimulator, byTest } from "../mutant.ts";

/** Mutants of the garbage collection of deleted keys. */
export const collection: readonly Mutant[] = [
  {
    name: "collection-of-a-majority",
    rule: "R14",
    breaks: "a tombstone is collected once a majority accepted it",
    rewrites: [
      {
        file: "packages/synod/src/quorum.ts",
        from: "  return quorumOf(...stores.map((store) => [store]));",
        to: "  return quorumOf(stores);",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "collection-past-a-promise",
    rule: "R14",
    breaks: "a register is removed although a higher ballot was promised",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "const settled = sameBallot(register.promised, ballot) && !isAbsent(register);",
        to: "const settled = sameBallot(register.accepted, ballot);",
      },
    ],
    killer: byTest("packages/synod/src/collection-rules.test.ts", "keeps the register if a later ballot is promised"),
  },
  {
    name: "collection-of-any-tombstone",
    rule: "R14",
    breaks: "a newer tombstone that some stores lack is removed instead of the one that all accepted",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "const settled = sameBallot(register.promised, ballot) && !isAbsent(register);",
        to: "const settled = compareBallots(register.promised, register.accepted) <= 0;",
      },
      {
        file: "packages/synod/src/acceptor.ts",
        from: "floor: maxBallot(floor, ballot), removed: true",
        to: "floor: maxBallot(floor, register.accepted), removed: true",
      },
    ],
    killer: byTest("packages/synod/src/collection-rules.test.ts", "keeps the register if"),
  },
  {
    name: "collection-without-agreement",
    rule: "R14",
    breaks: "a tombstone that some stores lack is removed without an accept",
    rewrites: [{ file: "packages/replica/src/proposer/rewrite.ts", from: "sameBallot(accepted, first) && ", to: "" }],
    killer: byTest("packages/replica/src/gc/collector.test.ts", "accept the highest tombstone first"),
  },
  {
    name: "collection-despite-a-record",
    rule: "R14, M9",
    breaks: "a tombstone is removed while a store has the record of its transaction",
    rewrites: [{ file: "packages/replica/src/proposer/rewrite.ts", from: " && !record", to: "" }],
    killer: byTest("packages/replica/src/gc/collector.test.ts", "still has a record of"),
  },
  {
    name: "collection-hidden-from-watches",
    rule: "R14, R32",
    breaks: "a tombstone that the store had before a watch began is removed without the watch's knowledge",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: 'if (reply.kind !== "promisedAll") return reply;',
        to: "return reply;",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/acceptor-collection.test.ts", "reports a stored tombstone"),
  },
  {
    name: "collected-deletion-not-learned",
    rule: "R14, R22",
    breaks: "a watch remembers a collected deletion forever",
    rewrites: [
      { file: "packages/replica/src/watch/learner.ts", from: "this.#commitDetector.read(key);", to: "return;" },
    ],
    killer: byTest("packages/replica/src/gc/without-accept.test.ts", "leaves a watch no memory"),
  },
  {
    name: "forwarded-to-the-collector",
    rule: "R14, R17",
    breaks: "a write is forwarded to the collector of its key's tombstone, and its outcome becomes unknown",
    rewrites: [
      { file: "packages/replica/src/forwarding/forwarder.ts", from: "&& this.#mayBeCollected(key)", to: "&& false" },
    ],
    killer: byTest("packages/replica/src/gc/without-accept.test.ts", "arrives together with the removal"),
  },
  {
    name: "large-page-never-split",
    rule: "R14",
    breaks: "a few large values keep a whole page of tombstones from being collected",
    rewrites: [{ file: "packages/replica/src/proposer/rewrite.ts", from: "keys.length > 1", to: "false" }],
    killer: byTest("packages/replica/src/gc/without-accept.test.ts", "has missed large values"),
  },
  {
    name: "collection-of-a-value",
    rule: "R14",
    breaks: "a re-created key is garbage collected as if it were deleted",
    rewrites: [
      {
        file: "packages/replica/src/gc/collector.ts",
        from: ", isWanted: isTombstone",
        to: "",
      },
      {
        file: "packages/replica/src/acceptor/vote.ts",
        from: "if (isReserved(key) || (value !== undefined && !isTombstone(value))) return",
        to: "if (isReserved(key)) return",
      },
    ],
    killer: byTest("packages/replica/src/gc/collector.test.ts", "skips a key that was recreated"),
  },
  {
    name: "floor-not-raised",
    rule: "R14",
    breaks: "a register is removed without recording its promise in the floor",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "return { register: undefined, floor: maxBallot(floor, ballot), removed: true",
        to: "return { register: undefined, floor, removed: true",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "floor-replaced",
    rule: "R14",
    breaks: "the floor is set to the ballot of the last collection, even if that lowers it",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "return { register: undefined, floor: maxBallot(floor, ballot), removed: true",
        to: "return { register: undefined, floor: ballot, removed: true",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "floor-in-memory",
    rule: "R14",
    breaks: "the floor is not written with the removal",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/pending-batch.ts",
        from: "[...this.#meta, ...floor, ",
        to: "[...this.#meta, ",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "promise-dropped-without-floor",
    rule: "R14",
    breaks: "a promise without a value is dropped without raising the floor",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "return { register: undefined, floor: maxBallot(floor, register.promised), removed: true };",
        to: "return { register: undefined, floor, removed: true };",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "collection-while-joint",
    rule: "R14",
    breaks: "keys are garbage collected in a joint configuration",
    rewrites: [
      {
        file: "packages/replica/src/configuration/current-configuration.ts",
        from: '    if (configuration?.kind !== "stable") return undefined;\n    if (suspendedIn(',
        to: "    if (configuration === undefined) return undefined;\n    if (suspendedIn(",
      },
      {
        file: "packages/replica/src/acceptor/vote.ts",
        from: '  if (adopted.kind === "joint") {',
        to: '  if (adopted.kind === "joint" && key === "") {',
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/acceptor-collection.test.ts",
      "rejects the request in a joint configuration",
    ),
  },
  {
    name: "collection-with-a-promise",
    rule: "R14",
    breaks: "the accept of a collection carries a promise for a next round",
    rewrites: [
      {
        file: "packages/replica/src/proposer/rewrite.ts",
        from: "{ ballot, value, next: undefined }, replies",
        to: "{ ballot, value, next: { ...ballot, counter: ballot.counter + 1 } }, replies",
      },
    ],
    killer: byTest("packages/replica/src/gc/collector.test.ts", "accept the highest tombstone first"),
  },
  {
    name: "created-without-memory",
    rule: "R17",
    breaks: "a re-created register has no record of earlier garbage collection",
    rewrites: [
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "  return { ...emptyEnvelope, forgotten: maxBallot(floor, epochBefore) };",
        to: "  return floor.epoch > epochBefore.epoch + 1 ? { ...emptyEnvelope, forgotten: floor } : emptyEnvelope;",
      },
    ],
    killer: byExplorer("S7 retried, after the append was deleted and is being collected", 30_000),
  },
  {
    name: "created-without-floor",
    rule: "R17",
    breaks: "a re-created register ignores the floor that its quorum reported",
    rewrites: [
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "  return { ...emptyEnvelope, forgotten: maxBallot(floor, epochBefore) };",
        to: "  return { ...emptyEnvelope, forgotten: floor.epoch < 0 ? floor : epochBefore };",
      },
    ],
    killer: byExplorer("S6 retried, after the append was deleted and is being collected", 2_000),
  },
  {
    name: "created-without-epoch",
    rule: "R17",
    breaks: "a re-created register treats operations from any older epoch as new",
    rewrites: [
      {
        file: "packages/replica/src/encoding/envelope.ts",
        from: "  return { ...emptyEnvelope, forgotten: maxBallot(floor, epochBefore) };",
        to: "  return { ...emptyEnvelope, forgotten: epochBefore.epoch < 0 ? epochBefore : floor };",
      },
    ],
    killer: byTest("packages/replica/src/encoding/envelope.test.ts", "is absent: a later epoch"),
  },
  {
    name: "tombstone-not-copied",
    rule: "R6",
    breaks: "the listing of a catch-up omits deleted keys",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/store-requests.ts",
        from: "keys: entries.map(([key]) => key),",
        to: "keys: entries.filter(([, { value }]) => value === undefined || !isTombstone(value)).map(([key]) => key),",
      },
      {
        file: "packages/replica/src/acceptor/store-requests.ts",
        from: 'import { digestOf } from "../encoding/digest.ts";',
        to: 'import { digestOf } from "../encoding/digest.ts";\nimport { isTombstone } from "../encoding/envelope.ts";',
      },
    ],
    killer: bySimulator("identity-catch-up"),
  },
  {
    name: "tombstone-not-written-again",
    rule: "R16",
    breaks: "an identity round that finds a tombstone writes nothing",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "    if (base.envelope === undefined && !batch.changed &&",
        to: "    if (base.envelope?.payload === undefined && !batch.changed &&",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "collection-keeps-the-key",
    rule: "R14",
    breaks: "operations that arrive during a collection attempt wait for its slowest member",
    rewrites: [
      {
        file: "packages/replica/src/proposer/claims.ts",
        from: "queue.onArrival = release;",
        to: "queue.onArrival = () => {};",
      },
      {
        file: "packages/replica/src/proposer/claims.ts",
        from: "queue.onArrival === release",
        to: "queue.onArrival !== undefined",
      },
    ],
    killer: byTest(
      "packages/replica/src/gc/collector-contention.test.ts",
      "yields to a local operation that arrives during its",
    ),
  },
  {
    name: "collectors-in-step",
    rule: "R14",
    breaks: "all members collect the same key concurrently and preempt each other",
    rewrites: [{ file: "packages/replica/src/gc/tombstones.ts", from: " + rank * this.#turnMs;", to: ";" }],
    killer: byTest("packages/replica/src/gc/tombstones.test.ts", "plus turnMs for each member"),
  },
];
