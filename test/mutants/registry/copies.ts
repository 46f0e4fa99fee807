import { type Mutant, bySimulator, byTest } from "../mutant.ts";

/** Mutants of the catch-up that copies pages of keys to new members. */
export const copies: readonly Mutant[] = [
  {
    name: "copy-past-a-promise",
    rule: "R7",
    breaks: "a copy from the joint epoch bypasses a promise made to a round that never saw it",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "  if (ballot.epoch < epoch) return { ...installChosen(",
        to: "  if (ballot.epoch <= epoch) return { ...installChosen(",
      },
    ],
    killer: byTest("packages/synod/src/acceptor-rules.test.ts", "R7: storing a copy"),
  },
  {
    name: "copy-lowers-the-promise",
    rule: "R7",
    breaks: "a copy sets the promise of its register to its own ballot",
    rewrites: [
      {
        file: "packages/synod/src/acceptor.ts",
        from: "  if (ballot.epoch < epoch) return { ...installChosen(slot, { ballot, value }), filled: true };",
        to: "  if (ballot.epoch < epoch) return { register: { promised: ballot, accepted: ballot, value }, changed: true, filled: true };",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "refused-copy-counted",
    rule: "R7",
    breaks: "a key whose copy was rejected counts as caught up",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "sizes.has(key) && !task.rounds.has(key)",
        to: "false",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "rewrites a key with a Paxos round if a store rejected its copy",
    ),
  },
  {
    name: "kept-members-skipped",
    rule: "R6",
    breaks: "a member of both sets counts as caught up regardless of its page",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "    else if (lacks.keys.length === 0) holders.add(store);",
        to: "    else if (lacks.keys.length >= 0) holders.add(store);",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "does not count an existing member that lacks keys",
    ),
  },
  {
    name: "digests-ignored",
    rule: "R6",
    breaks: "the value from the store that sent values is copied although another store reported a higher ballot",
    rewrites: [
      {
        file: "packages/membership/src/merge-pages.ts",
        from: "as Ballot, [], undefined]",
        to: "as Ballot, [], value]",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/merge.test.ts", "appears only in a page without values"),
  },
  {
    name: "tombstone-not-shown",
    rule: "R6",
    breaks: "the pages of a scan omit deleted keys",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/store-requests.ts",
        from: "    if (value === undefined) continue;\n    keys.push(key);",
        to: "    if (value === undefined || isTombstone(value)) continue;\n    keys.push(key);",
      },
      {
        file: "packages/replica/src/acceptor/store-requests.ts",
        from: "import type { AcceptorStore,",
        to: 'import { isTombstone } from "../encoding/envelope.ts";\nimport type { AcceptorStore,',
      },
    ],
    killer: byTest("packages/replica/src/acceptor/acceptor-catch-up.test.ts", "returns accepted values and tombstones"),
  },
  {
    name: "scan-not-fenced",
    rule: "R5",
    breaks: "a store that has not adopted the joint configuration serves a page of a scan",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/fence.ts",
        from: "    return this.#checkEpoch(state, header) ??",
        to: '    if (body.kind === "scan" && header.epoch > (adoptedConfiguration(state)?.epoch ?? 0)) return undefined;\n    return this.#checkEpoch(state, header) ??',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "scan-of-one-store",
    rule: "R5",
    breaks: "the page of a single store of the old set counts as the scan",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "  return hasValues && isScanComplete(link.configuration, [...pages.keys()]);",
        to: "  return hasValues;",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "only to the joining member|no scanned page has its value",
    ),
  },
  {
    name: "scan-bound-ignored",
    rule: "R5",
    breaks: "keys beyond the end of the shortest page count as scanned by a majority",
    rewrites: [
      {
        file: "packages/membership/src/merge-pages.ts",
        from: ".toSorted(compareByCodePoint)[0]",
        to: ".toSorted(compareByCodePoint).at(-1)",
      },
    ],
    killer: byTest("packages/membership/src/coordinator/merge.test.ts", "is the lowest end key of the scan pages"),
  },
  {
    name: "batch-not-awaited",
    rule: "R6, R9",
    breaks: "a change is committed while its last copies are in flight",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "    return task.batches.length === 0 && task.rounds.size === 0 ?",
        to: "    return task.rounds.size === 0 ?",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "batch-numbers-restart",
    rule: "R6, R9",
    breaks: "a restarted catch-up counts late acknowledgements from the previous one",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "  return { ...stage, keysDone: 0, bytesDone: 0, task };",
        to: "  return { ...stage, keysDone: 0, bytesDone: 0, batchesTotal: 0, task };",
      },
    ],
    killer: byTest(
      "packages/membership/src/coordinator/bulk-copy.test.ts",
      "ignores late acknowledgements of batches sent before the restart",
    ),
  },
  {
    name: "copy-acknowledged-by-nobody",
    rule: "R6",
    breaks: "copies count as stored although no majority of the new set acknowledged them",
    rewrites: [
      {
        file: "packages/membership/src/coordinator/bulk-copy.ts",
        from: "  if (!isQuorum(majorityOfVoters(votersIn(configuration.new)), [...batch.holders])) return false;\n  return batchRecipients(state, stage, batch).every(({ store }) => batch.holders.has(store));",
        to: "  return configuration.new.length > 0;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "rounds-in-any-epoch",
    rule: "R2, R9",
    breaks: "the identity rounds of a catch-up run in the current epoch instead of the catch-up's epoch",
    rewrites: [
      {
        file: "packages/replica/src/membership/running-reconfiguration.ts",
        from: 'effect.kind !== "consult" && currentConfiguration',
        to: 'effect.kind !== "consult" && effect.kind !== "copy" && currentConfiguration',
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/running-reconfiguration.test.ts",
      "start only while this node is in the joint epoch, because they need the joint quorum",
    ),
  },
  {
    name: "copy-acknowledged-before-sync",
    rule: "R18",
    breaks: "copies are acknowledged before the batch that holds them is durable",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: 'entry.kind === "asked" ? this.#step(pending, entry) : entry.step(pending)',
        to: '        entry.kind !== "asked" ? entry.step(pending) : ((vote) => entry.body.kind === "fill" && typeof vote === "object" ? entry.respond(vote) : vote)(this.#step(pending, entry))',
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "copy-outside-of-a-change",
    rule: "R14",
    breaks: "a store accepts catch-up copies in a stable configuration",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/copies.ts",
        from: '  if (adopted.kind !== "joint") {',
        to: "  if (epoch < 1) {",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/acceptor-catch-up.test.ts",
      "is rejected unless it is sent in the joint configuration that the store has adopted",
    ),
  },
];
