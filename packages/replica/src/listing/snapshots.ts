import { OperationError } from "../api/error.ts";
import type { KeyRange, ListedEntry, SnapshotPart, SnapshotQuery } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import { revisionOf } from "../content/envelope.ts";
import { keyAfter } from "../content/ranges.ts";
import { added, emptySum, hashOfRevision } from "../content/sum.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Deletions } from "../ranges/deletions.ts";
import type { Lister } from "./lister.ts";
import { type Mark, markOf, textOfMark } from "./mark.ts";
import type { Held } from "./page.ts";

export interface SnapshotsOptions {
  readonly lister: Pick<Lister, "list">;
  readonly deletions: Pick<Deletions, "count" | "isAnyIn">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate">;
  readonly process: string;
  readonly clock: Clock;
}

/** The maximum number of attempts at a snapshot whose keys keep changing. */
const triesMax = 10;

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
 */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  /** Counts the keys that showed no revision. */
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
      if (before !== undefined || tries === triesMax || clock.now() > restAtMs) throw changed();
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
      if (tries === triesMax || this.#options.clock.now() > restAtMs) throw changed();
    }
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
    if (inForce.dataElectorate().context.epoch !== epoch) return false;
    return deletions.count === since || !ranges.some((range) => deletions.isAnyIn(range, since));
  }

  async #part(
    query: Parameters<Lister["list"]>[0],
    before: number,
    deadline: number,
  ): Promise<{ readonly entries: readonly ListedEntry[]; readonly next: string | undefined; readonly sum: number }> {
    let sum = before;
    const onHeld = (held: Held): void => void (sum = added(sum, this.#hashOf(held)));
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
        sum = added(sum, part.sum);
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
