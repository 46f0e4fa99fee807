import { OperationError, notAppliedError } from "../api/error.ts";
import type { KeyRange, ListedEntry, Listing, ListQuery, SnapshotPart, SnapshotQuery } from "../api/listing.ts";
import type { Contents } from "../api/transaction.ts";
import type { Deletions } from "../cache/ranges/deletions.ts";
import { addToChecksum, emptySum, hashKeyAndRevision } from "../encoding/digest.ts";
import { revisionOf } from "../encoding/envelope.ts";
import { compareKeys, keyAfter } from "../encoding/keys.ts";
import { timeoutError } from "../operations/errors.ts";
import { type QuorumContactOptions, hasQuorumContact } from "../proposer/quorum-contact.ts";
import type { Lister } from "./lister.ts";
import { type ListedKey, PageBuilder } from "./page.ts";

export interface SnapshotReadsOptions extends QuorumContactOptions {
  readonly lister: Pick<Lister, "list">;
  readonly deletions: Pick<Deletions, "count" | "mayHaveDeletedIn">;
  /** Reads sorted keys in a read-only transaction. */
  readonly readLocked: (keys: readonly string[], deadline: number, shouldYield?: () => boolean) => Promise<Contents>;
  readonly process: string;
}

/** The maximum number of attempts at a snapshot whose keys keep changing. */
const attemptsMax = 10;

/** The number of attempts without locks, which delay no writer, before a read-only transaction is used. */
const unlockedAttempts = 2;

/** The maximum number of keys that a snapshot of a range locks. */
const lockedMax = 128;

/** A scan of the first page of a range. */
interface Scan extends Listing {
  readonly token: SnapshotToken;
  /** The keys whose values the scan alone could not establish, usually because they are being written. */
  readonly unread: ReadonlySet<string>;
  /** A hash of each key's revision, including tombstones. */
  readonly hashes: ReadonlyMap<string, number>;
}

/** The page size of the second scan, which only validates the first and keeps no values. */
const secondPassEntriesMax = 1_000;

/** The number of individual keys that are read concurrently. */
const concurrentKeysMax = 16;

/**
 * Lists a range atomically (R21), with two passes that must agree on every revision, including tombstones. The first
 * ends before the second starts, so their common result was current between them.
 *
 * A key that is created, deleted and garbage-collected between the passes appears in neither. That is detected
 * separately, because the local store must accept a tombstone before it is collected.
 *
 * If the keys keep changing, a read-only transaction reads them instead.
 */
export class SnapshotReads {
  readonly #options: SnapshotReadsOptions;
  /** Counts the keys that were listed without a revision, to give each a unique hash. */
  #unknownRevisions = 0;

  constructor(options: SnapshotReadsOptions) {
    this.#options = options;
  }

  /** Returns one part of an atomic snapshot of a key range. Implements `Replica.snapshot`. */
  async list({ before, ...query }: SnapshotQuery, deadline: number): Promise<SnapshotPart> {
    if (before !== undefined) return await this.#listInPasses(query, before, deadline);
    const quick = await this.#scan(query, deadline, lockedMax);
    // A transaction cannot replace the reads of a store that lags far behind, nor those of a page that is not the last.
    const needsReads = quick.unread.size >= (quick.next === undefined ? lockedMax : 1);
    const first = needsReads ? await this.#scan(query, deadline, 0) : quick;
    const { token, entries, next, hashes } = first;
    if (next !== undefined) {
      const sent = [...hashes.values()].reduce((sum, hash) => addToChecksum(sum, hash), emptySum);
      return { entries, next, mark: formatSnapshotToken({ ...token, sent }) };
    }
    const page = await this.#confirmPage(query, first, needsReads ? 0 : lockedMax, deadline);
    return page === undefined
      ? await this.#listInPasses(query, undefined, deadline)
      : { entries: page, next, mark: undefined };
  }

  /** Lists a range of any size without a transaction. Either pass may span several calls. */
  async #listInPasses(query: ListQuery, before: SnapshotQuery["before"], deadline: number): Promise<SnapshotPart> {
    const { clock } = this.#options;
    const range = { from: query.from, end: query.end };
    const partialResultAtMs = (clock.now() + deadline) / 2;
    for (let attempt = 1; ; attempt++) {
      const token = before === undefined ? this.#createToken() : this.#validateToken(parseSnapshotToken(before.mark));
      const isSecondPass = token.seen !== undefined;
      const first = isSecondPass
        ? { entries: [], next: undefined, sum: token.sent }
        : await this.#listWithChecksum(
            before === undefined ? query : { ...query, ...remainingRange(query.reverse === true, before.next) },
            token.sent,
            deadline,
          );
      const { entries, next, sum: sent } = first;
      if (next !== undefined) return { entries, next, mark: formatSnapshotToken({ ...token, sent }) };
      const from = isSecondPass && before !== undefined ? keyAfter(before.next) : range.from;
      const second = await this.#runSecondPass(
        { from, end: range.end },
        token.seen ?? emptySum,
        deadline,
        partialResultAtMs,
      );
      if (second.next !== undefined) {
        return { entries, next: second.next, mark: formatSnapshotToken({ ...token, sent, seen: second.sum }) };
      }
      if (second.sum === sent && this.#hasNoHiddenChanges(token, [range]))
        return { entries, next: undefined, mark: undefined };
      // Parts that have already been returned cannot be retracted, so the caller must restart.
      if (before !== undefined || attempt === attemptsMax || clock.now() > partialResultAtMs) throw rangeChangedError();
    }
  }

  /** Reads several keys atomically, and omits absent ones. */
  async readKeys(
    keys: readonly string[],
    bytesMax: number,
    deadline: number,
    shouldYield?: () => boolean,
  ): Promise<readonly ListedEntry[]> {
    const ranges = keys.map((key) => ({ from: key, end: keyAfter(key) }));
    const partialResultAtMs = (this.#options.clock.now() + deadline) / 2;
    for (let attempt = 1; ; attempt++) {
      const token = this.#createToken();
      // Individual reads would each wait for a turn (R39), so they are used only if there are no transactions.
      let isComplete = true;
      const shouldRead = attempt > unlockedAttempts ? undefined : () => (isComplete = false);
      const first = await this.#readEachKey(ranges, { bytesMax, keysOnly: false }, deadline, shouldRead);
      const second = isComplete
        ? await this.#readEachKey(ranges, { bytesMax, keysOnly: true }, deadline, shouldRead)
        : undefined;
      if (first.sum === second?.sum && this.#hasNoHiddenChanges(token, ranges)) return first.entries;
      if (shouldYield?.() === true) throw rangeChangedError();
      const isLate = this.#options.clock.now() > partialResultAtMs;
      if (attempt < unlockedAttempts && !isLate) continue;
      const contents = await this.#options.readLocked(keys.toSorted(compareKeys), deadline, shouldYield);
      return checkSizeLimit(entriesOf(keys, contents), bytesMax);
    }
  }

  /**
   * Turns the scan of a range that fits one page into a snapshot. Busy keys are read in a read-only transaction, which
   * needs one turn for all of them (R39). It cannot lock keys that do not exist yet, so a scan before it and a scan after
   * it must agree on all other keys. Resolves with undefined if the range is not suitable for that.
   */
  async #confirmPage(
    query: ListQuery,
    first: Scan,
    unreadMax: number,
    deadline: number,
  ): Promise<readonly ListedEntry[] | undefined> {
    const { readLocked, clock } = this.#options;
    const partialResultAtMs = (clock.now() + deadline) / 2;
    const busy = new Set<string>();
    let before = first;
    for (let attempt = 1; busy.size <= lockedMax; attempt++) {
      const locked = [...busy].toSorted(compareKeys);
      const contents = locked.length === 0 ? new Map() : await readLocked(locked, deadline);
      const after = await this.#scan(query, deadline, unreadMax).catch((error: unknown) => {
        const isTimeout = error instanceof OperationError && error.reason === "NO_QUORUM";
        throw isTimeout && busy.size + before.unread.size > 0
          ? timeoutError("not-applied", hasQuorumContact(this.#options))
          : error;
      });
      if (after.next !== undefined) return undefined;
      const unlocked = before.entries.filter(({ key }) => !busy.has(key));
      const changed = changedKeys(before, after);
      for (const key of [...changed, ...before.unread, ...after.unread]) busy.add(key);
      const isValid =
        busy.size === locked.length && this.#hasNoHiddenChanges(before.token, rangesExcluding(query, locked));
      if (isValid)
        return locked.length === 0 ? unlocked : toSinglePage(query, [...unlocked, ...entriesOf(locked, contents)]);
      if (attempt === attemptsMax || (attempt > 1 && clock.now() > partialResultAtMs)) throw rangeChangedError();
      // The next writes may change other keys, and each would cost another attempt.
      const isSmall = new Set([...busy, ...after.hashes.keys()]).size <= lockedMax;
      if (changed.length > 0 && isSmall) for (const key of after.hashes.keys()) busy.add(key);
      before = after;
    }
    return undefined;
  }

  /** Scans one page, and leaves up to `unreadMax` keys unread, because each read would wait for its own turn. */
  async #scan(query: ListQuery, deadline: number, unreadMax: number): Promise<Scan> {
    const token = this.#createToken();
    const [hashes, unread] = [new Map<string, number>(), new Set<string>()];
    const onKey = (listed: ListedKey): void =>
      void hashes.set(listed.key, unread.has(listed.key) ? emptySum : this.#hashListedKey(listed));
    const shouldRead = (key: string): boolean => {
      if (unread.size < unreadMax) unread.add(key);
      return !unread.has(key);
    };
    return { ...(await this.#options.lister.list(query, deadline, onKey, shouldRead)), token, hashes, unread };
  }

  #createToken(): SnapshotToken {
    const { process, deletions, currentConfiguration } = this.#options;
    const { epoch } = currentConfiguration.dataQuorumContext().context;
    return { process, epoch, deletions: deletions.count, sent: emptySum, seen: undefined };
  }

  #validateToken(token: SnapshotToken): SnapshotToken {
    if (token.process !== this.#options.process)
      throw rangeChangedError("it was started on another node, or this node has restarted");
    return token;
  }

  /** Whether the epoch is unchanged, and no key in the ranges can have been garbage-collected unseen. */
  #hasNoHiddenChanges({ epoch, deletions: since }: SnapshotToken, ranges: readonly KeyRange[]): boolean {
    const { deletions, currentConfiguration } = this.#options;
    // Only a voter's store accepts every tombstone before it is collected.
    if (currentConfiguration.role !== "voter") return false;
    if (currentConfiguration.dataQuorumContext().context.epoch !== epoch) return false;
    return deletions.count === since || !ranges.some((range) => deletions.mayHaveDeletedIn(range, since));
  }

  async #listWithChecksum(
    query: ListQuery,
    before: number,
    deadline: number,
    shouldRead?: () => boolean,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly next: string | undefined; readonly sum: number }> {
    let sum = before;
    const onKey = (listed: ListedKey): void => void (sum = addToChecksum(sum, this.#hashListedKey(listed)));
    const { entries, next } = await this.#options.lister.list(query, deadline, onKey, shouldRead);
    return { entries, next, sum };
  }

  /** Scans the range again to validate the entries already listed, as far as time allows. */
  async #runSecondPass(
    { from, end }: KeyRange,
    before: number,
    deadline: number,
    partialResultAtMs: number,
  ): Promise<{ readonly sum: number; readonly next: string | undefined }> {
    let [cursor, sum] = [from, before];
    for (;;) {
      const query = {
        from: cursor,
        end,
        entriesMax: secondPassEntriesMax,
        bytesMax: Number.POSITIVE_INFINITY,
        keysOnly: true,
      };
      const page = await this.#listWithChecksum(query, sum, deadline);
      sum = page.sum;
      if (page.next === undefined || this.#options.clock.now() > partialResultAtMs) return { sum, next: page.next };
      cursor = keyAfter(page.next);
    }
  }

  async #readEachKey(
    ranges: readonly KeyRange[],
    { bytesMax, keysOnly }: { readonly bytesMax: number; readonly keysOnly: boolean },
    deadline: number,
    shouldRead: (() => boolean) | undefined,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly sum: number }> {
    const entries: ListedEntry[] = [];
    let [sum, bytes] = [emptySum, 0];
    for (let index = 0; index < ranges.length; index += concurrentKeysMax) {
      const batch = ranges.slice(index, index + concurrentKeysMax);
      const limits = { entriesMax: 1, bytesMax: Number.POSITIVE_INFINITY, keysOnly };
      const parts = await Promise.all(
        batch.map((range) => this.#listWithChecksum({ ...range, ...limits }, 0, deadline, shouldRead)),
      );
      for (const page of parts) {
        sum = addToChecksum(sum, page.sum);
        entries.push(...page.entries);
        bytes += page.entries.reduce((total, { current }) => total + current.payload.length, 0);
      }
      if (bytes > bytesMax && entries.length > 1) throw tooLargeError(bytesMax);
    }
    return { entries, sum };
  }

  #hashListedKey({ key, current, tombstone }: ListedKey): number {
    const revision = current?.revision ?? (tombstone && revisionOf(tombstone));
    // If an individual read found the key absent, its tombstone's revision is unknown, so a further deletion would go
    // unnoticed. Use a unique hash, to force another attempt.
    return hashKeyAndRevision(key, revision ?? `unsure ${++this.#unknownRevisions}`);
  }
}

function changedKeys(before: Scan, after: Scan): readonly string[] {
  const keys = [...before.hashes.keys(), ...after.hashes.keys()];
  return keys.filter((key) => before.hashes.get(key) !== after.hashes.get(key));
}

/** Returns the parts of a range between some of its keys, which must be sorted. */
function rangesExcluding({ from, end }: KeyRange, keys: readonly string[]): readonly KeyRange[] {
  return [from, ...keys.map(keyAfter)].map((start, index) => ({ from: start, end: keys[index] ?? end }));
}

function entriesOf(keys: readonly string[], contents: Contents): readonly ListedEntry[] {
  return keys.flatMap((key) => {
    const current = contents.get(key);
    return current === undefined ? [] : [{ key, current }];
  });
}

/** Sorts the entries into a page. Returns undefined if they do not fit. */
function toSinglePage(query: ListQuery, entries: readonly ListedEntry[]): readonly ListedEntry[] | undefined {
  const page = new PageBuilder({ ...query, keysOnly: query.keysOnly ?? false });
  const sorted = entries.toSorted((a, b) => (query.reverse === true ? -1 : 1) * compareKeys(a.key, b.key));
  return sorted.every((entry) => page.add({ ...entry, tombstone: undefined })) ? page.entries : undefined;
}

function checkSizeLimit(entries: readonly ListedEntry[], bytesMax: number): readonly ListedEntry[] {
  const bytes = entries.reduce((total, { current }) => total + current.payload.length, 0);
  if (bytes > bytesMax && entries.length > 1) throw tooLargeError(bytesMax);
  return entries;
}

/** Returns the bounds of the rest of a range after a cursor, in either direction. */
function remainingRange(isReverse: boolean, next: string): Partial<KeyRange> {
  return isReverse ? { end: next } : { from: keyAfter(next) };
}

function rangeChangedError(why = "its keys kept changing"): OperationError {
  const detail = `cannot read a consistent snapshot of the range: ${why}; try again`;
  return notAppliedError("RANGE_CHANGED", detail);
}

function tooLargeError(bytesMax: number): OperationError {
  const detail = `the snapshot exceeds the response limit of ${bytesMax} bytes; request fewer keys`;
  return notAppliedError("VALUE_TOO_LARGE", detail, { limit: String(bytesMax) });
}

/** The progress of a snapshot read that spans several pages. */
interface SnapshotToken {
  /** The process that started the snapshot. Only that process knows its deletion count. */
  readonly process: string;
  readonly epoch: number;
  /** How many deletions its store had accepted when the snapshot began. */
  readonly deletions: number;
  /** The checksum of the keys and revisions returned so far. */
  readonly sent: number;
  /** The checksum of the second, validating scan so far, or undefined before that scan starts. */
  readonly seen: number | undefined;
}

const tokenPattern = /^([^ ]+) (\d{1,16}) (\d{1,16}) (\d{1,16}) (\d{0,16})$/;

function formatSnapshotToken({ process, epoch, deletions, sent, seen }: SnapshotToken): string {
  return `${process} ${epoch} ${deletions} ${sent} ${seen ?? ""}`;
}

/** Parses a snapshot token. Throws INVALID_ARGUMENT if the text is not a valid token. */
function parseSnapshotToken(text: string): SnapshotToken {
  const [, process = "", ...numbers] = tokenPattern.exec(text) ?? [];
  const [epoch = Number.NaN, deletions = Number.NaN, sent = Number.NaN, seen = 0] = numbers.map(Number);
  if (![epoch, deletions, sent, seen].every(Number.isSafeInteger)) {
    throw notAppliedError(
      "INVALID_ARGUMENT",
      "`mark` is not a valid snapshot token; pass the `mark` field of the previous page unchanged",
    );
  }
  return { process, epoch, deletions, sent, seen: numbers[3] === "" ? undefined : seen };
}
