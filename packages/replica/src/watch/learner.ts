import { Timer, Semaphore } from "@quorate/primitives";
import { type Ballot, compareBallots } from "@quorate/synod";
import { OperationError, notAppliedError } from "../api/error.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Watch, WatchFilter, WatchQuery } from "../api/watching.ts";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import { type Content, hasTransactionState, hasLastTransaction } from "../encoding/envelope.ts";
import { DeliveryPacer } from "./delivery-pacer.ts";
import { RangeLearner, type RangeLearnerOptions } from "./range-learner.ts";
import { MissedKeys } from "./missed-keys.ts";
import { PayloadCache, ProposalCache } from "./payload-cache.ts";
import { RangeIndex, coveringRangeOf, isSingleKeyRange } from "./range-index.ts";
import { CommitDetector, type CommitDetectorOptions } from "./commit-detector.ts";
import type { SharedStreams, StreamsShare } from "./shared-streams.ts";
import { type Chosen, type KeyState, isLocked, isSameContent, textBytesOf, tryDecodeContent } from "./view.ts";
import { type RangeUsage, WatchBudget } from "./watch-budget.ts";
import { Watcher } from "./watcher.ts";
import type { SettlerOptions } from "../ranges/settler.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface LearnerOptions
  extends Pick<CommitDetectorOptions, "phases" | "ballots" | "waitForUnlock" | "ignoreOperationError">,
    SettlerOptions,
    Pick<RangeLearnerOptions, "lister">,
    Pick<Dependencies, "process"> {
  readonly proposer: CommitDetectorOptions["proposer"] & SettlerOptions["proposer"];
  readonly sharedStreams: Pick<SharedStreams, "join">;
  /** Throws if this node may not serve clients any more. */
  readonly checkServing: () => void;
  /** See `ReplicaOptions.watchBytesMax`. */
  readonly watchBytesMax?: (() => number) | undefined;
}

/** A range that is or was recently watched, with its watchers. */
interface WatchedRange {
  /** Included in every position, so that a position is valid only for this range. */
  readonly id: number;
  readonly name: string;
  readonly rangeLearner: RangeLearner;
  readonly watchers: Set<Watcher>;
}

/** How long a range stays subscribed after its last watcher leaves, in case the watcher reconnects. */
const lingerMs = 30_000;

/** The maximum number of ranges without watchers. Short watches of distinct keys would otherwise accumulate. */
const lingeringMax = 1_000;

/** Narrowing the subscription visits every range, so it is delayed by this much for each of them. */
const narrowingMsPerRange = 0.5;

/** The interval of unsolicited progress events. */
const progressIntervalMs = 5_000;

/** The maximum number of ranges scanned at once. A membership change requires rescanning all of them. */
const concurrentScansMax = 32;

const mebibyte = 1024 * 1024;
const defaultBytesMax = 1024 * mebibyte;

/** The share of the memory for ranges and watchers. The caches and the events in delivery get the rest. */
const rangeShare = 7 / 8;

/** The heap of an empty range, of a watcher with the server's state for it, and of a key whose value is being determined. */
const rangeBytes = 5_500;
const watcherBytes = 4_000;
const unresolvedBytes = 500;

/** Fewer deleted keys than this are not worth resetting the watches of a range. */
const bloatedMin = 100;

/**
 * Delivers chosen values to watchers (R22). Each distinct range has one `RangeLearner`, and all share one subscription
 * per member.
 */
export class Learner {
  readonly #options: LearnerOptions;
  readonly #streams: StreamsShare;
  readonly #commitDetector: CommitDetector;
  readonly #missedKeys: MissedKeys;
  readonly #budget: WatchBudget;
  readonly #pacer: DeliveryPacer;
  readonly #payloads: PayloadCache;
  readonly #proposals: ProposalCache;
  readonly #scanSlots: Semaphore;
  readonly #watched = new Map<string, WatchedRange>();
  readonly #index = new RangeIndex<RangeLearner>();
  readonly #changed = new Set<WatchedRange>();
  /** The ranges without watchers, oldest first, each with the function that cancels its end. */
  readonly #lingering = new Map<WatchedRange, () => void>();
  /** Every new watch causes responses, which must not wake the thousands of ranges that may be idle. */
  readonly #awaitingResponse = new Set<RangeLearner>();
  /** The watchers that get periodic progress events. */
  readonly #periodic = new Set<Watcher>();
  /** A range that covers all watched ranges. */
  #coveringRange: KeyRange | undefined;
  readonly #narrowingTimer: Timer;
  #position = 0;
  #lastId = 0;
  #isWakeupDue = false;
  #hasResponse = false;
  #hasGap = false;
  readonly #progressTimer: Timer;

  constructor(options: LearnerOptions) {
    this.#options = options;
    const { clock, watchBytesMax = () => defaultBytesMax } = options;
    this.#scanSlots = new Semaphore(unsizedReadsMax(options.limits, concurrentScansMax));
    this.#payloads = new PayloadCache(Math.min(64 * mebibyte, watchBytesMax() / 16));
    this.#proposals = new ProposalCache(Math.min(16 * mebibyte, watchBytesMax() / 32));
    this.#pacer = new DeliveryPacer(clock, Math.min(4 * mebibyte, watchBytesMax() / 32));
    this.#budget = new WatchBudget({
      clock,
      bytesMax: () => rangeShare * watchBytesMax(),
      sharedBytes: () => unresolvedBytes * this.#commitDetector.size,
      evict: (name, error) => this.#failRange(this.#watched.get(name) as WatchedRange, error),
    });
    this.#progressTimer = new Timer(options.clock, () => this.#sendPeriodicProgress());
    this.#narrowingTimer = new Timer(options.clock, () => this.#narrowSubscription());
    const learning: CommitDetectorOptions = {
      ...options,
      position: () => this.#position,
      isUnseen: (key, ballot) => this.#isUnseen(key, ballot),
      learn: (key, chosen, requestedAt) => this.#learn(key, chosen, requestedAt),
    };
    this.#commitDetector = new CommitDetector(learning);
    this.#missedKeys = new MissedKeys({ ...learning, ...options, commitDetector: this.#commitDetector });
    this.#streams = options.sharedStreams.join({
      onAcceptReported: (store, key, ballot) => this.#commitDetector.onAcceptReported(store, key, ballot),
      onChange: (hasGap) => this.#scheduleWakeup(hasGap ? "gap" : "response"),
    });
    options.currentConfiguration.onAdopted(() => this.#onConfigurationChange());
  }

  get memory(): WatchBudget["usage"] {
    return this.#budget.usage;
  }

  /** Starts a watch on a key range. See `Replica.watch`. */
  watch({ from, end, keysOnly = false, after, filter, isQuiet = false, waitForSpace, reserve }: WatchQuery): Watch {
    if (!from.isWellFormed() || end?.isWellFormed() === false) {
      throw notAppliedError("INVALID_ARGUMENT", "the bounds of a key range must be well-formed Unicode");
    }
    const name = rangeKeyOf({ range: { from, end }, filter });
    const existing = this.#watched.get(name);
    // A proposed deletion takes memory, but is otherwise counted only when the range next learns a value.
    if (existing !== undefined) this.#updateUsage(existing);
    this.#budget.admit(name, watcherBytes + (this.#watched.has(name) ? 0 : emptyRangeBytesOf(name)));
    const watched = this.#watched.get(name) ?? this.#startRange(name, { from, end }, filter);
    this.#lingering.get(watched)?.();
    this.#lingering.delete(watched);
    const { process } = this.#options;
    const formatPosition = (position: number) => `${process}.${watched.id}.${position}`;
    const watcher = new Watcher({
      rangeLearner: watched.rangeLearner,
      keysOnly,
      waitForSpace,
      reserve,
      pacer: this.#pacer,
      after: after === undefined ? 0 : parsePosition(after, formatPosition, this.#position),
      formatPosition,
      loadPayload: (state) => this.#loadPayload(watched.rangeLearner, state),
      onClose: (closed) => this.#onWatcherClosed(watched, closed),
    });
    watched.watchers.add(watcher);
    if (!isQuiet) this.#periodic.add(watcher);
    this.#progressTimer.start(progressIntervalMs);
    this.#updateUsage(watched);
    return watcher;
  }

  /** Called for each value that the local store is asked to accept. `previous` is the one that a transaction replaces. */
  onProposed(key: string, ballot: Ballot, value: Uint8Array, previous?: Uint8Array): void {
    if (this.#coveringRange === undefined || !(hasLastTransaction(value) || hasTransactionState(value))) return;
    const rangeLearners = this.#index.valuesFor(key).filter(({ range }) => !isSingleKeyRange(range));
    const content = rangeLearners.length === 0 ? undefined : tryDecodeContent(value);
    if (content === undefined) return;
    // A transaction replaces the content that it has locked, or the one that its proposal names (M8).
    const replaced = isLocked(content) ? content : previous && tryDecodeContent(previous);
    if (replaced !== undefined) this.#proposals.add(key, replaced);
    for (const { staging } of rangeLearners) staging.onProposed(key, ballot, content);
  }

  /** A tombstone that names a transaction must be learned before it is collected (R32), and no accept may report it. */
  onTombstonePrepared(key: string, accepted: Ballot, value: Uint8Array): void {
    if (this.#coveringRange === undefined) return;
    this.onProposed(key, accepted, value);
    if (this.#index.valuesFor(key).some(({ staging }) => staging.awaitsDeletion(key))) this.#commitDetector.read(key);
  }

  /** Fails all watches, so that their clients resume on another node. */
  stop(reason: OperationError): void {
    this.#failAllWatches(reason);
    this.#commitDetector.stop();
  }

  #failAllWatches(reason: OperationError): void {
    for (const watched of this.#watched.values()) this.#failRange(watched, reason);
  }

  #failRange(watched: WatchedRange, reason: OperationError): void {
    this.#dropRange(watched);
    for (const watcher of watched.watchers) watcher.fail(reason);
  }

  #updateUsage(watched: WatchedRange): void {
    if (!watched.rangeLearner.isStopped) this.#budget.update(watched.name, usageOf(watched));
  }

  #onConfigurationChange(): void {
    if (this.#watched.size === 0) return;
    try {
      this.#options.checkServing();
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      this.#failAllWatches(error);
    }
  }

  #startRange(name: string, range: KeyRange, filter: WatchFilter | undefined): WatchedRange {
    this.#coveringRange = this.#coveringRange === undefined ? range : coveringRangeOf(this.#coveringRange, range);
    const rangeLearner: RangeLearner = new RangeLearner({
      ...this.#options,
      range,
      filter,
      number: this.#streams.subscribe(this.#coveringRange),
      streams: this.#streams,
      commitDetector: this.#commitDetector,
      missedKeys: this.#missedKeys,
      payloads: this.#payloads,
      proposals: this.#proposals,
      scanSlots: this.#scanSlots,
      position: () => this.#position,
      nextPosition: () => ++this.#position,
      onResize: () => this.#updateUsage(watched),
      onAwaitsResponse: () => this.#awaitingResponse.add(rangeLearner),
      onChange: () => {
        this.#changed.add(watched);
        this.#scheduleWakeup("events");
      },
    });
    const watched: WatchedRange = { id: ++this.#lastId, name, rangeLearner, watchers: new Set() };
    this.#watched.set(name, watched);
    this.#index.add(range, rangeLearner);
    rangeLearner.start();
    return watched;
  }

  #onWatcherClosed(watched: WatchedRange, watcher: Watcher): void {
    watched.watchers.delete(watcher);
    this.#periodic.delete(watcher);
    this.#updateUsage(watched);
    if (watched.watchers.size > 0 || watched.rangeLearner.isStopped) return;
    this.#lingering.get(watched)?.();
    const cancelEnd = this.#options.clock.after(lingerMs, () => this.#dropRange(watched));
    const [oldest] = this.#lingering.set(watched, cancelEnd).keys();
    if (oldest !== undefined && this.#lingering.size > lingeringMax) this.#dropRange(oldest);
  }

  #dropRange(watched: WatchedRange): void {
    const { rangeLearner } = watched;
    this.#lingering.get(watched)?.();
    rangeLearner.stop();
    this.#changed.delete(watched);
    this.#lingering.delete(watched);
    this.#awaitingResponse.delete(rangeLearner);
    if (!this.#watched.delete(watched.name)) return;
    this.#budget.remove(watched.name);
    this.#index.remove(rangeLearner.range, rangeLearner);
    if (this.#watched.size > 0) return this.#narrowingTimer.start(Math.floor(this.#watched.size * narrowingMsPerRange));
    this.#coveringRange = undefined;
    this.#streams.narrow(undefined);
    this.#commitDetector.clear();
    this.#proposals.clear();
    this.#progressTimer.cancel();
    this.#narrowingTimer.cancel();
  }

  /** Narrows the subscription to the remaining ranges, of which there is at least one. */
  #narrowSubscription(): void {
    this.#coveringRange = [...this.#watched.values()]
      .map(({ rangeLearner }) => rangeLearner.range)
      .reduce(coveringRangeOf);
    this.#streams.narrow(this.#coveringRange);
  }

  /** Wakes watchers and range learners once per tick. After a gap, any range may need a new scan. */
  #scheduleWakeup(cause: "events" | "response" | "gap"): void {
    this.#hasResponse ||= cause === "response";
    this.#hasGap ||= cause === "gap";
    if (this.#isWakeupDue) return;
    this.#isWakeupDue = true;
    this.#options.clock.defer(() => {
      const changed = [...this.#changed];
      const watched = this.#hasGap ? this.#watched.values() : [];
      const awaiting = this.#hasResponse ? [...this.#awaitingResponse] : [];
      if (this.#hasResponse) this.#awaitingResponse.clear();
      this.#changed.clear();
      [this.#isWakeupDue, this.#hasResponse, this.#hasGap] = [false, false, false];
      for (const { watchers } of changed) for (const watcher of watchers) watcher.wakeUp();
      for (const { rangeLearner } of watched) rangeLearner.wake();
      for (const rangeLearner of awaiting) rangeLearner.wake();
    });
  }

  #sendPeriodicProgress(): void {
    for (const watcher of this.#periodic) watcher.schedulePeriodicProgress();
    this.#progressTimer.start(progressIntervalMs);
    // The limit can fall, and unresolved keys can accumulate, while no range changes.
    this.#budget.enforce();
  }

  #isUnseen(key: string, ballot: Ballot): boolean {
    return this.#index.valuesFor(key).some(({ staging }) => {
      const known = staging.latestStateOf(key);
      return known === undefined || compareBallots(known.accepted, ballot) < 0;
    });
  }

  #learn(key: string, chosen: Chosen, requestedAt: number): boolean {
    return this.#index
      .valuesFor(key)
      .map((rangeLearner) => rangeLearner.learn(key, chosen, requestedAt))
      .every(Boolean);
  }

  /** Loads a payload from the local store if it has the same revision, and otherwise with a quorum read. */
  async #loadPayload(rangeLearner: RangeLearner, state: KeyState): Promise<Uint8Array | undefined> {
    const { key, at } = state;
    const { host } = this.#options;
    const payloadOf = (content: Content | undefined) =>
      content && isSameContent(content, state.content) ? content.payload : undefined;
    let payload = await host
      .loadRegister(key)
      .then((register) => payloadOf(register?.value && tryDecodeContent(register.value)));
    while (state.at === at && !rangeLearner.isStopped) {
      payload ??= state.content.payload;
      if (payload !== undefined) return payload;
      // It is taken from the read, because other payloads can evict it from the cache first, every time.
      payload = payloadOf((await this.#commitDetector.readValue(key))?.content);
      // The payload has been overwritten by a transaction that is not published yet.
      if (payload === undefined) await rangeLearner.staging.waitUntilPublished(key);
    }
    return undefined;
  }
}

function usageOf({ name, watchers, rangeLearner: { view, staging, isSynced } }: WatchedRange): RangeUsage {
  const bytes = emptyRangeBytesOf(name) + watcherBytes * watchers.size + view.bytes + staging.bytes;
  if (watchers.size === 0) return { bytes, state: "idle" };
  if (!isSynced) return { bytes, state: "starting" };
  // The watchers come back, so evicting a range that consists mostly of them would gain nothing.
  const isBloated = view.surplusDeletions >= bloatedMin && 2 * view.bytes > bytes;
  return { bytes, state: isBloated ? "bloated" : "serving" };
}

function emptyRangeBytesOf(name: string): number {
  return rangeBytes + 3 * textBytesOf(name);
}

/**
 * Returns the map key for a range and its filter. An unpaired surrogate is a safe separator, because no key contains
 * one.
 */
function rangeKeyOf({ range: { from, end }, filter }: Pick<RangeLearner, "range" | "filter">): string {
  const range = end === undefined ? from : `${from}\ud800${end}`;
  return filter === undefined ? range : `${range}\ud801${filter.name}`;
}

/** Parses a position. Returns undefined unless this process issued it for this range. */
function parsePosition(text: string, formatPosition: (position: number) => string, last: number): number | undefined {
  const position = Number(text.slice(text.lastIndexOf(".") + 1));
  return position <= last && formatPosition(position) === text ? position : undefined;
}
