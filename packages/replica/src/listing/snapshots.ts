import { OperationError } from "../api/error.ts";
import type { KeyRange, ListQuery, ListedEntry, SnapshotPart, SnapshotQuery } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import type { Contents } from "../api/transaction.ts";
import { revisionOf } from "../content/envelope.ts";
import { compareKeys } from "../content/keys.ts";
import { keyAfter } from "../content/ranges.ts";
import { addToChecksum, emptySum, hashOfRevision } from "../content/sum.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Deletions } from "../ranges/deletions.ts";
import type { Lister } from "./lister.ts";
import { type Mark, markOf, textOfMark } from "./mark.ts";
import { FillingPage, type Held } from "./page.ts";

export interface SnapshotsOptions {
  readonly lister: Pick<Lister, "list">;
  readonly deletions: Pick<Deletions, "count" | "mayHaveDeletedIn">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate" | "role">;
  /** Reads sorted keys in a read-only transaction. Resolves with undefined if the format level has no transactions. */
  readonly readLocked: (keys: readonly string[], deadline: number) => Promise<Contents | undefined>;
  readonly process: string;
  readonly clock: Clock;
}

/** The maximum number of attempts at a snapshot whose keys keep changing. */
const triesMax = 10;

/** The number of attempts without locks, which delay no writer, before a read-only transaction is used. */
const unlockedTries = 2;

/** The maximum number of keys that a snapshot of a range locks. */
const lockedMax = 128;

/** A scan of a range that fits one page. */
interface Scan {
  readonly begun: Mark;
  readonly entries: readonly ListedEntry[];
  /** A hash of each key's revision, including tombstones. */
  readonly hashes: ReadonlyMap<string, number>;
}

/** The page size of the second pass, which does not keep values. */
const comparedMax = 1_000;

/** The number of individual keys that are read concurrently. */
const keysAtOnce = 16;

/**
 * Lists a range atomically (R21), with two passes that must agree on every revision, including tombstones. The first
 * ends before the second starts, so their common result was current between them.
 *
 * A key that is created, deleted and garbage-collected between the passes appears in neither. That is detected
 * separately, because the local store must accept a tombstone before it is collected.
 *
 * If the keys keep changing, a read-only transaction reads them instead.
 */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  /** Counts the keys that were listed without a revision, to give each a unique hash. */
  #unsure = 0;

  constructor(options: SnapshotsOptions) {
    this.#options = options;
  }

  /** See `Replica.snapshot`. */
  async list({ before, ...query }: SnapshotQuery, deadline: number): Promise<SnapshotPart> {
    const { clock } = this.#options;
    const range = { from: query.from, end: query.end };
    const restAtMs = (clock.now() + deadline) / 2;
    for (let tries = 1; ; tries++) {
      const begun = before === undefined ? this.#begin() : this.#goneOn(markOf(before.mark));
      const isSecond = begun.seen !== undefined;
      const {
        entries,
        next,
        sum: sent,
      } = isSecond
        ? { entries: [], next: undefined, sum: begun.sent }
        : await this.#part(
            before === undefined ? query : { ...query, ...rest(query.reverse === true, before.next) },
            begun.sent,
            deadline,
          );
      if (next !== undefined) return { entries, next, mark: textOfMark({ ...begun, sent }) };
      const from = isSecond && before !== undefined ? keyAfter(before.next) : range.from;
      const second = await this.#compare({ from, end: range.end }, begun.seen ?? emptySum, { deadline, restAtMs });
      if (second.next !== undefined) {
        return { entries, next: second.next, mark: textOfMark({ ...begun, sent, seen: second.sum }) };
      }
      if (second.sum === sent && this.#isUntouched(begun, [range]))
        return { entries, next: undefined, mark: undefined };
      // Parts that have already been returned cannot be retracted, so the caller must restart.
      if (before !== undefined) throw changed();
      const isLate = clock.now() > restAtMs;
      const locked = tries === unlockedTries || isLate ? await this.#listLocked(query, deadline) : undefined;
      if (locked !== undefined) return { entries: locked, next: undefined, mark: undefined };
      if (tries === triesMax || clock.now() > restAtMs) throw changed();
    }
  }

  /** Reads several keys atomically, and omits absent ones. */
  async keys(keys: readonly string[], bytesMax: number, deadline: number): Promise<readonly ListedEntry[]> {
    const ranges = keys.map((key) => ({ from: key, end: keyAfter(key) }));
    const restAtMs = (this.#options.clock.now() + deadline) / 2;
    for (let tries = 1; ; tries++) {
      const begun = this.#begin();
      const first = await this.#each(ranges, { bytesMax, keysOnly: false }, deadline);
      const second = await this.#each(ranges, { bytesMax, keysOnly: true }, deadline);
      if (first.sum === second.sum && this.#isUntouched(begun, ranges)) return first.entries;
      const isLate = this.#options.clock.now() > restAtMs;
      const isLocking = tries >= unlockedTries || isLate;
      const contents = isLocking ? await this.#options.readLocked(keys.toSorted(compareKeys), deadline) : undefined;
      if (contents !== undefined) return withinLimit(entriesOf(keys, contents), bytesMax);
      if (tries === triesMax || isLate) throw changed();
    }
  }

  /**
   * Reads the busy keys of a range in a read-only transaction. The transaction cannot lock keys that do not exist yet, so
   * a scan before it and a scan after it must agree on all other keys. Resolves with undefined if they never do, or if
   * the range needs more than one page.
   */
  async #listLocked(query: ListQuery, deadline: number): Promise<readonly ListedEntry[] | undefined> {
    const { readLocked, clock } = this.#options;
    const restAtMs = (clock.now() + deadline) / 2;
    let before = await this.#scan(query, deadline);
    const busy = new Set(before !== undefined && before.hashes.size <= lockedMax ? before.hashes.keys() : []);
    for (let tries = 1; before !== undefined && busy.size <= lockedMax; tries++) {
      const locked = [...busy].toSorted(compareKeys);
      const contents = await readLocked(locked, deadline);
      const after = contents && (await this.#scan(query, deadline));
      if (contents === undefined || after === undefined) return undefined;
      const unlocked = before.entries.filter(({ key }) => !busy.has(key));
      for (const key of differing(before, after)) busy.add(key);
      const isValid = busy.size === locked.length && this.#isUntouched(before.begun, without(query, locked));
      if (isValid) return onePage(query, [...unlocked, ...entriesOf(locked, contents)]);
      if (tries === triesMax || clock.now() > restAtMs) return undefined;
      before = after;
    }
    return undefined;
  }

  async #scan(query: ListQuery, deadline: number): Promise<Scan | undefined> {
    const begun = this.#begin();
    const hashes = new Map<string, number>();
    const onHeld = (held: Held): void => void hashes.set(held.key, this.#hashOf(held));
    const { entries, next } = await this.#options.lister.list(query, deadline, onHeld);
    return next === undefined ? { begun, entries, hashes } : undefined;
  }

  #begin(): Mark {
    const { process, deletions, inForce } = this.#options;
    const { epoch } = inForce.dataElectorate().context;
    return { process, epoch, deletions: deletions.count, sent: emptySum, seen: undefined };
  }

  #goneOn(mark: Mark): Mark {
    if (mark.process !== this.#options.process)
      throw changed("it was started on another node, or this node has restarted");
    return mark;
  }

  /** Whether the epoch is unchanged, and no key in the ranges can have been garbage-collected unseen. */
  #isUntouched({ epoch, deletions: since }: Mark, ranges: readonly KeyRange[]): boolean {
    const { deletions, inForce } = this.#options;
    // Only a voter's store accepts every tombstone before it is collected.
    if (inForce.role !== "voter") return false;
    if (inForce.dataElectorate().context.epoch !== epoch) return false;
    return deletions.count === since || !ranges.some((range) => deletions.mayHaveDeletedIn(range, since));
  }

  async #part(
    query: Parameters<Lister["list"]>[0],
    before: number,
    deadline: number,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly next: string | undefined; readonly sum: number }> {
    let sum = before;
    const onHeld = (held: Held): void => void (sum = addToChecksum(sum, this.#hashOf(held)));
    const { entries, next } = await this.#options.lister.list(query, deadline, onHeld);
    return { entries, next, sum };
  }

  /** Runs the second pass, as far as time allows. */
  async #compare(
    { from, end }: KeyRange,
    before: number,
    { deadline, restAtMs }: { readonly deadline: number; readonly restAtMs: number },
  ): Promise<{ readonly sum: number; readonly next: string | undefined }> {
    let [place, sum] = [from, before];
    for (;;) {
      const query = { from: place, end, entriesMax: comparedMax, bytesMax: Number.POSITIVE_INFINITY, keysOnly: true };
      const part = await this.#part(query, sum, deadline);
      sum = part.sum;
      if (part.next === undefined || this.#options.clock.now() > restAtMs) return { sum, next: part.next };
      place = keyAfter(part.next);
    }
  }

  async #each(
    ranges: readonly KeyRange[],
    { bytesMax, keysOnly }: { readonly bytesMax: number; readonly keysOnly: boolean },
    deadline: number,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly sum: number }> {
    const entries: ListedEntry[] = [];
    let [sum, bytes] = [emptySum, 0];
    for (let index = 0; index < ranges.length; index += keysAtOnce) {
      const some = ranges.slice(index, index + keysAtOnce);
      const limits = { entriesMax: 1, bytesMax: Number.POSITIVE_INFINITY, keysOnly };
      const parts = await Promise.all(some.map((range) => this.#part({ ...range, ...limits }, 0, deadline)));
      for (const part of parts) {
        sum = addToChecksum(sum, part.sum);
        entries.push(...part.entries);
        bytes += part.entries.reduce((total, { current }) => total + current.payload.length, 0);
      }
      if (bytes > bytesMax && entries.length > 1) throw tooLarge(bytesMax);
    }
    return { entries, sum };
  }

  #hashOf({ key, current, tombstone }: Held): number {
    const revision = current?.revision ?? (tombstone && revisionOf(tombstone));
    // An individual read found the key absent, which hides any further deletion. Use a unique hash, to force another
    // attempt.
    return hashOfRevision(key, revision ?? `unsure ${++this.#unsure}`);
  }
}

function differing(before: Scan, after: Scan): readonly string[] {
  const keys = [...before.hashes.keys(), ...after.hashes.keys()];
  return keys.filter((key) => before.hashes.get(key) !== after.hashes.get(key));
}

/** Returns the parts of a range between some of its keys, which must be sorted. */
function without({ from, end }: KeyRange, keys: readonly string[]): readonly KeyRange[] {
  return [from, ...keys.map(keyAfter)].map((start, index) => ({ from: start, end: keys[index] ?? end }));
}

function entriesOf(keys: readonly string[], contents: Contents): readonly ListedEntry[] {
  return keys.flatMap((key) => {
    const current = contents.get(key);
    return current === undefined ? [] : [{ key, current }];
  });
}

/** Sorts the entries into a page. Returns undefined if they do not fit. */
function onePage(query: ListQuery, entries: readonly ListedEntry[]): readonly ListedEntry[] | undefined {
  const page = new FillingPage({ ...query, keysOnly: query.keysOnly ?? false });
  const sorted = entries.toSorted((a, b) => (query.reverse === true ? -1 : 1) * compareKeys(a.key, b.key));
  return sorted.every((entry) => page.add({ ...entry, tombstone: undefined })) ? page.entries : undefined;
}

function withinLimit(entries: readonly ListedEntry[], bytesMax: number): readonly ListedEntry[] {
  const bytes = entries.reduce((total, { current }) => total + current.payload.length, 0);
  if (bytes > bytesMax && entries.length > 1) throw tooLarge(bytesMax);
  return entries;
}

/** Returns the bounds of the rest of a range after a cursor, in either direction. */
function rest(isReverse: boolean, next: string): Partial<KeyRange> {
  return isReverse ? { end: next } : { from: keyAfter(next) };
}

function changed(why = "its keys kept changing"): OperationError {
  const detail = `cannot read a consistent snapshot of the range: ${why}; try again`;
  return new OperationError("RANGE_CHANGED", "not-applied", detail);
}

function tooLarge(bytesMax: number): OperationError {
  const detail = `the snapshot exceeds the response limit of ${bytesMax} bytes; request fewer keys`;
  return new OperationError("VALUE_TOO_LARGE", "not-applied", detail, { limit: String(bytesMax) });
}
