import type { Semaphore } from "@quorate/primitives";
import { type StoreId, compareBallots, zeroBallot } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import type { WatchFilter } from "../api/watching.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { compareKeys, cursorBefore, isInRange, reservedEnd } from "../encoding/keys.ts";
import type { Lister } from "../list/lister.ts";
import type { PassResult, ScannedKey } from "../list/pass.ts";
import type { CommitDetector } from "./commit-detector.ts";
import type { MissedKeys } from "./missed-keys.ts";
import type { PayloadCache, ProposalCache } from "./payload-cache.ts";
import { isSingleKeyRange } from "./range-index.ts";
import { Staging } from "./staging.ts";
import type { Streams } from "./streams.ts";
import { type Chosen, View, isLocked, tryDecodeContent } from "./view.ts";
import { Wakeup } from "./wakeup.ts";

export interface RangeLearnerOptions extends Pick<Dependencies, "ignoreOperationError"> {
  readonly range: KeyRange;
  /** The number of the first subscription request that covers the range. */
  readonly number: number;
  readonly streams: Pick<
    Streams,
    "runs" | "hasAcknowledged" | "hasQuorum" | "isQuorumKnown" | "requestAcknowledgement"
  >;
  readonly commitDetector: Pick<CommitDetector, "read" | "readFromQuorum" | "waitUntilLearned" | "size">;
  readonly missedKeys: Pick<MissedKeys, "read">;
  readonly host: Pick<AcceptorHost, "cachedValueSize">;
  readonly lister: Pick<Lister, "scanQuorum">;
  readonly payloads: Pick<PayloadCache, "add">;
  readonly proposals: Pick<ProposalCache, "get">;
  readonly scanSlots: Semaphore;
  readonly clock: Clock;
  readonly filter?: WatchFilter | undefined;
  readonly nextPosition: () => number;
  readonly position: () => number;
  /** Called when there are new events for watchers. */
  readonly onChange: () => void;
  /** Called when the memory of the view or the staged states may have changed. It may stop the learner. */
  readonly onResize?: () => void;
  /** Requests one call of `wake` after the next response of a member. Otherwise only a gap causes one. */
  readonly onAwaitsResponse?: () => void;
}

/** The page sizes of a scan: for a single key, for the first page of a range, and for later pages. */
const singleEntries = 2;
const firstEntries = 100;
const laterEntries = 1_000;

/** A scan pauses while more than this many keys wait for individual reads. */
const unresolvedMax = 1_000;

/** The timeout for one page of a scan. The members that were asked may have left by then. */
const pageTimeoutMs = 2_000;

const absent: Chosen = { accepted: zeroBallot, content: undefined };

/** How long to wait for the members to acknowledge the subscription before scanning without it. */
const timeoutMs = 300;

/**
 * Without a subscription, the range is polled: the minimum pause between scans, and the pause when no watcher is
 * waiting.
 */
const pauseMs = 50;
const pollMs = 1_000;

/** Progress requests: each callback, with a check of whether it is still wanted. */
type ProgressRequests = Map<() => void, () => boolean>;

/** Learns the chosen values in one range, for all its watchers (R22). */
export class RangeLearner {
  readonly range: KeyRange;
  readonly filter: WatchFilter | undefined;
  readonly view: View;
  readonly staging: Staging;
  readonly #options: RangeLearnerOptions;
  readonly #wakeup: Wakeup;
  /**
   * The quorum of stores whose pages the view was built from, each with the id of its gap-free run of notifications.
   */
  #cover: ReadonlyMap<StoreId, number> | undefined;
  /** The progress requests that wait for the next barrier, the point at which all earlier writes have been learned. */
  #progressRequests: ProgressRequests = new Map();
  /**
   * The progress requests whose barrier has ended, and that wait until the states staged up to that barrier are
   * published.
   */
  #held: { readonly barrier: number; readonly progressRequests: ProgressRequests }[] = [];
  #isSynced = false;
  #isStopped = false;

  constructor(options: RangeLearnerOptions) {
    this.#options = options;
    this.range = options.range;
    this.filter = options.filter;
    this.view = new View(options.nextPosition, options.filter);
    this.staging = new Staging({ ...options, view: this.view, isBypassed: isSingleKeyRange(options.range) });
    this.#wakeup = new Wakeup(options.clock);
  }

  /** Whether the initial contents of the range have been learned. */
  get isSynced(): boolean {
    return this.#isSynced;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Follows the range until `stop` is called. */
  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.staging.stop();
    this.view.clear();
    this.#wakeup.wake();
  }

  /** Calls `grant` once all writes acknowledged before this call are in the view. */
  requestProgress(grant: () => void, isWanted: () => boolean): void {
    this.#progressRequests.set(grant, isWanted);
    this.#wakeup.wake();
  }

  /** Wakes the learner after a notification from the members. */
  wake(): void {
    this.#wakeup.wake();
  }

  /** Records the chosen value of a key. See {@link Staging.learn}. */
  learn(key: string, chosen: Chosen, requestedAt: number): boolean {
    if (this.#isStopped) return true;
    const { last } = this.view;
    const isLearned = this.staging.learn(key, chosen, requestedAt);
    if (!this.staging.isEmpty) this.#wakeup.wake();
    if (this.view.last !== last) this.#options.onChange();
    this.#options.onResize?.();
    return isLearned;
  }

  /**
   * Each iteration is a barrier: when it ends, every write committed before it began has been learned or overwritten.
   */
  async #run(): Promise<void> {
    const { clock, commitDetector } = this.#options;
    while (!this.#isStopped) {
      const startedAtMs = clock.now();
      const progressRequests = this.#progressRequests;
      this.#progressRequests = new Map();
      const barrier = this.staging.beginBarrier();
      const isCovered = this.#isCovered;
      const isDone = isCovered ? await this.#waitForCoverAcknowledgement() : await this.#subscribeAndScan();
      if (isDone) {
        // Without gap-free notifications, read the keys immediately: a slow barrier is likely to miss another write,
        // which holds the staged transactions back again (R32).
        await commitDetector.waitUntilLearned((key) => isInRange(key, this.range), !isCovered);
        this.#finishBarrier(barrier, progressRequests);
      } else {
        // Drop abandoned requests, which would otherwise accumulate while there is no quorum.
        for (const [grant, isWanted] of progressRequests) if (isWanted()) this.#progressRequests.set(grant, isWanted);
      }
      await this.#waitForWork(clock.now() - startedAtMs);
    }
  }

  /** Ends a barrier: publishes the complete transactions, and grants the progress requests that waited for them. */
  #finishBarrier(barrier: number, progressRequests: ProgressRequests): void {
    const { last } = this.view;
    const oldest = this.staging.endBarrier(barrier);
    if (this.view.last !== last) this.#options.onChange();
    this.#held = [...this.#held, { barrier, progressRequests }].filter((held) => {
      for (const [grant, isWanted] of held.progressRequests) {
        if (held.barrier < oldest) grant();
        else if (!isWanted()) held.progressRequests.delete(grant);
      }
      return held.barrier >= oldest && held.progressRequests.size > 0;
    });
    this.#isSynced = true;
    this.#options.onResize?.();
  }

  /** Whether a progress request or an unpublished transaction waits for the learner to catch up. */
  get #isAwaited(): boolean {
    return this.#progressRequests.size > 0 || !this.staging.isEmpty;
  }

  /** Waits until there is work. The pause between two scans is about as long as the last scan. */
  async #waitForWork(tookMs: number): Promise<void> {
    const { clock } = this.#options;
    const [endedAtMs, leastMs] = [clock.now(), Math.min(pollMs, Math.max(pauseMs, tookMs))];
    while (!this.#isStopped) {
      if (this.#isCovered && !this.#isAwaited) {
        await this.#wakeup.wait();
        continue;
      }
      if (this.#isCovered) return;
      const isAwaited = this.#isAwaited || this.#options.streams.isQuorumKnown;
      const remainingMs = endedAtMs + (isAwaited ? leastMs : pollMs) - clock.now();
      if (remainingMs <= 0) return;
      await this.#waitForResponse(remainingMs);
    }
  }

  #waitForResponse(timeoutMs?: number): Promise<void> {
    this.#options.onAwaitsResponse?.();
    return this.#wakeup.wait(timeoutMs);
  }

  /** Whether every value chosen since the last scan has been or will be reported. */
  get #isCovered(): boolean {
    return this.#hasScanQuorumAcked(0);
  }

  /**
   * Whether all stores that the last scan read have acknowledged this subscription request, without a notification gap.
   */
  #hasScanQuorumAcked(number: number): boolean {
    if (this.#cover === undefined) return false;
    for (const [store, run] of this.#cover)
      if (!this.#options.streams.hasAcknowledged(store, run, number)) return false;
    return true;
  }

  /**
   * Waits until every store that the last scan read has acknowledged a new request, and has thus reported its earlier
   * accepts. These stores intersect every quorum.
   */
  async #waitForCoverAcknowledgement(): Promise<boolean> {
    const { streams } = this.#options;
    const number = streams.requestAcknowledgement();
    while (!this.#isStopped && this.#isCovered) {
      if (this.#hasScanQuorumAcked(number)) return true;
      await this.#waitForResponse();
    }
    return false;
  }

  /** Scans the whole range, after subscribing to the members. */
  async #subscribeAndScan(): Promise<boolean> {
    const { streams, clock, number, scanSlots } = this.#options;
    const endMs = clock.now() + timeoutMs;
    while (streams.isQuorumKnown && !streams.hasQuorum(number) && clock.now() < endMs && !this.#isStopped) {
      await this.#waitForResponse(endMs - clock.now());
    }
    if (!isSingleKeyRange(this.range)) return scanSlots.run(() => this.#scanRange());
    return scanSlots.run(async () => (await this.#readSingleKey()) || this.#scanRange());
  }

  /**
   * Learns the range's only key with a quorum read, which the stores serve from their register caches. A scan would open
   * an iterator on each. Resolves with false unless subscribed stores agree on an unlocked value.
   */
  async #readSingleKey(): Promise<boolean> {
    const { streams, commitDetector, host, clock, position, number } = this.#options;
    if (this.#isStopped || !streams.hasQuorum(number)) return false;
    const [key, runs, requestedAt] = [this.range.from, streams.runs(number), position()];
    // Unlike a scan, a read does not skip reserved keys, and has every store send a value that is not cached here.
    if (compareKeys(key, reservedEnd) <= 0 || host.cachedValueSize(key) === undefined) return false;
    const stores: StoreId[] = [];
    const onResponse = (store: StoreId, counts: boolean) => void (counts && stores.push(store));
    const chosen = await commitDetector
      .readFromQuorum(key, clock.now() + pageTimeoutMs, { onResponse })
      .catch(this.#options.ignoreOperationError);
    // A store that was not subscribed may accept a value after its response, and never report it.
    if (!stores.every((store) => runs.has(store))) return false;
    if (chosen === undefined || isLocked(chosen.content) || !this.learn(key, chosen, requestedAt)) return false;
    this.#cover = new Map([...runs].filter(([store]) => stores.includes(store)));
    return true;
  }

  /** Scans the range, and learns every difference from the view. */
  async #scanRange(): Promise<boolean> {
    const { streams, lister, commitDetector, missedKeys, clock, position, number } = this.#options;
    const runs = streams.hasQuorum(number) ? streams.runs(number) : undefined;
    // Scan only subscribed stores, so that accepts after a page are not missed.
    const among = runs && ((store: StoreId) => runs.has(store));
    const stores = new Set<StoreId>();
    const present = this.staging.keys().toSorted(compareKeys);
    let [after, nextIndex] = [cursorBefore(this.range.from), 0];
    const first = isSingleKeyRange(this.range) ? singleEntries : firstEntries;
    for (let entriesMax = first; !this.#isStopped; entriesMax = laterEntries) {
      const requestedAt = position();
      const page = await lister
        .scanQuorum(this.range, { after, entriesMax, among }, clock.now() + pageTimeoutMs)
        .catch(this.#options.ignoreOperationError);
      if (page === undefined || this.#isStopped) return false;
      for (const store of page.stores) stores.add(store);
      const missed: ScannedKey[] = [];
      nextIndex = this.#learnScannedPage(page, present, nextIndex, requestedAt, missed);
      if (missed.length > 0) {
        const responsive = () => [...streams.runs(number).keys()];
        await missedKeys.read(missed, { stores: page.stores, responsive, isStopped: () => this.#isStopped });
      }
      if (page.upTo === undefined) {
        this.#cover = runs && new Map([...runs].filter(([store]) => stores.has(store)));
        return true;
      }
      after = page.upTo;
      while (commitDetector.size > unresolvedMax && !this.#isStopped) await this.#wakeup.wait(pauseMs);
    }
    return false;
  }

  /**
   * Learns one page of a scan, and returns the index in `present` at which the next page starts. The keys before
   * `nextIndex` belonged to earlier pages. The keys that some store has missed are added to `missed` instead.
   */
  #learnScannedPage(
    { found, upTo, stores }: PassResult,
    present: readonly string[],
    nextIndex: number,
    requestedAt: number,
    missed: ScannedKey[],
  ): number {
    const { commitDetector } = this.#options;
    const keys = new Set<string>();
    for (const scanned of found) {
      const { key, ballot, value, holders = stores } = scanned;
      keys.add(key);
      const known = this.staging.latestStateOf(key);
      // The key has not been written since the known value was chosen, in whichever epoch, even if some stores lack it.
      if (known !== undefined && compareBallots(known.accepted, ballot) >= 0) continue;
      const content = value && tryDecodeContent(value);
      if (holders.length < stores.length) missed.push(scanned);
      else if (value === undefined || isLocked(content)) commitDetector.read(key, ballot);
      else if (!this.learn(key, { accepted: ballot, content }, requestedAt)) commitDetector.read(key);
    }
    let index = nextIndex;
    for (; index < present.length; index++) {
      const key = present[index] as string;
      if (upTo !== undefined && compareKeys(key, upTo) > 0) break;
      if (!keys.has(key) && !this.learn(key, absent, requestedAt)) commitDetector.read(key);
    }
    return index;
  }
}
