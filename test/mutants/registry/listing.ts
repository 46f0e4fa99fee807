import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const file = "packages/replica/src/list/pass.ts";
const snapshots = "packages/replica/src/list/snapshot-reads.ts";

/** Mutants of key listings and atomic reads of named keys. */
export const listing: readonly Mutant[] = [
  {
    name: "range-cache-replays-old-write",
    rule: "R21",
    breaks: "a write that the range cache queued before it became empty replaces a later one",
    rewrites: [
      {
        file: "packages/replica/src/cache/ranges/range-cache.ts",
        from: " && this.#written.length === 0) return;",
        to: ") return;",
      },
    ],
    killer: byTest("packages/replica/src/cache/ranges/range-cache.test.ts", "does not apply an outdated write"),
  },
  {
    name: "atomic-read-waits-two-turns",
    rule: "R39",
    breaks: "an atomic read waits for one turn to read a busy key, and for another to run its transaction",
    rewrites: [
      {
        file: "packages/replica/src/transactions/lock-free-reader.ts",
        from: "isNeeded && keys.length > 1",
        to: "false",
      },
    ],
    killer: byTest("packages/replica/src/transactions/lock-free-reader.test.ts", "on which the stores differ"),
  },
  {
    name: "list-of-one-store",
    rule: "R21",
    breaks: "a listing trusts the local store regardless of the other stores",
    rewrites: [
      { file, from: "holders.includes(context.self) && ", to: "" },
      { file, from: " && isQuorum(context.quorum, holders)", to: "" },
    ],
    killer: bySimulator(),
  },
  {
    name: "list-past-a-page",
    rule: "R21",
    breaks: "a listing treats a key as missing from a store whose page ended before it",
    rewrites: [
      {
        file: "packages/membership/src/merge-pages.ts",
        from: " && isAtOrBelowBound(key, end)",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/list/pass.test.ts",
      "stops at the lowest page end, because that store may have more keys",
    ),
  },
  {
    name: "any-sum-will-do",
    rule: "R21",
    breaks: "a member with different data is treated as identical",
    rewrites: [
      {
        file: "packages/replica/src/ranges/fetch.ts",
        from: "sum !== undefined && page.sum === sum",
        to: "sum !== undefined && page.keys.length === 0",
      },
    ],
    killer: byTest(
      "packages/replica/src/list/page-requests.test.ts",
      "does not treat a peer's page as identical if its checksum differs or it ends early",
    ),
  },
  {
    name: "range-read-before-a-write",
    rule: "R21",
    breaks: "writes made while a range is read from disk are missing from the cached range",
    rewrites: [
      {
        file: "packages/replica/src/cache/ranges/range-cache.ts",
        from: "    for (const written of this.#pendingReads) written.set(key, register);\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/cache/ranges/range-cache.test.ts",
      "always matches the store under random writes and concurrent listings",
    ),
  },
  {
    name: "snapshot-of-one-pass",
    rule: "R21",
    breaks: "a snapshot uses a single pass, which does not read its keys atomically",
    rewrites: [{ file: snapshots, from: "first.sum === second?.sum && ", to: "" }],
    killer: byTest("packages/replica/src/list/snapshot-reads.test.ts", "until two consecutive scans agree"),
  },
  {
    name: "tombstones-not-compared",
    rule: "R21",
    breaks: "a key that was deleted, created and deleted again between two passes counts as unchanged",
    rewrites: [
      {
        file: snapshots,
        from: "current?.revision ?? (tombstone && revisionOf(tombstone))",
        to: 'current?.revision ?? ""',
      },
    ],
    killer: byTest(
      "packages/replica/src/list/snapshot-reads.test.ts",
      "retries if a tombstone's revision changed or is unknown",
    ),
  },
  {
    name: "collected-key-unseen",
    rule: "R21",
    breaks: "a key that was created, deleted and collected between two passes goes undetected",
    rewrites: [{ file: snapshots, from: "deletions.count === since || ", to: "true || " }],
    killer: byTest(
      "packages/replica/src/list/snapshot-reads.test.ts",
      "retries if the local store accepted a tombstone meanwhile, since a key may have been created and collected",
    ),
  },
  {
    name: "snapshot-across-epochs",
    rule: "R21",
    breaks: "the passes of a snapshot may span two epochs, in one of which other members collect keys",
    rewrites: [{ file: snapshots, from: "context.epoch !== epoch", to: "context.epoch < 0" }],
    killer: byTest(
      "packages/replica/src/list/snapshot-reads.test.ts",
      "retries if the configuration epoch changed between two scans",
    ),
  },
];
