import { type Mutant, byTest } from "../mutant.ts";

const replica = "packages/replica/src";
const windows = `${replica}/ranges/transfer-windows.ts`;
const windowTests = `${replica}/ranges/transfer-windows.test.ts`;
const fetch = `${replica}/ranges/fetch.ts`;
const fetchTests = `${replica}/ranges/fetch.test.ts`;
const linkTests = `${replica}/ranges/narrow-link.test.ts`;

/** Mutants of the fetching and pacing that all comparisons of ranges share. */
export const ranges: readonly Mutant[] = [
  {
    name: "queued-page-requested-again",
    rule: "R54",
    breaks: "a page that waits in a link's queue is sent a second time",
    rewrites: [{ file: fetch, from: "if (queueMovedAtMs === Number.NEGATIVE_INFINITY)", to: "if (true)" }],
    killer: byTest(fetchTests, "only after its store has answered a later request"),
  },
  {
    name: "lost-page-goes-unnoticed",
    rule: "R54",
    breaks: "on an idle link, nothing shows that a request was lost",
    rewrites: [{ file: fetch, from: 'else exchange.notify(member, context, { kind: "probe" });', to: "" }],
    killer: byTest(fetchTests, "only after its store has answered a later request"),
  },
  {
    name: "client-waits-for-background",
    rule: "R54",
    breaks: "a list waits for a background transfer, even one from a dead store",
    rewrites: [{ file: windows, from: " || window.inFlight[priority] === 0", to: "" }],
    killer: byTest(windowTests, "let a client pass"),
  },
  {
    name: "round-overtaken-in-window",
    rule: "R54",
    breaks: "transfers with single stores starve a round, which needs the windows of all",
    rewrites: [{ file: windows, from: "!awaited.has(store) && ", to: "" }],
    killer: byTest(windowTests, "do not overtake each other"),
  },
  {
    name: "smallest-window-fills-link",
    rule: "R54",
    breaks: "the smallest window delays votes by a round timeout for as long as the transfer lasts",
    rewrites: [{ file: windows, from: "window.isNarrow || isQueued", to: "window.isNarrow" }],
    killer: byTest(windowTests, "falls to its first size"),
  },
  {
    name: "first-window-fills-link",
    rule: "R54",
    breaks: "a transfer begins with a burst that takes a round timeout",
    rewrites: [
      {
        file: `${replica}/ranges/transfer-windows.ts`,
        from: "this.#createCongestion(narrowBytesMin),\n      isNarrow: true",
        to: "this.#createCongestion(bytesMin), isNarrow: false",
      },
    ],
    killer: byTest(linkTests, "R54: list at a, .* new large"),
  },
  {
    name: "jobs-move-same-key",
    rule: "R54",
    breaks: "two jobs of one node move the same value at once",
    rewrites: [{ file: `${replica}/ranges/moving-keys.ts`, from: "this.#released.set(key, promise)", to: "void key" }],
    killer: byTest(linkTests, "replacement at c, .* new large"),
  },
  {
    name: "value-sent-under-lost-promise",
    rule: "R54",
    breaks: "a value crosses the link under a promise that its recipient has lost",
    rewrites: [{ file: `${replica}/ranges/settler.ts`, from: "round.isAbsentSomewhere === true", to: "false" }],
    killer: byTest(linkTests, "R54: list at a, .* few new"),
  },
  {
    name: "change-repeats-round",
    rule: "R54",
    breaks: "a membership change rewrites a key that a list has just rewritten",
    rewrites: [
      {
        file: `${replica}/membership/copy-rounds.ts`,
        from: "windows.keys.rewrittenIn.get(key) === epoch",
        to: "false",
      },
    ],
    killer: byTest(linkTests, "replacement at c, .* new large"),
  },
  {
    name: "repair-follows-list",
    rule: "R54",
    breaks: "repair fetches the values that a list on another node is sending",
    rewrites: [{ file: `${replica}/repair/jobs.ts`, from: "missing.toReversed()", to: "missing" }],
    killer: byTest(`${replica}/ranges/copier.test.ts`, "begins with the last key"),
  },
  {
    name: "dead-store-holds-window",
    rule: "R54",
    breaks: "a fetch from a dead store holds up a watch until it is given up",
    rewrites: [{ file: `${replica}/ranges/copier.ts`, from: "if (!isPunctual(silence)) onOverdue();", to: "" }],
    killer: byTest(`${replica}/ranges/copier.test.ts`, "a store that dies"),
  },
  {
    name: "backup-compares-whole-pages",
    rule: "R54",
    breaks: "a backup fetches many values for each key that differs",
    rewrites: [{ file: `${replica}/backup/snapshot-reader.ts`, from: "bytesMin: 4 * 1024", to: "bytesMin: Infinity" }],
    killer: byTest(linkTests, "backup at a, .* few new"),
  },
  {
    name: "mismatch-sends-whole-page",
    rule: "R54",
    breaks: "a member sends a whole page to a backup that expects a checksum",
    rewrites: [
      { file: `${replica}/cache/ranges/range-scan.ts`, from: "mismatchShare = 1 / 16", to: "mismatchShare = 2" },
    ],
    killer: byTest(linkTests, "backup at c, .* new large"),
  },
];
