import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const file = "packages/replica/src/list/pass.ts";
const together = "packages/replica/src/list-snapshots/read-together.ts";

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
    killer: byTest("packages/simulator/src/atomic-read.test.ts", "among five busy voters"),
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
        from: "    for (const { written } of this.#pendingReads) written.set(key, register);\n",
        to: "",
      },
    ],
    killer: byTest(
      "packages/replica/src/cache/ranges/range-cache.test.ts",
      "always matches the store under random writes and concurrent listings",
    ),
  },
  {
    name: "atomic-read-fills-disk",
    rule: "R21",
    breaks: "an atomic read of absent keys runs a transaction on full disks",
    rewrites: [{ file: together, from: "await (isSpaceLow()", to: "await (false" }],
    killer: byTest("packages/replica/src/acceptor/disk-space.test.ts", "read several absent keys atomically"),
  },
  {
    name: "atomic-read-loads-all-values",
    rule: "R21",
    breaks: "an atomic read has all values in memory before it finds them too large",
    rewrites: [{ file: together, from: "deadline, undefined, bytesMax)", to: "deadline)" }],
    killer: byTest("packages/replica/src/list-snapshots/read-together.test.ts", "before it has read them all"),
  },
];
