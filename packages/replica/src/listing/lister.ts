import { OperationError } from "../api/error.ts";
import type { Current } from "../api/change.ts";
import type { KeyRange, ListQuery, Listing } from "../api/listing.ts";
import { currentOf } from "../content/envelope.ts";
import { compareKeys } from "../content/keys.ts";
import { textBefore } from "../content/ranges.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { decoded } from "../proposer/reader.ts";
import { type AskingOptions, type Part, askPages } from "./page-requests.ts";
import { FillingPage, type Held, bytesOf } from "./page.ts";
import { type Found, type Passed, judged } from "./pass.ts";

export interface ListerOptions extends AskingOptions {
  readonly inForce: ConfigurationInForce;
  readonly reader: { read(key: string, deadline: number): Promise<Current | undefined> };
  /** Where to begin for the last entries of a range, as far as the own store knows; at its beginning unless given. */
  readonly beginningOfLast?: (range: KeyRange, entriesMax: number) => Promise<string>;
}

/** Registers that the first pass asks for at least: some are of deleted keys. Where all are, each next one asks for twice as many. */
const leastEntries = 100;

/** The most that a pass asks for of itself, and what it asks for where all of a range is wanted. Stores have their own limits. */
const mostEntries = 1_000;

/** From one pass to the next where too many stores refused; twice as long each time. */
const restMinMs = 10;

/** Keys of a pass that are read by themselves at a time. */
const readsMax = 64;

/** The limits of one page, and who hears of all that it covers. */
interface Filling {
  readonly page: FillingPage;
  readonly bytesMax: number;
  readonly deadline: number;
  /** Many deleted keys are passed without an entry, and whoever asks hears how far this has come before the time is over. */
  readonly restAtMs: number;
  readonly onHeld: ((held: Held) => void) | undefined;
}

/** Lists keys: what stands in the pages of a quorum, and a read for every key on which these differ (R21). */
export class Lister {
  readonly #options: ListerOptions;
  /** What was decoded for a list before: most keys have not changed since. The bytes are never written again. */
  readonly #known = new WeakMap<Uint8Array, Held>();

  constructor(options: ListerOptions) {
    this.#options = options;
  }

  /** See `Replica.list`. `onHeld` is told of every key that the answer covers, deleted ones too. */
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
      // Whether anything follows a full page is for the next one to tell.
      const isOver = page.left <= 0 || this.#options.clock.now() > restAtMs;
      if (isOver && compareKeys(upTo, range.from) >= 0) return upTo;
      after = upTo;
    }
  }

  /**
   * Stores list in one direction, and those of release 0.1.0 know no other: so the last part of the range is listed from
   * where the own store has about as many keys as are wanted, then the part before it.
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

  /** The last keys of a range, as many as there is room for, and from where on they are all there are. */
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
      // Other stores may hold far more than the own one.
      const first = firstFitting(last, Math.max(leastEntries, page.left), bytesMax);
      if (first > 0) {
        last = last.slice(first);
        reached = last[0]?.key ?? reached;
      }
      if (upTo === undefined) return { reached, last };
      after = upTo;
    }
  }

  /** What stands is known at once; only what has to be read is waited for. */
  async #held(found: readonly Found[], deadline: number): Promise<readonly Held[]> {
    const { reader } = this.#options;
    // First, for it may throw: nobody would hear what became of a read then.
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

  /** What a register shows. Undefined where a transaction holds it, which may have changed it already (R23): a read finds out. */
  #shown(key: string, value: Uint8Array): Held | undefined {
    const known = this.#known.get(value);
    if (known !== undefined) return known;
    const content = decoded(value);
    if (content.marks?.hold !== undefined) return undefined;
    const current = currentOf(content);
    const held = {
      key,
      current: current && withRevision(current),
      tombstone: current === undefined ? content : undefined,
    };
    this.#known.set(value, held);
    return held;
  }

  /** One pass, repeated until a quorum answers in time and in one epoch. */
  async pass(range: KeyRange, part: Part, deadline: number): Promise<Passed> {
    const { self, inForce, clock, roundMs } = this.#options;
    for (let restMs = restMinMs; clock.now() < deadline; restMs = Math.min(2 * restMs, roundMs)) {
      const electorate = inForce.dataElectorate();
      const { context, quorum, since, gate } = electorate;
      if (gate?.isOpen === false && !(await gate.opened(Math.min(deadline, clock.now() + roundMs)))) continue;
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

/** The same with its revision made, once for all lists. */
function withRevision({ payload, revision, version, tag }: Current): Current {
  return { payload, revision, version, tag };
}

/** The position of the first that fits into a page together with all behind it; at least the last one does. */
function firstFitting(all: readonly Held[], entriesMax: number, bytesMax: number): number {
  let [first, bytes] = [all.length, 0];
  while (first > 0 && (first === all.length || (all.length - first < entriesMax && bytes <= bytesMax))) {
    const { key, current } = all[--first] as Held;
    bytes += bytesOf(key, current);
  }
  return first;
}
