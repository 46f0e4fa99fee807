import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const replica = "packages/replica/src";

/** Mutants of the index of pending work, and of lists that skip tombstones. */
export const localIndex: readonly Mutant[] = [
  {
    name: "index-trusted-after-older-release",
    rule: "R46",
    breaks: "the index is used although a release without it has written to the store",
    rewrites: [{ file: `${replica}/indexing/state.ts`, from: " && wasLastOpenedWithIndex(head)", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "is rebuilt after a process without an index"),
  },
  {
    name: "index-trusted-without-records",
    rule: "R46",
    breaks: "the index is used although its records were not copied",
    rewrites: [{ file: `${replica}/indexing/state.ts`, from: " && (await hasRecords(store, stored))", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "is rebuilt on a copy"),
  },
  {
    name: "index-build-misses-writes",
    rule: "R46",
    breaks: "a build indexes a register that was replaced while its page was read",
    rewrites: [{ file: `${replica}/indexing/build.ts`, from: "[...entries, ...newer]", to: "entries" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "includes the writes that a page"),
  },
  {
    name: "index-build-position-not-saved",
    rule: "R46",
    breaks: "entries are written without the position of the build",
    rewrites: [{ file: `${replica}/indexing/stored-index.ts`, from: "this.#savedBuild !== this.#build", to: "false" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "killed after any batch"),
  },
  {
    name: "index-built-on-full-disk",
    rule: "R46",
    breaks: "a build writes to a disk without space",
    rewrites: [{ file: `${replica}/indexing/build.ts`, from: 'store.room?.() === "none"', to: "false" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "while the disk has no space"),
  },
  {
    name: "index-keeps-old-entries",
    rule: "R46",
    breaks: "a write leaves the entries of the replaced register on disk",
    rewrites: [
      {
        file: `${replica}/indexing/stored-index.ts`,
        from: "index: [...draft.records]",
        to: "index: [...draft.records].filter(([, value]) => value !== undefined)",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "countdown-ignores-renewal",
    rule: "R46",
    breaks: "a renewal does not restart a countdown",
    rewrites: [{ file: `${replica}/indexing/countdown.ts`, from: "renewal === old?.renewal", to: "old !== undefined" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "restarts a countdown only"),
  },
  {
    name: "placeholder-after-due-time",
    rule: "R47",
    breaks: "a shorter TTL leaves the entry at its later time",
    rewrites: [{ file: `${replica}/indexing/countdown.ts`, from: "queued <= order && ", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "keeps a renewed entry"),
  },
  {
    name: "placeholder-stays-cached",
    rule: "R47",
    breaks: "a write is compared with a placeholder that has been moved",
    rewrites: [{ file: `${replica}/indexing/stored-index.ts`, from: "this.#recent.delete(entry.key);", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "keeps a renewed entry"),
  },
  {
    name: "removed-placeholder-requeued",
    rule: "R47",
    breaks: "a placeholder that a write has removed returns as an entry",
    rewrites: [{ file: `${replica}/indexing/stored-index.ts`, from: "data = read(entry.position);", to: 'data = "";' }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "requeues a placeholder twice"),
  },
  {
    name: "placeholder-moved-on-full-disk",
    rule: "R47",
    breaks: "a placeholder is moved on a disk without space",
    rewrites: [
      {
        file: `${replica}/indexing/replica-index.ts`,
        from: 'this.#options.store.room?.() !== "none") source.stored.requeue(pending, entry);',
        to: "true) source.stored.requeue(pending, entry);",
      },
    ],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "once the disk has space"),
  },
  {
    name: "placeholder-never-moved",
    rule: "R47",
    breaks: "a renewed key never expires",
    rewrites: [{ file: "packages/services/src/store/leases/ttl-expiry.ts", from: 'data === ""', to: "false" }],
    killer: byTest("packages/services/src/store/leases/key-ttl.test.ts", "frequent renewals"),
  },
  {
    name: "cached-entries-outlive-removal",
    rule: "R46",
    breaks: "a write is compared with cached entries that an earlier write has removed",
    rewrites: [{ file: `${replica}/indexing/stored-index.ts`, from: "this.#recent.delete(write.key);", to: "return;" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "reads a countdown from the store only"),
  },
  {
    name: "cached-countdown-ignored",
    rule: "R46",
    breaks: "the second write of a register with a TTL leaves its first entry in the index",
    rewrites: [
      {
        file: `${replica}/indexing/stored-index.ts`,
        from: "entriesOf(key, before, cached)",
        to: "entriesOf(key, before)",
      },
    ],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "reads a countdown from the store only"),
  },
  {
    name: "window-misses-changes",
    rule: "R46",
    breaks: "a window ignores the changes during a read",
    rewrites: [{ file: `${replica}/indexing/window.ts`, from: "this.#main.missed?.set(position, change);", to: "" }],
    killer: byTest(`${replica}/indexing/window.test.ts`, "holds the first entries"),
  },
  {
    name: "window-forgets-postponed",
    rule: "R46",
    breaks: "a postponed entry that leaves the window never returns",
    rewrites: [{ file: `${replica}/indexing/window.ts`, from: "lowerOf(known.from, from)", to: "from" }],
    killer: byTest(`${replica}/indexing/window.test.ts`, "loses no entry"),
  },
  {
    name: "locks-age-only-in-window",
    rule: "R23",
    breaks: "a backlog of abandoned locks waits again for each index window",
    rewrites: [
      { file: `${replica}/transactions/recovery.ts`, from: "isOwn === undefined ? lastWrittenAtMs : ", to: "" },
    ],
    killer: byTest(`${replica}/transactions/transactions.test.ts`, "after one wait"),
  },
  {
    name: "queue-head-passes-new-entry",
    rule: "R46",
    breaks: "reads skip an entry that was added during an earlier read",
    rewrites: [
      {
        file: `${replica}/indexing/replica-index.ts`,
        from: "head.lowestAdded &&= lowerOf(head.lowestAdded, position);",
        to: "",
      },
    ],
    killer: byTest(`${replica}/indexing/window.test.ts`, "a read starts behind"),
  },
  {
    name: "tombstones-skipped-without-quorum",
    rule: "R21",
    breaks: "a list skips tombstones that only one store confirmed",
    rewrites: [
      {
        file: `${replica}/list/deleted-runs.ts`,
        from: "if (isQuorum(quorum, matching) && matching.includes(self)) ",
        to: "",
      },
    ],
    killer: byTest(`${replica}/list/deleted-runs.test.ts`, "finds a key that was recreated"),
  },
  {
    name: "tombstone-checksum-outlives-write",
    rule: "R21",
    breaks: "a store confirms tombstones although one was overwritten",
    rewrites: [{ file: `${replica}/cache/ranges/range-cache.ts`, from: "this.deleted.written(key);", to: "" }],
    killer: byTest(`${replica}/list/deleted-runs.test.ts`, "finds a key that was recreated"),
  },
  {
    name: "tombstone-checksum-misses-write",
    rule: "R21",
    breaks: "a store caches the checksum of a page that changed while it was read",
    rewrites: [
      {
        file: `${replica}/cache/ranges/deleted-pages.ts`,
        from: "for (const key of written) this.#invalidate(key);",
        to: "",
      },
    ],
    killer: byTest(`${replica}/cache/ranges/deleted-pages.test.ts`, "a page of tombstones is cached"),
  },
  {
    name: "tombstones-always-scanned",
    rule: "R21",
    breaks: "every list reads all tombstones again",
    rewrites: [{ file: `${replica}/list/deleted-runs.ts`, from: "at - first >= keysMin", to: "false" }],
    killer: byTest(`${replica}/list/deleted-runs.test.ts`, "does not read them again"),
  },
  {
    name: "journal-not-replayed",
    rule: "R47",
    breaks: "a restart forgets the renewals in the journal",
    rewrites: [{ file: `${replica}/indexing/state.ts`, from: "new RenewalJournal(meta)", to: "new RenewalJournal()" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "survives a crash"),
  },
  {
    name: "journal-ignored-by-requeue",
    rule: "R47",
    breaks: "a placeholder is replaced with the entry of an earlier renewal",
    rewrites: [
      {
        file: `${replica}/indexing/stored-index.ts`,
        from: "(draft.renewals.has(key) ? draft.renewals : this.#options.state.journal)",
        to: "draft.renewals",
      },
    ],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "survives a crash"),
  },
  {
    name: "journal-outranks-later-record",
    rule: "R47",
    breaks: "a renewal in the journal hides a later countdown record",
    rewrites: [{ file: `${replica}/indexing/renewal-journal.ts`, from: " || this.#latest.has(key)", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "yields to a key"),
  },
  {
    name: "journal-emptied-without-records",
    rule: "R47",
    breaks: "emptying the journal loses the renewals of earlier batches",
    rewrites: [
      { file: `${replica}/indexing/renewal-journal.ts`, from: "[...this.#latest, ...renewals]", to: "renewals" },
    ],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "loses no renewal"),
  },
  {
    name: "journal-unbounded",
    rule: "R47",
    breaks: "the journal grows beyond its size",
    rewrites: [{ file: `${replica}/indexing/renewal-journal.ts`, from: "this.#bytes > bytesMax || ", to: "" }],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "stays within its size"),
  },
  {
    name: "journal-records-unbounded",
    rule: "R47",
    breaks: "the journal grows beyond its number of records",
    rewrites: [{ file: `${replica}/indexing/renewal-journal.ts`, from: "this.#records >= recordsMax", to: "false" }],
    killer: byTest(`${replica}/indexing/renewal-journal.test.ts`, "moves every last renewal"),
  },
  {
    name: "journal-registers-unbounded",
    rule: "R47",
    breaks: "the journal grows beyond its number of registers",
    rewrites: [
      { file: `${replica}/indexing/renewal-journal.ts`, from: "this.#latest.size > registersMax", to: "false" },
    ],
    killer: byTest(`${replica}/indexing/renewal-journal.test.ts`, "moves every last renewal"),
  },
  {
    name: "journal-outlives-index",
    rule: "R47",
    breaks: "a rebuilt index keeps the journal of its predecessor",
    rewrites: [
      {
        file: `${replica}/indexing/state.ts`,
        from: "(name) => name.startsWith(countPrefix));",
        to: "(name) => name.startsWith(countPrefix) && !name.startsWith(journalPrefix));",
      },
    ],
    killer: byTest(`${replica}/indexing/replica-index.test.ts`, "is discarded with an outdated index"),
  },
];
