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
    clock: { now: () => 0, after: () => () => undefined, defer: () => undefined },
  } as unknown as SnapshotReadsOptions;
  return { snapshots: new SnapshotReads(options), queries, between, times, locks };
}

const row = (revision: number): Row[] => [{ key: "m", revision }];
const tombstone = (revision?: number): Row[] => [{ key: "m", isDeleted: true, ...(revision && { revision }) }];
const formatEntries = (entries: Listing["entries"]) => entries.map(({ key, current }) => `${key} ${current.revision}`);

describe("atomic read of named keys (R21)", () => {
  it("retries until two consecutive scans agree", async () => {
    const { snapshots, queries } = createFixture([row(1), row(2)]);
    expect(formatEntries(await snapshots.readKeys(["m"], 1e6, 9))).toEqual(["m r2"]);
    expect(queries).toHaveLength(4);
  });

  it.each([5, undefined])("retries if a tombstone's revision changed or is unknown (%s)", async (revision) => {
    const { snapshots, queries } = createFixture([tombstone(revision && 3), tombstone(revision), tombstone(5)]);
    await snapshots.readKeys(["m"], 1e6, 9);
    expect(queries).toHaveLength(4);
  });

  it("retries if the local store accepted a tombstone meanwhile, since a key may have been created and collected", async () => {
    const { snapshots, queries, between, times } = createFixture([[]]);
    between.push(() => void (times.deletions = 1));
    await snapshots.readKeys(["m"], 1e6, 9);
    expect(queries).toHaveLength(4);
  });

  it("retries if the configuration epoch changed between two scans", async () => {
    const { snapshots, queries, between, times } = createFixture([row(1)]);
    between.push(() => void (times.epoch = 2));
    await snapshots.readKeys(["m"], 1e6, 9);
    expect(queries).toHaveLength(4);
  });

  it("trusts no scans on a node that was removed, because its store no longer sees deletions", async () => {
    const { snapshots, locks, between, times } = createFixture([row(1)]);
    between.push(() => void Object.assign(times, { epoch: 3, role: undefined }));
    await snapshots.readKeys(["m"], 1e6, 9);
    expect(locks).toEqual([["m"]]);
  });

  it("reads busy keys in a transaction, and returns them in the requested order", async () => {
    const states = Array.from({ length: 80 }, (_, scan) => [{ key: "a", revision: scan }]);
    const { snapshots, locks } = createFixture(states, [{ key: "a", revision: 100 }, ...row(7)]);
    expect(formatEntries(await snapshots.readKeys(["m", "x", "a"], 1e6, 9))).toEqual(["m r7", "a r100"]);
    expect(locks).toEqual([["a", "m", "x"]]);
    await expect(snapshots.readKeys(["m", "a"], 1, 9)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });

  it("reads the keys on which the stores disagree in one transaction", async () => {
    const { snapshots, locks } = createFixture([[{ key: "m", revision: 1, needsRead: true }]], row(100));
    expect(formatEntries(await snapshots.readKeys(["m"], 1e6, 9))).toEqual(["m r100"]);
    expect(locks).toEqual([["m"]]);
  });
});
