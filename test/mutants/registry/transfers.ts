import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const replica = "packages/replica/src";
const bulkCopy = "packages/membership/src/coordinator/bulk-copy.ts";

type Row = readonly [name: string, breaks: string, file: string, from: string, to: string, killer: Mutant["killer"]];

function mutantsOf(rule: string, rows: readonly Row[]): readonly Mutant[] {
  return rows.map(([name, breaks, file, from, to, killer]) => {
    return { name, rule, breaks, rewrites: [{ file, from, to }], killer };
  });
}

const inTransfers = (test: string) => byTest(`${replica}/transfers.test.ts`, test);

const windows = mutantsOf("R54", [
  [
    "copies-limited-by-count",
    "a catch-up sends whole pages, however narrow the link",
    bulkCopy,
    "limits.copyWindowBytes ?? defaultWindowBytes",
    "Number.POSITIVE_INFINITY",
    bySimulator("transfers"),
  ],
  [
    "repair-limited-by-count",
    "repair fetches whole pages, however narrow the link",
    `${replica}/repair/jobs.ts`,
    "Math.ceil(windows.bytesOf([member.store]) / Math.max(1, this.#running.size))",
    "2 ** 30",
    bySimulator("transfers"),
  ],
  [
    "finished-round-repeated",
    "a catch-up never learns that a round has rewritten its key",
    `${replica}/membership/copy-rounds.ts`,
    'if (body.kind === "confirmed") return ballot.epoch === epoch;',
    "",
    bySimulator("transfers"),
  ],
  [
    "refused-values-fetched",
    "repair fetches each value that it must then read again in a round",
    `${replica}/ranges/copier.ts`,
    "lacking.filter(isBelowFloor)",
    "[]",
    byTest(`${replica}/ranges/narrow-link.test.ts`, "repair at c, .* few new"),
  ],
  [
    "repair-guesses-sizes",
    "after small values, repair starts many rounds on large ones at once",
    `${replica}/repair/jobs.ts`,
    "each.key, each.valueBytes, plan",
    "each.key, 1, plan",
    inTransfers("for as small as the first"),
  ],
  [
    "queued-copy-resent",
    "a copy is sent again while it is still on its way",
    `${replica}/membership/pending-requests.ts`,
    "return request !== undefined &&",
    "return false &&",
    inTransfers("sends a value only once"),
  ],
  [
    "recipients-not-counted",
    "a batch is sent to all its recipients at once, although they share a link",
    `${replica}/membership/copy-traffic.ts`,
    "await windows.admit([...this.#recipients.add(store)], bytes)",
    "await windows.admit([store], bytes)",
    inTransfers("once to each"),
  ],
  [
    "lost-copy-fills-window",
    "a store that never acknowledges a copy keeps the others from getting theirs",
    `${replica}/membership/copy-traffic.ts`,
    "if (isOverdue || ",
    "if (",
    byTest(`${replica}/membership/copy-traffic.test.ts`, "overdue"),
  ],
  [
    "ceiling-limited-by-count",
    "after a restart, repair needs rounds for hundreds of values, however large",
    `${replica}/acceptor/acceptor-host.ts`,
    "this.#options.ballots.skip(countersUsedBy(pending, body));",
    "",
    byTest(`${replica}/repair/narrow-link.test.ts`, "only for the first large new values"),
  ],
  [
    "queued-phase-times-out",
    "a phase times out while its request is in a queue that moves",
    `${replica}/peers/peers.ts`,
    ": peer.answeredAtMs;",
    ": Number.NEGATIVE_INFINITY;",
    inTransfers("large puts that queue"),
  ],
  [
    "slow-sync-shrinks-window",
    "a slow disk is taken for a narrow link",
    `${replica}/membership/running-reconfiguration.ts`,
    "this.#traffic.recordSync(member.store, clock.now() - sentAtMs);",
    "",
    inTransfers("syncs take 200 ms"),
  ],
  [
    "dead-member-awaited",
    "a change waits for a removed member that has long been silent",
    "packages/membership/src/coordinator/leave-joint.ts",
    "stage.silent?.has(store) !== true",
    "store !== undefined",
    byTest("packages/membership/src/coordinator/leave-joint.test.ts", "does not wait for a removed member"),
  ],
  [
    "digest-spans-one-page",
    "a catch-up waits a round trip for each page of values",
    `${replica}/acceptor/store-requests.ts`,
    "const spannedPagesMax = 16;",
    "const spannedPagesMax = 1;",
    inTransfers("copies 200 MB"),
  ],
]);

const fullDisks = mutantsOf("R55", [
  [
    "round-fills-reserve",
    "a catch-up sends its accepts to a full disk",
    `${replica}/proposer/rewrite.ts`,
    "{ ...quorumContext, ...recipients }",
    "quorumContext",
    bySimulator("transfers"),
  ],
  [
    "reserve-unbounded",
    "a change that needs a full disk writes to it without a limit",
    `${replica}/membership/copy-rounds.ts`,
    "reserve.usedBytes += key.length + (current.payload?.length ?? 0);",
    "",
    inTransfers("needs the full one"),
  ],
  [
    "failed-round-uses-no-reserve",
    "rounds that time out write to a full disk without a limit",
    `${replica}/membership/copy-rounds.ts`,
    "this.#runOrdinaryRound(key, bytes, keepAndCount);",
    "this.#runOrdinaryRound(key, bytes).then((done) => ((reserve.usedBytes += done.bytes), done));",
    byTest(`${replica}/membership/copy-rounds.test.ts`, "even if it fails"),
  ],
  [
    "copies-wait-for-full-disk",
    "each batch of copies waits for a voter that cannot store it",
    bulkCopy,
    "stage.full?.has(store) !== true",
    "true",
    inTransfers("do not wait for a full voter"),
  ],
]);

/** Mutants of transfers over narrow links and beside full disks. */
export const transfers: readonly Mutant[] = [...windows, ...fullDisks];
