import { type Mutant, bySimulator, byTest } from "../mutant.ts";

/** Mutants of durability and identity. */
export const durability: readonly Mutant[] = [
  {
    name: "response-before-sync",
    rule: "R18",
    breaks: "responses are sent before the batch they depend on is durable",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "      await this.#commit(pending, batch.length);",
        to: "      const committed = this.#commit(pending, batch.length);\n      respondToBatch(batch, votes.splice(0));\n      await committed;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "promise-not-written",
    rule: "R18",
    breaks: "a promise is kept in memory only",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/pending-batch.ts",
        from: "    return { registers: [...this.#written], meta, ...level };",
        to: "    const registers = [...this.#written].filter(([, register]) => register === undefined || register.value !== undefined);\n    return { registers, meta, ...level };",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "packed-register-comes-back",
    rule: "R18",
    breaks: "a removed register reappears with its old promises",
    rewrites: [
      {
        file: "packages/replica/src/cache/register-cache.ts",
        from: "    if (!this.#registers.has(key)) this.#packed?.delete(key);\n",
        to: "",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "storage-error-survived",
    rule: "R18",
    breaks: "a batch is acknowledged although its write failed",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "meta: [...batch.meta, seen] });",
        to: "meta: [...batch.meta, seen] }).catch(() => this.#durable);",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/acceptor-host.test.ts", "responds to no request of the failed batch"),
  },
  {
    name: "older-disk-votes",
    rule: "R19",
    breaks: "a store continues to vote after losing batches that a peer has seen",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "durable > startHistory.batchLimitOf(process)",
        to: "durable > startHistory.batchLimitOf(process) + 1e9",
      },
    ],
    killer: byTest("packages/replica/src/lost-tail.test.ts", "stops its node when that member returns"),
  },
  {
    name: "lost-tail-written-over",
    rule: "R19",
    breaks:
      "a peer's last seen batch is compared with the store's current one, so new batches hide the loss of old ones",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "durable > startHistory.batchLimitOf(process)",
        to: "process !== ballots.proposer && durable > host.durable",
      },
    ],
    killer: byTest(
      "packages/replica/src/lifecycle.test.ts",
      "stops the node if a peer saw a durable write that was missing at startup, regardless of later writes",
    ),
  },
  {
    name: "restart-check-abandoned",
    rule: "R19",
    breaks: "a restarted member never asks a member that timed out again, and stops voting at each later addition",
    rewrites: [
      {
        file: "packages/replica/src/membership/restart-check.ts",
        from: "    this.#cancel = clock.after(delayMs,",
        to: "    if (!this.mayVoteIn(configuration)) this.#cancel = clock.after(delayMs,",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/restart-check.test.ts",
      "keeps voting when a member is added, once a member that timed out has returned",
    ),
  },
  {
    name: "vote-before-witnesses",
    rule: "R19",
    breaks: "a restarted member votes before hearing from peers that may have seen later batches from it",
    rewrites: [
      {
        file: "packages/replica/src/membership/restart-check.ts",
        from: "every(({ store }) => this.#hasTimedOut(store, now))) return false;",
        to: "every(({ store }) => this.#hasTimedOut(store, now))) return true;",
      },
    ],
    killer: byTest(
      "packages/replica/src/membership/restart-check.test.ts",
      "does not vote until every other member has responded",
    ),
  },
  {
    name: "idle-store-forgets-batches",
    rule: "R19",
    breaks: "an idle store keeps its peers' last batch numbers only in memory",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "if (this.#seen.isOverdue) await this.#writeSeenBatches();",
        to: "",
      },
    ],
    killer: byTest("packages/replica/src/reverted-disk.test.ts", "a power loss in an idle cluster"),
  },
  {
    name: "idle-store-never-persists",
    rule: "R19",
    breaks: "no timer makes an idle store persist its peers' batch numbers",
    rewrites: [
      { file: "packages/replica/src/acceptor/seen-batches.ts", from: "      this.#isOverdue = true;\n", to: "" },
    ],
    killer: bySimulator(),
  },
  {
    name: "stop-forgets-batches",
    rule: "R19",
    breaks: "a store that stops does not persist its peers' last batch numbers",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "!this.#stopped && this.#seen.isDirty",
        to: "false",
      },
    ],
    killer: byTest("packages/replica/src/reverted-disk.test.ts", "graceful stops"),
  },
  {
    name: "stop-hides-last-batch",
    rule: "R19",
    breaks: "a member stops without telling the others its last batch number",
    rewrites: [{ file: "packages/replica/src/membership/requests.ts", from: "others.length === 0 ||", to: "true ||" }],
    killer: byTest("packages/replica/src/reverted-disk.test.ts", "graceful stops"),
  },
  {
    name: "seen-batch-reported",
    rule: "R19",
    breaks: "a batch that only records the peers' numbers is reported, so an idle cluster keeps writing",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "    await this.#options.store.write({ registers: [],",
        to: "    this.#durable = await this.#options.store.write({ registers: [],",
      },
    ],
    killer: byTest("packages/replica/src/reverted-disk.test.ts", "snapshots of an idle cluster"),
  },
  {
    name: "seen-not-remembered",
    rule: "R19",
    breaks: "stores do not record the batch numbers of their peers",
    rewrites: [
      {
        file: "packages/replica/src/frame-dispatch.ts",
        from: "  host.recordSighting(frame.from.store, { process: frame.from.process, durable: frame.durable });\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/lifecycle.test.ts",
      "sends each peer the highest sequence numbers that its processes have reported",
    ),
  },
  {
    name: "poisoned-counter",
    rule: "R20",
    breaks: "an implausibly high ballot counter is adopted",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/ballots.ts",
        from: "    if (isAbsurdCounter(highest, ballot.counter)) {",
        to: "    if (isAbsurdCounter(highest, -ballot.counter)) {",
      },
    ],
    killer: byTest(
      "packages/replica/src/peers/rounds.test.ts",
      "is rejected and not adopted when it appears in a request",
    ),
  },
  {
    name: "opening-forgotten",
    rule: "R19",
    breaks:
      "a process is trusted because its disk has more batches than a peer saw, although its predecessor found fewer",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/start-history.ts",
        from: "    const before = bytes === undefined ? [] : (JSON.parse(decodeText(bytes)) as readonly Start[]);",
        to: "    const before: readonly Start[] = [];",
      },
    ],
    killer: byTest(
      "packages/replica/src/lost-tail.test.ts",
      "stops its node when that member returns, even after restarts and further writes",
    ),
  },
  {
    name: "shown-bytes-shared",
    rule: "R15",
    breaks: "a change function receives the same buffer that the next round reuses",
    rewrites: [
      {
        file: "packages/replica/src/operations/bounded-change.ts",
        from: "current && new CopyOnReadCurrent(current)",
        to: "current",
      },
    ],
    killer: byTest(
      "packages/replica/src/operations/bounded-change.test.ts",
      "passes a copy of the payload, so that the change cannot corrupt the cached value",
    ),
  },
  {
    name: "displaced-store-acknowledges",
    rule: "R18",
    breaks: "a batch is acknowledged although it was written to deleted or moved files",
    rewrites: [
      {
        file: "packages/store-level/src/engine.ts",
        from: "    this.monitor.checkLock();\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/store-level/src/directory-monitor.io.test.ts",
      "DISPLACED after the directory was renamed",
    ),
  },
  {
    name: "page-with-gaps",
    rule: "R5",
    breaks: "a listing page is trusted although a table could not be opened",
    rewrites: [
      {
        file: "packages/store-level/src/records/page.ts",
        from: "        await assertNothingSkipped(iterator, range);\n",
        to: "",
      },
    ],
    killer: byTest("packages/store-level/src/records/page.io.test.ts", "the page is full before the last key"),
  },
  {
    name: "damage-unread",
    rule: "R19",
    breaks: "a table corrupted while the store is open is detected only when it is read",
    rewrites: [
      {
        file: "packages/store-level/src/files/scrubber.ts",
        from: "if (!signal.aborted) throw error;",
        to: "",
      },
    ],
    killer: byTest(
      "packages/store-level/src/files/scrubber.io.test.ts",
      "detects corruption in a table that no client reads",
    ),
  },
  {
    name: "full-disk-copies",
    rule: "R29",
    breaks: "a store that is low on disk space still copies the values it missed",
    rewrites: [
      {
        file: "packages/replica/src/ranges/copier.ts",
        from: " && !host.isFull",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/disk-space.test.ts",
      "repair the keys they missed only after space is freed",
    ),
  },
  {
    name: "full-disk-grows",
    rule: "R18",
    breaks: "a store that is low on disk space accepts new data until LevelDB fails",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/disk-space.ts",
        from: "return content.payload !== undefined && sameBallot(content.ballot, ballot);",
        to: "return false;",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/disk-space.test.ts",
      "do not block writes while the other members form a majority",
    ),
  },
  {
    name: "no-space-unsettled",
    rule: "R16",
    breaks: "a write rejected for lack of disk space is retried until its outcome is unknown",
    rewrites: [
      {
        file: "packages/replica/src/operations/bounded-change.ts",
        from: "if (!hasSpace() && !renews(decision, current)) return",
        to: "if (false as boolean) return",
      },
    ],
    killer: byTest(
      "packages/replica/src/acceptor/disk-space.test.ts",
      "fail a write as not applied even if the proposer did not know that they were full",
    ),
  },
  {
    name: "uncounted-failure",
    rule: "R19",
    breaks: "a store is reported as corrupt because LevelDB counted a failed batch",
    rewrites: [
      {
        file: "packages/store-level/src/files/check.ts",
        from: "next + failedOperationsIn(names) > lastSequence",
        to: "next > lastSequence",
      },
    ],
    killer: byTest(
      "packages/store-level/src/files/check.io.test.ts",
      "rejects a log that ends before the manifest's last sequence number, unless a failed batch explains the gap",
    ),
  },
  {
    name: "damage-survived",
    rule: "R29",
    breaks: "a corrupt store is restarted unchanged",
    rewrites: [
      {
        file: "apps/node/src/start/recovery/recovery.ts",
        from: "  if (damage === undefined || damage.isAside) return damage;",
        to: "  if (damage !== undefined) return damage;",
      },
    ],
    killer: byTest(
      "apps/node/src/start/recovery/recovery.io.test.ts",
      "is moved to a subdirectory completely, and only once, when an interrupted recovery resumes",
    ),
  },
  {
    name: "endless-replacements",
    rule: "R29",
    breaks: "stores are recreated without limit on a disk that corrupts each of them",
    rewrites: [
      {
        file: "apps/node/src/start/recovery/recovery.ts",
        from: "if (kept.length >= keptMax)",
        to: "if (kept.length >= Number.POSITIVE_INFINITY)",
      },
    ],
    killer: byTest("apps/node/src/start/recovery/recovery.io.test.ts", "three stores were already replaced"),
  },
];
