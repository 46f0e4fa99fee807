import { type OperationError, notAppliedError } from "../api/error.ts";
import type { KeyRange, ListedEntry } from "../api/listing.ts";
import type { Contents } from "../api/transaction.ts";
import type { Deletions } from "../cache/ranges/deletions.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { addToChecksum, emptySum, hashKeyAndRevision } from "../encoding/digest.ts";
import { revisionOf } from "../encoding/envelope.ts";
import { compareKeys, keyAfter } from "../encoding/keys.ts";
import type { Lister } from "./lister.ts";
import type { ListedKey } from "./page.ts";

export interface SnapshotReadsOptions extends Pick<Dependencies, "clock" | "currentConfiguration"> {
  readonly lister: Pick<Lister, "list">;
  readonly deletions: Pick<Deletions, "count" | "mayHaveDeletedIn">;
  /** Reads sorted keys in a read-only transaction. */
  readonly readLocked: (keys: readonly string[], deadline: number, shouldYield?: () => boolean) => Promise<Contents>;
}

/** The number of attempts without locks, which delay no writer, before a read-only transaction is used. */
const unlockedAttempts = 2;

/** What the node knew when an attempt began. */
interface Start {
  readonly epoch: number;
  /** How many deletions its store had accepted. */
  readonly deletions: number;
}

/** The number of individual keys that are read concurrently. */
const concurrentKeysMax = 16;

/**
 * Reads named keys atomically (R21), with two passes that must agree on every revision, including tombstones. The first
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
      const start = this.#recordStart();
      // Individual reads would each wait for a turn (R39), so a key that needs one ends the attempt.
      let isComplete = true;
      const shouldRead = () => (isComplete = false);
      const first = await this.#readEachKey(ranges, { bytesMax, keysOnly: false }, deadline, shouldRead);
      const second = isComplete
        ? await this.#readEachKey(ranges, { bytesMax, keysOnly: true }, deadline, shouldRead)
        : undefined;
      if (first.sum === second?.sum && this.#hasNoHiddenChanges(start, ranges)) return first.entries;
      if (shouldYield?.() === true) throw keysChangedError();
      const isLate = this.#options.clock.now() > partialResultAtMs;
      if (attempt < unlockedAttempts && !isLate) continue;
      const contents = await this.#options.readLocked(keys.toSorted(compareKeys), deadline, shouldYield);
      return checkSizeLimit(entriesOf(keys, contents), bytesMax);
    }
  }

  #recordStart(): Start {
    const { deletions, currentConfiguration } = this.#options;
    return { epoch: currentConfiguration.dataQuorumContext().context.epoch, deletions: deletions.count };
  }

  /** Whether the epoch is unchanged, and no key in the ranges can have been garbage-collected unseen. */
  #hasNoHiddenChanges({ epoch, deletions: since }: Start, ranges: readonly KeyRange[]): boolean {
    const { deletions, currentConfiguration } = this.#options;
    // Only a voter's store accepts every tombstone before it is collected.
    if (currentConfiguration.role !== "voter") return false;
    if (currentConfiguration.dataQuorumContext().context.epoch !== epoch) return false;
    return deletions.count === since || !ranges.some((range) => deletions.mayHaveDeletedIn(range, since));
  }

  async #readEachKey(
    ranges: readonly KeyRange[],
    { bytesMax, keysOnly }: { readonly bytesMax: number; readonly keysOnly: boolean },
    deadline: number,
    shouldRead: () => boolean,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly sum: number }> {
    const entries: ListedEntry[] = [];
    const limits = { entriesMax: 1, bytesMax: Number.POSITIVE_INFINITY, keysOnly };
    let sum = emptySum;
    const onKey = (listed: ListedKey): void => void (sum = addToChecksum(sum, this.#hashListedKey(listed)));
    const list = (range: KeyRange) => this.#options.lister.list({ ...range, ...limits }, deadline, onKey, shouldRead);
    for (let index = 0; index < ranges.length; index += concurrentKeysMax) {
      const pages = await Promise.all(ranges.slice(index, index + concurrentKeysMax).map(list));
      entries.push(...pages.flatMap((page) => page.entries));
      checkSizeLimit(entries, bytesMax);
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

function entriesOf(keys: readonly string[], contents: Contents): readonly ListedEntry[] {
  return keys.flatMap((key) => {
    const current = contents.get(key);
    return current === undefined ? [] : [{ key, current }];
  });
}

function checkSizeLimit(entries: readonly ListedEntry[], bytesMax: number): readonly ListedEntry[] {
  const bytes = entries.reduce((total, { current }) => total + current.payload.length, 0);
  if (bytes <= bytesMax || entries.length <= 1) return entries;
  const detail = `the snapshot exceeds the response limit of ${bytesMax} bytes; request fewer keys`;
  throw notAppliedError("VALUE_TOO_LARGE", detail, { limit: String(bytesMax) });
}

function keysChangedError(): OperationError {
  return notAppliedError("RANGE_CHANGED", "cannot read a consistent snapshot: its keys kept changing; try again");
}
