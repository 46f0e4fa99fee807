import { OperationError } from "../api/error.ts";
import type { Current } from "../api/change.ts";
import type { KeyRange, ListQuery, Listing } from "../api/listing.ts";
import { currentOf } from "../content/envelope.ts";
import { compareKeys } from "../content/keys.ts";
import { textBefore } from "../content/ranges.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { decodeOrThrow } from "../proposer/reader.ts";
import { type AskingOptions, type Part, askPages } from "./page-requests.ts";
import { FillingPage, type Held, bytesOf } from "./page.ts";
import { type Found, type Passed, judged } from "./pass.ts";

export interface ListerOptions extends AskingOptions {
  readonly inForce: ConfigurationInForce;
  readonly reader: { read(key: string, deadline: number): Promise<Current | undefined> };
  /** Estimates from the local store where the last entries of a range start. Default: the start of the range. */
  readonly beginningOfLast?: (range: KeyRange, entriesMax: number) => Promise<string>;
}

/**
 * The minimum number of registers that the first pass requests, since some may be tombstones. Each further pass
 * requests twice as many.
 */
const leastEntries = 100;

/** The limit of that doubling, and the pass size when an entire range is needed. Stores apply their own limits too. */
const mostEntries = 1_000;

/** The initial delay before a pass is retried because too many stores rejected it. It doubles with each retry. */
const restMinMs = 10;

/** The maximum number of concurrent individual reads in a pass. */
const readsMax = 64;

/** The limits of one page, and the callback for the keys that it covers. */
interface Filling {
  readonly page: FillingPage;
  readonly bytesMax: number;
  readonly deadline: number;
  /**
   * When to return a partial page. Skipping many deleted keys yields no entries, so progress is returned before the
   * deadline.
   */
  readonly restAtMs: number;
  readonly onHeld: ((held: Held) => void) | undefined;
}

/**
 * Lists keys by merging the pages of a quorum, with an individual read for each key on which the pages disagree (R21).
 */
export class Lister {
  readonly #options: ListerOptions;
  /** Decoded values from earlier listings. Most keys are unchanged, and the bytes are immutable. */
  readonly #known = new WeakMap<Uint8Array, Held>();

  constructor(options: ListerOptions) {
    this.#options = options;
  }

  /** See `Replica.list`. `onKey` is called for every key that the result covers, including deleted ones. */
  async list(
    { entriesMax, bytesMax, keysOnly = false, reverse = false, ...range }: ListQuery,
    deadline: number,
    onHeld?: (held: Held) => void,
  ): Promise<Listing> {
    const restAtMs = (this.#options.clock.now() + deadline) / 2;
    const page = new FillingPage({ entriesMax, bytesMax, keysOnly });
    const filling = { page, bytesMax, deadline, restAtMs, onHeld };
    const next = await (reverse ? this.#fillFromEnd(range, filling) : this.#fill(range, filling));
    return { entries: page.entries, next };
  }

  async #fill(range: KeyRange, { page, deadline, restAtMs, onHeld }: Filling): Promise<string | undefined> {
    let least = leastEntries;
    for (let after = textBefore(range.from); ; least = Math.min(2 * least, mostEntries)) {
      const entriesMax = Math.max(least, page.left);
      const { found, upTo } = await this.pass(range, { after, entriesMax }, deadline);
      for (let index = 0; index < found.length; index += readsMax) {
        for (const held of await this.#held(found.slice(index, index + readsMax), deadline)) {
          if (!page.add(held)) return page.place;
          onHeld?.(held);
        }
      }
      if (upTo === undefined) return undefined;
      // The next page determines whether anything follows a full page.
      const isOver = page.left <= 0 || this.#options.clock.now() > restAtMs;
      if (isOver && compareKeys(upTo, range.from) >= 0) return upTo;
      after = upTo;
    }
  }

  /**
   * Fills a page in descending key order. Stores can only list in ascending order, so this lists the tail of the range,
   * starting where the local store has about enough keys left, and then works backwards.
   */
  async #fillFromEnd({ from, end }: KeyRange, filling: Filling): Promise<string | undefined> {
    const { page, restAtMs, onHeld } = filling;
    const { clock, beginningOfLast = async () => from } = this.#options;
    for (let before = end; ; ) {
      const start = await beginningOfLast({ from, end: before }, Math.max(leastEntries, page.left));
      const { reached, last } = await this.#lastOf({ from: start, end: before }, filling);
      for (const held of last.toReversed()) {
        if (!page.add(held)) return page.place;
        onHeld?.(held);
      }
      if (compareKeys(reached, from) <= 0) return undefined;
      if (page.left <= 0 || clock.now() > restAtMs) return reached;
      before = reached;
    }
  }

  /** Returns as many of a range's last keys as fit, and the key from which they are complete. */
  async #lastOf(
    range: KeyRange,
    { page, bytesMax, deadline }: Filling,
  ): Promise<{ readonly reached: string; readonly last: readonly Held[] }> {
    let [reached, last] = [range.from, [] as Held[]];
    for (let after = textBefore(range.from); ; ) {
      const { found, upTo } = await this.pass(range, { after, entriesMax: mostEntries }, deadline);
      for (let index = 0; index < found.length; index += readsMax) {
        last.push(...(await this.#held(found.slice(index, index + readsMax), deadline)));
      }
      // Other stores may hold far more keys than the local one, so keep only the last ones.
      const first = firstFitting(last, Math.max(leastEntries, page.left), bytesMax);
      if (first > 0) {
        last = last.slice(first);
        reached = last[0]?.key ?? reached;
      }
      if (upTo === undefined) return { reached, last };
      after = upTo;
    }
  }

  /**
   * Returns the state of each key. Values known to be chosen are decoded directly; the other keys are read
   * individually.
   */
  async #held(found: readonly Found[], deadline: number): Promise<readonly Held[]> {
    const { reader } = this.#options;
    // Do this first because it may throw, which would leave a started read unhandled.
    const shown = found.map(({ key, value }) => value && this.#shown(key, value));
    const reads: Promise<void>[] = [];
    for (const [index, { key }] of found.entries()) {
      if (shown[index] !== undefined) continue;
      const read = reader.read(key, deadline);
      reads.push(read.then((current) => void (shown[index] = { key, current, tombstone: undefined })));
    }
    if (reads.length > 0) await Promise.all(reads);
    return shown as Held[];
  }

  /**
   * Decodes a register. Returns undefined if a transaction has locked it and may have committed (R23); it then needs a
   * read.
   */
  #shown(key: string, value: Uint8Array): Held | undefined {
    const known = this.#known.get(value);
    if (known !== undefined) return known;
    const content = decodeOrThrow(value);
    if (content.transactionState?.lock !== undefined) return undefined;
    const current = currentOf(content);
    const held = {
      key,
      current: current && withRevision(current),
      tombstone: current === undefined ? content : undefined,
    };
    this.#known.set(value, held);
    return held;
  }

  /**
   * Scans one page from a quorum, retrying until a quorum responds in time and in one epoch. Fails if this node is
   * suspended.
   */
  async pass(range: KeyRange, part: Part, deadline: number): Promise<Passed> {
    const { self, inForce, clock, roundMs } = this.#options;
    for (let restMs = restMinMs; clock.now() < deadline; restMs = Math.min(2 * restMs, roundMs)) {
      if (inForce.role === "suspended") throw suspended();
      const electorate = inForce.dataElectorate();
      const { context, quorum, since, gate } = electorate;
      if (gate?.isOpen === false && !(await gate.waitUntilOpen(Math.min(deadline, clock.now() + roundMs)))) continue;
      const pages = await askPages(this.#options, electorate, { end: range.end, ...part }, { deadline, restMs });
      if (pages !== undefined) return judged(pages, range, { self, epoch: context.epoch, since, quorum });
    }
    throw new OperationError(
      "NO_QUORUM",
      "not-applied",
      "timed out waiting for a quorum to list the keys; it is safe to try again",
    );
  }
}

/** A suspended voter receives no writes, so its store can supply neither values nor deletions (R21). */
function suspended(): OperationError {
  const detail = "this node was suspended while it listed the keys; retry on a voter";
  return new OperationError("NOT_READY", "not-applied", detail, { role: "suspended" });
}

/** Computes the revision once, for all listings. */
function withRevision({ payload, revision, version, tag }: Current): Current {
  return { payload, revision, version, tag };
}

/** Returns the start index of the longest suffix that fits in a page. The suffix includes at least the last entry. */
function firstFitting(all: readonly Held[], entriesMax: number, bytesMax: number): number {
  let [first, bytes] = [all.length, 0];
  while (first > 0 && (first === all.length || (all.length - first < entriesMax && bytes <= bytesMax))) {
    const { key, current } = all[--first] as Held;
    bytes += bytesOf(key, current);
  }
  return first;
}
