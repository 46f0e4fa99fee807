import { type StoreId, compareBallots, zeroBallot } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import { compareKeys } from "../content/keys.ts";
import { isInRange, textBefore } from "../content/ranges.ts";
import type { Lister } from "../listing/lister.ts";
import type { Passed } from "../listing/pass.ts";
import { Wakeup } from "./wakeup.ts";
import { contentOf, isHeld } from "./contents.ts";
import type { Gate } from "./gate.ts";
import type { Payloads } from "./payloads.ts";
import type { Finder } from "./finder.ts";
import { isSingle } from "./range-index.ts";
import type { Streams } from "./streams.ts";
import { type Chosen, View } from "./view.ts";

export interface FollowerOptions {
  readonly range: KeyRange;
  /** The question to the members that covers the range first. */
  readonly number: number;
  readonly streams: Pick<Streams, "runs" | "isHeard" | "hasQuorum" | "isPossible" | "echo">;
  readonly finder: Pick<Finder, "read" | "settled" | "size">;
  readonly lister: Pick<Lister, "pass">;
  readonly payloads: Pick<Payloads, "keep">;
  readonly passes: Gate;
  readonly clock: Clock;
  readonly nextPosition: () => number;
  readonly position: () => number;
  /** There is something new for watchers. */
  readonly onChange: () => void;
}

/** Registers that the first page of a pass has, and every later one; of a single key no more than show that it is not there. */
const singleEntries = 2;
const firstEntries = 100;
const laterEntries = 1_000;

/** A pass waits with its next page while more keys than this are to be read by themselves. */
const openMax = 1_000;

/** How long the pages of a part may take. The members that were asked may be gone by then. */
const partMs = 2_000;

const nothing: Chosen = { accepted: zeroBallot, content: undefined };

/** How long the members may take to answer the first question, before the range is looked through without them. */
const timeoutMs = 300;

/** From one pass to the next where nothing tells of changes: at least, and without anybody who waits for it. */
const pauseMs = 50;
const pollMs = 1_000;

/** Learns what is chosen in one range, for all who watch it (R22). */
export class Follower {
  readonly range: KeyRange;
  readonly view: View;
  readonly #options: FollowerOptions;
  readonly #wakeup: Wakeup;
  /** Those whose pages the view is made of, each since when nothing that it told was missed. */
  #cover: ReadonlyMap<StoreId, number> | undefined;
  /** Told when everything was learned that had been acknowledged before, if that is still wanted. */
  #marks = new Map<() => void, () => boolean>();
  #isOver = false;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.range = options.range;
    this.view = new View(options.nextPosition);
    this.#wakeup = new Wakeup(options.clock);
  }

  /** Begins, and goes on until it is stopped. */
  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#isOver = true;
    this.#wakeup.wake();
  }

  /** Calls back once, when everything that was acknowledged before this is in the view. */
  mark(grant: () => void, isWanted: () => boolean): void {
    this.#marks.set(grant, isWanted);
    this.#wakeup.wake();
  }

  /** The members have told something that may matter. */
  look(): void {
    this.#wakeup.wake();
  }

  /** See {@link View.learn}. */
  learn(key: string, chosen: Chosen, askedAt: number): boolean {
    const { last } = this.view;
    const before = this.view.get(key)?.content;
    const isLearned = this.view.learn(key, chosen, askedAt);
    const known = this.view.get(key);
    if (known !== undefined && known.content !== before) this.#options.payloads.keep(known);
    if (this.view.last !== last) this.#options.onChange();
    return isLearned;
  }

  async #run(): Promise<void> {
    const { clock, finder } = this.#options;
    while (!this.#isOver) {
      const startedAtMs = clock.now();
      const marks = this.#marks;
      this.#marks = new Map();
      const isDone = this.#isCovered ? marks.size === 0 || (await this.#echo()) : await this.#pass();
      if (isDone && marks.size > 0) {
        await finder.settled((key) => isInRange(key, this.range));
        for (const grant of marks.keys()) grant();
      } else {
        // Watchers may come and go for as long as there is no quorum.
        for (const [grant, isWanted] of marks) if (isWanted()) this.#marks.set(grant, isWanted);
      }
      await this.#rest(clock.now() - startedAtMs);
    }
  }

  /** Waits until there is something to do; from one pass to the next about as long as the last one took. */
  async #rest(tookMs: number): Promise<void> {
    const { clock } = this.#options;
    const [endedAtMs, leastMs] = [clock.now(), Math.min(pollMs, Math.max(pauseMs, tookMs))];
    while (!this.#isOver) {
      if (this.#isCovered && this.#marks.size === 0) {
        await this.#wakeup.wait();
        continue;
      }
      if (this.#isCovered) return;
      const isAwaited = this.#marks.size > 0 || this.#options.streams.isPossible;
      const restMs = endedAtMs + (isAwaited ? leastMs : pollMs) - clock.now();
      if (restMs <= 0) return;
      await this.#wakeup.wait(restMs);
    }
  }

  /** Whether everything that was chosen since the last pass has been told, or will be. */
  get #isCovered(): boolean {
    return this.#hasAnswered(0);
  }

  /** Whether all of the cover have answered a question, and nothing was missed. */
  #hasAnswered(number: number): boolean {
    if (this.#cover === undefined) return false;
    for (const [store, run] of this.#cover) if (!this.#options.streams.isHeard(store, run, number)) return false;
    return true;
  }

  /**
   * Waits until every member of the cover has answered a question: then it has told what it accepted before. One of them
   * is in every quorum.
   */
  async #echo(): Promise<boolean> {
    const { streams } = this.#options;
    const number = streams.echo();
    while (!this.#isOver && this.#isCovered) {
      if (this.#hasAnswered(number)) return true;
      await this.#wakeup.wait();
    }
    return false;
  }

  /** Looks through the whole range, as soon as the members tell what they accept, if they know how to. */
  async #pass(): Promise<boolean> {
    const { streams, clock, number, passes } = this.#options;
    const endMs = clock.now() + timeoutMs;
    while (streams.isPossible && !streams.hasQuorum(number) && clock.now() < endMs && !this.#isOver) {
      await this.#wakeup.wait(endMs - clock.now());
    }
    return passes.run(() => this.#lookThrough());
  }

  /** Learns all that differs from what is known. */
  async #lookThrough(): Promise<boolean> {
    const { streams, lister, finder, clock, position, number } = this.#options;
    const runs = streams.hasQuorum(number) ? streams.runs(number) : undefined;
    // Whoever is asked for a page tells already: what it accepts behind the page is not missed.
    const among = runs && ((store: StoreId) => runs.has(store));
    const stores = new Set<StoreId>();
    const present = this.view.present().toSorted(compareKeys);
    let [after, seen] = [textBefore(this.range.from), 0];
    const first = isSingle(this.range) ? singleEntries : firstEntries;
    for (let entriesMax = first; !this.#isOver; entriesMax = laterEntries) {
      const askedAt = position();
      const passed = await lister
        .pass(this.range, { after, entriesMax, among }, clock.now() + partMs)
        .catch(() => undefined);
      if (passed === undefined) return false;
      for (const store of passed.stores) stores.add(store);
      seen = this.#learnPart(passed, { present, seen, askedAt });
      if (passed.upTo === undefined) {
        this.#cover = runs && new Map([...runs].filter(([store]) => stores.has(store)));
        return true;
      }
      after = passed.upTo;
      while (finder.size > openMax && !this.#isOver) await this.#wakeup.wait(pauseMs);
    }
    return false;
  }

  /** Learns one part of a pass. Of the keys that were present, those before `seen` were in earlier ones. */
  #learnPart(
    { found, upTo }: Passed,
    {
      present,
      seen,
      askedAt,
    }: { readonly present: readonly string[]; readonly seen: number; readonly askedAt: number },
  ): number {
    const { finder } = this.#options;
    const keys = new Set<string>();
    for (const { key, ballot, value } of found) {
      keys.add(key);
      const known = this.view.get(key);
      // Nobody has written it since that was chosen, whatever stores lack it, and in whichever epoch that was.
      if (known !== undefined && compareBallots(known.accepted, ballot) >= 0) continue;
      const content = value && contentOf(value);
      if (value === undefined || isHeld(content)) finder.read(key, ballot);
      else if (!this.learn(key, { accepted: ballot, content }, askedAt)) finder.read(key);
    }
    let index = seen;
    for (; index < present.length; index++) {
      const key = present[index] as string;
      if (upTo !== undefined && compareKeys(key, upTo) > 0) break;
      if (!keys.has(key) && !this.learn(key, nothing, askedAt)) finder.read(key);
    }
    return index;
  }
}
