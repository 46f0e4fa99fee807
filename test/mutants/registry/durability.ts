import { type Mutant, scripted, simulated } from "../mutant.ts";

/** Mutants of durability and identity. */
export const durability: readonly Mutant[] = [
  {
    name: "answer-before-sync",
    rule: "R18",
    breaks: "answers leave before the batch that they stand on is durable",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "      await this.#commit(transaction, batch.length);\n      if (this.#stopped) return;\n      this.#batch = [];\n      answerAll(batch, votes);",
        to: "      const committed = this.#commit(transaction, batch.length);\n      answerAll(batch, votes);\n      await committed;\n      if (this.#stopped) return;\n      this.#batch = [];",
      },
    ],
    killer: simulated(100),
  },
  {
    name: "promise-not-written",
    rule: "R18",
    breaks: "a promise is kept in memory only",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/transaction.ts",
        from: "    return { registers: [...this.#written], meta: [...this.#meta, ...floor], ...level };",
        to: "    const registers = [...this.#written].filter(([, register]) => register === undefined || register.value !== undefined);\n    return { registers, meta: [...this.#meta, ...floor], ...level };",
      },
    ],
    killer: simulated(100),
  },
  {
    name: "packed-register-comes-back",
    rule: "R18",
    breaks: "a register that was removed is there again, with the promises of before",
    rewrites: [
      {
        file: "packages/replica/src/cache/register-cache.ts",
        from: "    if (!this.#registers.has(key)) this.#packed?.delete(key);\n",
        to: "",
      },
    ],
    killer: simulated(1000),
  },
  {
    name: "storage-error-survived",
    rule: "R18",
    breaks: "a batch that could not be written is answered all the same",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "    this.#durable = await store.write(batch);",
        to: "    this.#durable = await store.write(batch).catch(() => this.#durable);",
      },
    ],
    killer: simulated(100),
  },
  {
    name: "older-disk-votes",
    rule: "R19",
    breaks: "a store that lost batches which a peer saw goes on voting",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "durable > startHistory.limitOf(process)",
        to: "durable > startHistory.limitOf(process) + 1e9",
      },
    ],
    killer: simulated(1000),
  },
  {
    name: "lost-tail-written-over",
    rule: "R19",
    breaks:
      "what a peer saw is compared with what the store holds by now, so that new batches hide the loss of old ones",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "durable > startHistory.limitOf(process)",
        to: "process !== ballots.proposer && durable > host.durable",
      },
    ],
    killer: scripted("packages/replica/src/lifecycle.test.ts", "however much was written since"),
  },
  {
    name: "vote-before-witnesses",
    rule: "R19",
    breaks: "a member that was just opened votes before those who may have seen more of it are heard",
    rewrites: [
      {
        file: "packages/replica/src/membership/restart-check.ts",
        from: "every(({ store }) => this.#isWaitedOut(store, now))) return false;",
        to: "every(({ store }) => this.#isWaitedOut(store, now))) return true;",
      },
    ],
    killer: scripted(
      "packages/replica/src/membership/restart-check.test.ts",
      "hears every other member before it votes",
    ),
  },
  {
    name: "seen-not-remembered",
    rule: "R19",
    breaks: "nobody remembers how far the stores of others were",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "  host.sees(frame.from.store, { process: frame.from.process, durable: frame.durable });\n",
        to: "",
      },
    ],
    killer: scripted("packages/replica/src/lifecycle.test.ts", "tells every peer how far its present process was seen"),
  },
  {
    name: "poisoned-counter",
    rule: "R20",
    breaks: "an absurdly high counter is followed",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/ballots.ts",
        from: "    if (isAbsurdCounter(highest, ballot.counter)) {",
        to: "    if (isAbsurdCounter(highest, -ballot.counter)) {",
      },
    ],
    killer: scripted("packages/replica/src/rounds/rounds.test.ts", "in a question is refused and not followed"),
  },
  {
    name: "opening-forgotten",
    rule: "R19",
    breaks: "a process that finds more on the disk than a peer saw is believed, though its predecessor had found less",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/start-history.ts",
        from: "    const before = bytes === undefined ? [] : (JSON.parse(decodeText(bytes)) as readonly Start[]);",
        to: "    const before: readonly Start[] = [];",
      },
    ],
    killer: scripted("packages/replica/src/lost-tail.test.ts", "is found out after it was started again"),
  },
  {
    name: "shown-bytes-shared",
    rule: "R15",
    breaks: "a change is shown the very bytes that the next round goes on from",
    rewrites: [
      {
        file: "packages/replica/src/operations/bounded-change.ts",
        from: "current && new Shown(current)",
        to: "current",
      },
    ],
    killer: scripted("packages/replica/src/operations/bounded-change.test.ts", "copies what it is shown"),
  },
  {
    name: "displaced-store-acknowledges",
    rule: "R18",
    breaks: "a batch is acknowledged that lies in files which nobody will find again",
    rewrites: [
      {
        file: "packages/store-level/src/engine.ts",
        from: "    this.monitor.checkLock();\n",
        to: "",
      },
    ],
    killer: scripted("packages/store-level/src/directory-monitor.long.test.ts", "was renamed acknowledges no more"),
  },
  {
    name: "page-with-gaps",
    rule: "R5",
    breaks: "a page of a listing is believed though a table could not be opened",
    rewrites: [
      {
        file: "packages/store-level/src/records/page.ts",
        from: "          await proveWhole(iterator, range);\n",
        to: "",
      },
    ],
    killer: scripted("packages/store-level/src/records/page.long.test.ts", "by their size"),
  },
  {
    name: "damage-unread",
    rule: "R19",
    breaks: "a table that is damaged while the store is open is noticed only when somebody needs it",
    rewrites: [
      {
        file: "packages/store-level/src/files/scrubber.ts",
        from: "if (this.#whole.has(file)) throw error;",
        to: "",
      },
    ],
    killer: scripted("packages/store-level/src/files/scrubber.test.ts", "is found damaged"),
  },
  {
    name: "full-disk-copies",
    rule: "R29",
    breaks: "a store without room copies what it missed all the same",
    rewrites: [
      {
        file: "packages/replica/src/repair/jobs.ts",
        from: "rest.length > 0 && !host.isFull;",
        to: "rest.length > 0;",
      },
    ],
    killer: scripted("packages/replica/src/acceptor/disk-space.test.ts", "copy what they missed"),
  },
  {
    name: "full-disk-grows",
    rule: "R18",
    breaks: "a store without room takes what grows it, until LevelDB fails",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/disk-space.ts",
        from: "return content.payload !== undefined && sameBallot(content.ballot, ballot);",
        to: "return false;",
      },
    ],
    killer: scripted("packages/replica/src/acceptor/disk-space.test.ts", "are no burden"),
  },
  {
    name: "no-space-unsettled",
    rule: "R16",
    breaks: "a write that stores without room refused is tried until its outcome is unknown",
    rewrites: [
      {
        file: "packages/replica/src/operations/bounded-change.ts",
        from: "if (!hasRoom()) return",
        to: "if (false as boolean) return",
      },
    ],
    killer: scripted("packages/replica/src/acceptor/disk-space.test.ts", "end a change that was under way"),
  },
  {
    name: "uncounted-failure",
    rule: "R19",
    breaks: "a store is taken for damaged because LevelDB counted a batch that failed",
    rewrites: [
      {
        file: "packages/store-level/src/files/check.ts",
        from: "expected + unwrittenIn(names) <= manifest.lastSequence",
        to: "expected <= manifest.lastSequence",
      },
    ],
    killer: scripted("packages/store-level/src/files/check.test.ts", "before what the manifest knows"),
  },
  {
    name: "damage-survived",
    rule: "R29",
    breaks: "a damaged store is started again as it is",
    rewrites: [
      {
        file: "apps/node/src/start/recovery/recovery.ts",
        from: "  if (damage === undefined || damage.isAside) return damage;",
        to: "  if (damage !== undefined) return damage;",
      },
    ],
    killer: scripted("apps/node/src/start/recovery/recovery.test.ts", "is put aside whole"),
  },
  {
    name: "endless-replacements",
    rule: "R29",
    breaks: "a disk that damages every store gets one after the other",
    rewrites: [
      {
        file: "apps/node/src/start/recovery/recovery.ts",
        from: "if (kept.length >= keptMax)",
        to: "if (kept.length >= Number.POSITIVE_INFINITY)",
      },
    ],
    killer: scripted("apps/node/src/start/recovery/recovery.test.ts", "it is the fourth"),
  },
];
