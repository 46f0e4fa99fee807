import { Timer, WeightedMap, keyWeight, timerMsMax } from "@quorate/primitives";
import type { IndexChange, IndexEntry, IndexWindow, IndexWindowOptions } from "../api/local-index.ts";
import type { Clock } from "../api/ports.ts";
import { compareKeys, isInRange, keyAfter } from "../encoding/keys.ts";
import { type Span, higherOf, isBelow, lowerOf, spanOf } from "./positions.ts";

export interface WindowOptions extends IndexWindowOptions {
  readonly entriesMax: number;
  readonly clock: Clock;
  readonly read: (span: Span, entriesMax: number) => Promise<readonly IndexEntry[]>;
  readonly onError: (error: unknown) => void;
  readonly onClose: () => void;
}

/** A pass over a span of positions, and the entries that it holds. */
class Pass {
  /** They are sorted only when the pass overflows, because keeping them in order would slow down every write. */
  readonly entries = new WeightedMap<string, IndexEntry>();
  /** The positions that the pass has yet to read. */
  unread: Span = { from: "", end: "" };
  /** During a read, the changes that it may miss. */
  missed: Map<string, IndexChange> | undefined;

  get isDone(): boolean {
    return !isBelow(this.unread.from, this.unread.end);
  }
}

/** Bounds how long one page blocks the event loop. */
const pageEntriesMax = 1_000;
/** What remains of a pass that overflows. The room that it gains pays for the sort. */
const retainedShare = 3 / 4;

/**
 * Implements {@link IndexWindow} with two passes, so that neither kind of entry starves the other. The main pass reads
 * the range once and follows its changes. The retry pass repeatedly reads the span of the entries that were dropped.
 * All sizes are weights, in which an entry with a long position counts as several.
 */
export class QueueWindow implements IndexWindow {
  readonly #options: WindowOptions;
  readonly #postponed = new WeightedMap<string, IndexEntry>();
  readonly #timer: Timer;
  #main = new Pass();
  #retry = new Pass();
  /** Covers the postponed entries that have left the window since the last retry pass began. */
  #dropped: (Span & { readonly delayMs: number }) | undefined;
  /** The average weight of the last page's entries, from which the length of the next page follows. */
  #entryWeight = 1;
  #isStarted = false;
  #isClosed = false;

  constructor(options: WindowOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, () => {
      this.#retry.unread = this.#dropped ?? this.#retry.unread;
      this.#dropped = undefined;
      this.#refill();
    });
  }

  get holdsAll(): boolean {
    return this.#isStarted && this.#main.isDone && this.#retry.isDone && this.#dropped === undefined;
  }

  /** Starts reading. The index must be complete. */
  start(): void {
    this.#isStarted = true;
    this.#main.unread = spanOf(this.#options);
    this.#refill();
  }

  /** Removes all entries, because the store was erased. */
  clear(): void {
    const entries = [...this.#main.entries.values(), ...this.#retry.entries.values(), ...this.#postponed.values()];
    this.#reset();
    for (const entry of entries) if (!this.#isClosed) this.#options.onLeave(entry, true);
  }

  /** Stops reading until the next `start`. */
  suspend(): void {
    this.#isStarted = false;
    this.#timer.cancel();
  }

  close(): void {
    this.#isClosed = true;
    this.#reset();
    this.#options.onClose();
  }

  /** Must be called for every change of the queue. */
  onChange(change: IndexChange): void {
    const { kind, entry, isOwn } = change;
    const { position } = entry;
    const { group, onEnter, onLeave } = this.#options;
    if (!this.#isStarted || (group !== undefined && group.toWellFormed() !== entry.group)) return;
    this.#main.missed?.set(position, change);
    this.#retry.missed?.set(position, change);
    const holder = this.#holderOf(position);
    const held = holder?.get(position);
    if (holder === undefined || held === undefined) {
      if (kind !== "removed") this.#admit(this.#main, entry, isOwn);
    } else if (kind === "removed") {
      holder.delete(position);
      onLeave(held, true);
      this.#refill();
    } else if (kind === "added" || held.data !== entry.data) {
      // One read may have found this entry early, and a slower one the entry that it replaces. The new one must be last.
      holder.set(position, entry);
      onEnter(entry, isOwn);
    }
  }

  postpone({ position }: Pick<IndexEntry, "position">, delayMs: number): void {
    const holder = this.#holderOf(position);
    const entry = holder?.get(position);
    if (holder === undefined || entry === undefined || holder === this.#postponed) return;
    holder.delete(position);
    if (this.#postponed.weight < this.#options.entriesMax) this.#postponed.set(position, entry);
    else this.#drop(entry, delayMs);
    this.#refill();
  }

  skip(entry: Pick<IndexEntry, "position">): void {
    if (this.#main.entries.has(entry.position)) this.postpone(entry, 0);
  }

  retryNow(): void {
    this.#dropped &&= { ...this.#dropped, delayMs: 0 };
    this.#refill();
  }

  #drop(entry: IndexEntry, delayMs: number): void {
    const [from, end] = [entry.position, keyAfter(entry.position)];
    const known = this.#dropped ?? { from, end, delayMs };
    this.#dropped = {
      from: lowerOf(known.from, from),
      end: higherOf(known.end, end),
      delayMs: Math.min(known.delayMs, delayMs),
    };
    this.#options.onLeave(entry, false);
  }

  #reset(): void {
    this.suspend();
    this.#main = new Pass();
    this.#retry = new Pass();
    this.#postponed.clear();
    this.#dropped = undefined;
  }

  #holderOf(position: string): Map<string, IndexEntry> | undefined {
    if (this.#postponed.has(position)) return this.#postponed;
    if (this.#main.entries.has(position)) return this.#main.entries;
    return this.#retry.entries.has(position) ? this.#retry.entries : undefined;
  }

  /** Adds an entry that the pass will not read. A full pass gives up its last entries, and reads them again later. */
  #admit(pass: Pass, entry: IndexEntry, isOwn: boolean | undefined): void {
    const { entries, unread } = pass;
    if (!isBelow(entry.position, unread.from)) return;
    const { entriesMax, onEnter, onLeave } = this.#options;
    const wasFull = entries.weight >= entriesMax;
    entries.set(entry.position, entry);
    if (wasFull) {
      // The retry pass may still hold entries of its previous span, so it gives up the new one.
      const last = pass === this.#main ? entriesBeyond(sortEntries(entries), entriesMax * retainedShare) : [entry];
      for (const { position } of last) entries.delete(position);
      if (last[0] !== undefined) pass.unread = { from: last[0].position, end: unread.end };
      for (const each of last) if (each !== entry && !this.#isClosed) onLeave(each, false);
      if (last.includes(entry)) return;
    }
    if (this.#isStarted) onEnter(entry, isOwn);
  }

  #refill(): void {
    if (!this.#isStarted) return;
    const { entriesMax, clock, onError } = this.#options;
    for (const pass of [this.#main, this.#retry]) {
      if (pass.missed === undefined && pass.entries.weight <= entriesMax / 2 && !pass.isDone)
        this.#fill(pass).catch(onError);
    }
    const delayMs = this.#dropped?.delayMs ?? Infinity;
    if (delayMs < Infinity && this.#retry.isDone && this.#retry.missed === undefined)
      this.#timer.fireBy(clock.now() + Math.min(Math.max(1, delayMs), timerMsMax));
  }

  async #fill(pass: Pass): Promise<void> {
    const { entriesMax, read } = this.#options;
    for (let room = entriesMax - pass.entries.weight; room > 0 && !pass.isDone;) {
      const [{ unread }, wanted] = [pass, Math.min(Math.ceil(room / this.#entryWeight), pageEntriesMax)];
      const missed = new Map<string, IndexChange>();
      pass.missed = missed;
      // The extra entry shows where the next page begins, and whether there is one.
      const page = await read(unread, wanted + 1);
      if (!this.#isStarted || (pass !== this.#main && pass !== this.#retry)) return;
      // The pass has overflowed meanwhile, so the page no longer follows its entries.
      if (pass.unread !== unread) break;
      const count = Math.min(wanted, page.length - entriesBeyond(page, room).length);
      const weight = page.slice(0, count).reduce((sum, { position }) => sum + keyWeight(position), 0);
      if (count > 0) this.#entryWeight = weight / count;
      room -= weight;
      const covered = { from: unread.from, end: page[count]?.position ?? unread.end };
      pass.unread = { from: covered.end, end: unread.end };
      for (const { entry, isOwn } of applyChanges(page, missed, covered)) {
        if (this.#isStarted && this.#holderOf(entry.position) === undefined) this.#admit(pass, entry, isOwn);
      }
    }
    pass.missed = undefined;
    this.#refill();
  }
}

function sortEntries(entries: ReadonlyMap<string, IndexEntry>): readonly IndexEntry[] {
  return [...entries.values()].toSorted((a, b) => compareKeys(a.position, b.position));
}

/** Returns the entries that remain once the first ones have reached this weight. */
function entriesBeyond(sorted: readonly IndexEntry[], weightMax: number): readonly IndexEntry[] {
  let [count, weight] = [0, 0];
  while (count < sorted.length && weight < weightMax) weight += keyWeight(sorted[count++]?.position);
  return sorted.slice(count);
}

/** Returns the current entries of a span in order, given a page and the changes since it was requested. */
function applyChanges(
  page: readonly IndexEntry[],
  changes: ReadonlyMap<string, IndexChange>,
  span: Span,
): readonly { readonly entry: IndexEntry; readonly isOwn?: boolean }[] {
  const unchanged = page.filter(({ position }) => !changes.has(position)).map((entry) => ({ entry }));
  return [...unchanged, ...[...changes.values()].filter(({ kind }) => kind !== "removed")]
    .filter(({ entry }) => isInRange(entry.position, span))
    .toSorted((a, b) => compareKeys(a.entry.position, b.entry.position));
}
