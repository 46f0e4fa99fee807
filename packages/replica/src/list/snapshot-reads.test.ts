import { describe, expect, it } from "vitest";
import type { KeyRange, ListQuery, Listing } from "../api/listing.ts";
import { type Content, emptyEnvelope } from "../encoding/envelope.ts";
import { isInRange } from "../encoding/keys.ts";
import type { ListedKey } from "./page.ts";
import { SnapshotReads, type SnapshotReadsOptions } from "./snapshot-reads.ts";

/**
 * A listed key. Live keys and tombstones have a revision; a row without one stands for a key that an individual read
 * found absent.
 */
interface Row {
  readonly key: string;
  readonly revision?: number;
  readonly isDeleted?: boolean;
  /** Whether the stores disagree, so that the key needs an individual read. */
  readonly needsRead?: boolean;
}

/**
 * Creates a fake replica in which each list returns the next state, repeating the last one. A transaction reads
 * `locked`.
 */
function createFixture(states: readonly (readonly Row[])[], locked: readonly Row[] = []) {
  const times = { deletions: 0, epoch: 1, role: "voter" as string | undefined };
  const between: (() => void)[] = [];
  const queries: ListQuery[] = [];
  const toListedKey = ({ key, revision, isDeleted = false }: Row): ListedKey => {
    const content: Content = { ...emptyEnvelope, index: revision ?? 0 };
    const current = { payload: new Uint8Array(1), revision: `r${revision}`, version: 1 };
    const isShown = revision !== undefined;
    return { key, current: isShown && !isDeleted ? current : undefined, tombstone: isShown ? content : undefined };
  };
  const list = async (
    query: ListQuery,
    _deadline: number,
    onKey?: (held: ListedKey) => void,
    shouldRead?: (key: string) => boolean,
  ): Promise<Listing> => {
    const state = states[Math.min(queries.length, states.length - 1)] ?? [];
    if (queries.length > 0) between.shift()?.();
    queries.push(query);
    const rows = state.filter(({ key }) => key >= query.from && (query.end === undefined || key < query.end));
    const some = rows
      .slice(0, query.entriesMax)
      .map((row) => toListedKey(row.needsRead && shouldRead?.(row.key) === false ? { key: row.key } : row));
    for (const held of some) onKey?.(held);
    const entries = some.flatMap(({ key, current }) => (current === undefined ? [] : [{ key, current }]));
    return { entries, next: rows.length > some.length ? some.at(-1)?.key : undefined };
  };
  const locks: (readonly string[])[] = [];
  const readLocked = async (keys: readonly string[]) => {
    locks.push(keys);
    return new Map(locked.filter(({ key }) => keys.includes(key)).map((row) => [row.key, toListedKey(row).current]));
  };
  const options = {
    lister: { list },
    deletions: {
      get count() {
        return times.deletions;
      },
      mayHaveDeletedIn: (range: KeyRange, since: number) => times.deletions > since && isInRange("m", range),
    },
    currentConfiguration: {
      dataQuorumContext: () => ({ context: { epoch: times.epoch } }),
      get role() {
        return times.role;
      },
    },
    readLocked,
    process: "p1",
    clock: { now: () => 0, after: () => () => undefined, defer: () => undefined },
  } as unknown as SnapshotReadsOptions;
  return { snapshots: new SnapshotReads(options), queries, between, times, locks };
}

const query = { from: "a", end: "z", entriesMax: 10, bytesMax: 1e6, before: undefined };
const ab = [
  { key: "a", revision: 1 },
  { key: "b", revision: 1 },
];

/** More keys than a transaction locks, so that a range in which they change is read in two passes. */
const manyKeys = (row: Omit<Row, "key">): Row[] =>
  Array.from({ length: 129 }, (_, n) => ({ ...row, key: `c${100 + n}` }));
const wideQuery = { ...query, entriesMax: 1_000 };

describe("snapshot read of a range (R21)", () => {
  it("retries until two consecutive scans agree", async () => {
    const moved = manyKeys({ revision: 2 });
    const { snapshots, queries } = createFixture([manyKeys({ revision: 1 }), moved, moved, moved]);
    const { entries, next } = await snapshots.list(wideQuery, 9);
    expect([entries.map(({ current }) => current.revision), next]).toEqual([moved.map(() => "r2"), undefined]);
    expect(queries).toHaveLength(4);
  });

  it("retries if a tombstone's revision changed or is unknown", async () => {
    const withTombstone = (revision?: number) => [
      ...ab,
      ...manyKeys({ isDeleted: true, ...(revision && { revision }) }),
    ];
    const { snapshots, queries } = createFixture([
      withTombstone(3),
      withTombstone(5),
      withTombstone(),
      withTombstone(),
      withTombstone(5),
      withTombstone(5),
    ]);
    await snapshots.list(wideQuery, 9);
    expect(queries).toHaveLength(6);
  });

  it("retries if the local store accepted a tombstone meanwhile, since a key may have been created and collected", async () => {
    const { snapshots, queries, between, times } = createFixture([ab]);
    between.push(() => void (times.deletions = 1));
    await expect(snapshots.list(query, 9)).resolves.toMatchObject({ next: undefined });
    expect(queries).toHaveLength(4);
  });

  it("retries if the configuration epoch changed between two scans", async () => {
    const { snapshots, queries, between, times } = createFixture([ab]);
    between.push(() => void (times.epoch = 2));
    await snapshots.list(query, 9);
    expect(queries).toHaveLength(4);
  });

  it("fails on a node that was removed between two attempts, because its store no longer sees deletions", async () => {
    const { snapshots, between, times } = createFixture([ab]);
    between.push(() => void Object.assign(times, { epoch: 3, role: undefined }));
    await expect(snapshots.list(query, 9)).rejects.toMatchObject({ reason: "RANGE_CHANGED" });
  });

  it("fails with RANGE_CHANGED if the keys keep changing", async () => {
    const states = Array.from({ length: 50 }, (_, revision) => manyKeys({ revision }));
    await expect(createFixture(states).snapshots.list(wideQuery, 9)).rejects.toMatchObject({
      reason: "RANGE_CHANGED",
      outcome: "not-applied",
    });
  });

  it("validates a multi-page snapshot over the entire range at the last page", async () => {
    const rows = ["a", "b", "c", "d", "e"].map((key) => ({ key, revision: 1 }));
    const changed = rows.map((row) => (row.key === "a" ? { ...row, revision: 2 } : row));
    const listInPages = async (states: readonly (readonly Row[])[]) => {
      const { snapshots } = createFixture(states);
      const keys: string[] = [];
      for (let before: { next: string; mark: string } | undefined; ;) {
        const part = await snapshots.list({ ...query, entriesMax: 2, before }, 9);
        keys.push(...part.entries.map(({ key }) => key));
        if (part.next === undefined || part.mark === undefined) return keys.join("");
        before = { next: part.next, mark: part.mark };
      }
    };
    await expect(listInPages([rows])).resolves.toBe("abcde");
    // A key on the first page changes before the last page is read.
    await expect(listInPages([rows, changed])).rejects.toMatchObject({ reason: "RANGE_CHANGED" });
  });

  it("rejects a continuation token that is malformed or comes from another process", async () => {
    const { snapshots } = createFixture([ab]);
    const resumeWith = (mark: string) => snapshots.list({ ...query, before: { next: "a", mark } }, 9);
    await expect(resumeWith("p2 1 0 1 ")).rejects.toMatchObject({ reason: "RANGE_CHANGED" });
    for (const mark of ["", "p1", "p1 1 0 x ", "p1 1 0 9999999999999999 ", "p1 1 0 1 2 3"]) {
      await expect(resumeWith(mark)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    }
  });
});

describe("snapshot read of frequently written keys (R21)", () => {
  /** Key "a" changes between any two scans. `others` returns the other keys of a scan. */
  const statesWithBusyKey = (others: (scan: number) => readonly Row[]) =>
    Array.from({ length: 80 }, (_, scan) => [{ key: "a", revision: scan }, ...others(scan)]);
  const formatEntries = (entries: Listing["entries"]) =>
    entries.map(({ key, current }) => `${key} ${current.revision}`);
  const a = { key: "a", revision: 100 };
  const m = { key: "m", revision: 7 };

  it("reads an explicit list of keys in a transaction, and returns them in the requested order", async () => {
    const { snapshots, locks } = createFixture(
      statesWithBusyKey(() => []),
      [a, m],
    );
    expect(formatEntries(await snapshots.readKeys(["m", "x", "a"], 1e6, 9))).toEqual(["m r7", "a r100"]);
    expect(locks).toEqual([["a", "m", "x"]]);
    await expect(snapshots.readKeys(["m", "a"], 1, 9)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });

  it("also locks a key that was created during the transaction", async () => {
    const { snapshots, locks } = createFixture(
      statesWithBusyKey((scan) => (scan < 2 ? [] : [m])),
      [a, m],
    );
    expect(formatEntries((await snapshots.list({ ...query, reverse: true }, 9)).entries)).toEqual(["m r7", "a r100"]);
    expect(locks).toEqual([["a"], ["a", "m"]]);
  });

  it("repeats the transaction if an unlocked key may have been created and garbage-collected", async () => {
    const { snapshots, locks, between, times } = createFixture(
      statesWithBusyKey(() => []),
      [a],
    );
    between.push(
      () => {},
      () => void (times.deletions = 1),
    );
    await snapshots.list(query, 9);
    // The deletion happens during a scan, and so invalidates the transactions before and after that scan.
    expect(locks).toEqual([["a"], ["a"], ["a"]]);
  });

  it("reads the keys on which the stores disagree in one transaction", async () => {
    const { snapshots, locks } = createFixture([[{ key: "a", revision: 1, needsRead: true }, m]], [a]);
    expect(formatEntries((await snapshots.list(query, 9)).entries)).toEqual(["a r100", "m r7"]);
    expect(formatEntries(await snapshots.readKeys(["a"], 1e6, 9))).toEqual(["a r100"]);
    expect(locks).toEqual([["a"], ["a"]]);
  });

  it.each([2, 1_000])("omits no key that the local store lacks from a page of up to %i keys", async (entriesMax) => {
    const rows = Array.from({ length: 200 }, (_, index) => ({ key: `i${1000 + index}`, revision: 1, needsRead: true }));
    const { entries } = await createFixture([rows], []).snapshots.list({ ...query, entriesMax }, 9);
    expect(entries).toHaveLength(Math.min(entriesMax, rows.length));
  });

  it("locks only the keys that change in a large range", async () => {
    const idle = Array.from({ length: 200 }, (_, index) => ({ key: `i${1000 + index}`, revision: 1 }));
    const { snapshots, locks } = createFixture(
      statesWithBusyKey(() => idle),
      [a],
    );
    const { entries } = await snapshots.list({ ...query, entriesMax: 1_000 }, 9);
    expect([entries.length, formatEntries(entries)[0], locks.at(-1)]).toEqual([201, "a r100", ["a"]]);
  });

  it("fails with RANGE_CHANGED if keys keep being created", async () => {
    const { snapshots } = createFixture(
      statesWithBusyKey((scan) => [{ key: `n${scan}`, revision: 1 }]),
      [a],
    );
    await expect(snapshots.list(query, 9)).rejects.toMatchObject({ reason: "RANGE_CHANGED" });
  });
});
