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

/** How often a snapshot is tried whose keys change meanwhile. */
const triesMax = 10;

/** Keys of the second pass that are listed at a time; their contents are not kept. */
const comparedMax = 1_000;

/** Keys that are listed side by side. */
const keysAtOnce = 16;

/**
 * Lists as of one instant (R21): two passes that agree in every revision, tombstones included. All answers of the first are
 * there before the second begins, so that whatever both show held between them. A key that was created, deleted and
 * collected between them shows in neither; but it is collected only after the own store accepted its tombstone.
 */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  /** Of keys that showed no revision. */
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
      // What was answered before cannot be taken back here.
      if (before !== undefined || tries === triesMax || clock.now() > restAtMs) throw changed();
    }
  }

  /** What some keys held at one instant, without those that were absent. */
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

  /** Whether all was asked in one epoch, and nothing in the ranges can have been collected unseen. */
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

  /** The second pass, as far as there is time. */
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
    // It was read by itself, and found absent: whether it was deleted once more meanwhile, the next pass has to show.
    return hashOfRevision(key, revision ?? `unsure ${++this.#unsure}`);
  }
}

/** What is left of a range behind a place, in either order. */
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
