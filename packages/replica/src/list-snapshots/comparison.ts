import type { Ballot, StoreId } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isTombstone } from "../encoding/envelope.ts";
import { compareKeys, keyAfter } from "../encoding/keys.ts";
import { hasLock } from "../transactions/lock-resolver.ts";
import type { Wakeup } from "../watch/wakeup.ts";
import type { KeyRanges } from "../list/key-ranges.ts";
import type { Lister } from "../list/lister.ts";
import type { ScannedKey } from "../list/pass.ts";
import { CommonState } from "./common-state.ts";
import type { MemoryShare } from "./memory.ts";
import { StalledKeys, type StalledKeysOptions, type StalledKeysOwner } from "./stalled-keys.ts";
import type { SubscribedQuorum, SubscribedQuorumOptions } from "./subscribed-quorum.ts";
import { UnsettledKeys, unsettledBytesOf } from "./unsettled-keys.ts";
import type { View } from "./view.ts";
import type { Views } from "./views.ts";

export interface ComparisonOptions extends StalledKeysOptions, Pick<SubscribedQuorumOptions, "streams"> {
  readonly host: Pick<Dependencies["host"], "cachedRegisterOf" | "seenBatchesOf">;
  readonly peers: Pick<Dependencies["peers"], "processOf" | "queueMovedAtMs">;
  readonly lister: Pick<Lister, "scanOrSkip">;
  readonly views: Pick<Views, "open" | "advance">;
  readonly memory: MemoryShare;
  /** Runs the scan of one page in its turn, because each holds the page's values. */
  readonly inTurn: <Result>(scan: () => Promise<Result>) => Promise<Result>;
}

/** The lists that a comparison serves. */
export interface ComparisonOwner extends Pick<StalledKeysOwner, "isAwaited"> {
  /** Woken when no key is unsettled any more, or the comparison ends. */
  readonly wakeup: Wakeup;
}

/** A view that has been fixed, and the acknowledgements that would confirm it. */
interface Attempt {
  readonly number: number;
  isSpoiled: boolean;
}

const pageEntriesMin = 100;
const pageEntriesMax = 1_000;

/** The scan waits while more of the keys that it found are unsettled. */
const scannedMax = 1_000;

/** A search for a common state starts again after this many round trips, because a repeated report can block it. */
const searchTrips = 4;

/**
 * Compares some keys among the stores of one quorum, and finds the points in time at which all hold the same registers
 * (L1 to L4, L9). It ends for good if it misses a notification or a store fails.
 */
export class Comparison {
  readonly quorum: SubscribedQuorum;
  /** The compared keys. The scan narrows them when it has found as many as are wanted. */
  keys: KeyRanges;
  /** The number of keys that the scan has passed. */
  compared = 0;
  /** When the scan last advanced, or a difference that it found was resolved. */
  advancedAtMs: number = Number.NEGATIVE_INFINITY;
  /** When a store last reported an accept. */
  reportedAtMs: number = Number.NEGATIVE_INFINITY;
  /** The stores because of which the comparison has ended. */
  unfit: readonly StoreId[] = [];
  readonly #options: ComparisonOptions;
  readonly #wakeup: Wakeup;
  readonly #unsettled: UnsettledKeys;
  readonly #stalled: StalledKeys;
  /** The lowest key that may be live. A queue can have far more tombstones before it than keys after it. */
  #firstUsed: string | undefined;
  #attempt: Attempt | undefined;
  #search: CommonState | undefined;
  /** The time that the scan has taken so far. */
  #scanMs = 0;
  #isEnded = false;

  constructor(options: ComparisonOptions, quorum: SubscribedQuorum, keys: KeyRanges, owner: ComparisonOwner) {
    const { wakeup, isAwaited } = owner;
    this.#options = options;
    this.#wakeup = wakeup;
    this.quorum = quorum;
    this.keys = keys;
    const isTrusted = (ballot: Ballot) => quorum.isTrusted(ballot);
    this.#unsettled = new UnsettledKeys({ stores: quorum.stores.length, isTrusted, memory: options.memory });
    this.#stalled = new StalledKeys(options, {
      quorum,
      isAwaited,
      patienceMs: () => this.patienceMs,
      unsettled: this.#unsettled,
      onHeld: (stores, key, ballot, value) => this.#record(stores, key, ballot, value),
      onAttempted: (entry) => {
        if (entry.isScanned && this.#unsettled.get(entry.key) !== entry) this.advancedAtMs = options.clock.now();
        wakeup.wake();
      },
      onUnfit: (stores) => this.end(stores),
    });
  }

  get isRunning(): boolean {
    return !this.#isEnded && this.quorum.isIntact;
  }

  /** How long to wait for a store before trying others. Waiting is cheaper than a restart until it has taken as long. */
  get patienceMs(): number {
    return Math.max(this.quorum.silenceMs, this.#scanMs);
  }

  get isSettled(): boolean {
    return this.#unsettled.size === 0;
  }

  /** Whether a key has waited this long for its stores. Pausing the writes does not help then. */
  isStuckFor(durationMs: number): boolean {
    return this.#stalled.isStuckFor(durationMs);
  }

  end(unfit: readonly StoreId[] = []): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.unfit = unfit;
    this.#stalled.stop();
    for (const entry of this.#unsettled.values()) this.#unsettled.forget(entry);
    this.#endSearch();
    this.#wakeup.wake();
  }

  /** Ends the comparison, so that the next one has the nearest quorum, or other peers than these. */
  endWithPeers(): void {
    this.end(this.quorum.stores.filter((store) => store !== this.#options.self));
  }

  /** A store has durably accepted a ballot. The local store also supplies the value. */
  onAccepted(store: StoreId, key: string, ballot: Ballot, value?: Uint8Array): void {
    if (this.#isEnded || !this.quorum.stores.includes(store) || !this.keys.has(key)) return;
    this.reportedAtMs = this.#options.clock.now();
    const attempt = this.#attempt;
    if (attempt !== undefined && !this.quorum.hasAcknowledged(store, attempt.number)) {
      attempt.isSpoiled = true;
      this.#wakeup.wake();
    }
    this.#record([store], key, ballot, value);
    this.#search?.add(store, { key, ballot, value });
    const { memory } = this.#options;
    if (this.#search !== undefined && memory.free < memory.bytesMax / 4) this.endWithPeers();
    else if (memory.free < 0) this.end();
  }

  /** A store has reported all its accepts up to this batch, and no others. */
  onReportedUpTo(store: StoreId, batch: number): void {
    const search = this.#search;
    if (search === undefined) return;
    const { isRecent } = search;
    search.endStep(store, batch);
    if (search.isFound || search.isRecent !== isRecent) this.#wakeup.wake();
  }

  #record(stores: readonly StoreId[], key: string, ballot: Ballot, value: Uint8Array | undefined): void {
    if (this.#isEnded || !this.keys.has(key)) return;
    const { self, clock } = this.#options;
    this.#markUsed(key);
    // The local store does not count for a locked value, so the key stays unsettled until it is unlocked (L3).
    const holders = stores.includes(self) && hasLock(value) ? stores.filter((store) => store !== self) : stores;
    this.#unsettled.report(key, ballot, holders, clock.now());
    if (!stores.includes(self)) this.#recordCached(key);
    if (this.isSettled) this.#wakeup.wake();
    else this.#stalled.watch();
  }

  /** The local store may have accepted the ballot before the key became unsettled. */
  #recordCached(key: string): void {
    const { self, host } = this.#options;
    const local = this.#unsettled.get(key)?.holders.includes(self) === false ? host.cachedRegisterOf(key) : undefined;
    if (local?.value !== undefined) this.#record([self], key, local.accepted, local.value);
  }

  #markUsed(key: string): void {
    if (this.#firstUsed === undefined || compareKeys(key, this.#firstUsed) < 0) this.#firstUsed = key;
  }

  /** Scans the keys, or only as far as the first `wanted` that may be live. Stops early if `isWanted` returns false. */
  async scan(wanted: number, isWanted: () => boolean): Promise<void> {
    await this.#scan(wanted, isWanted);
    this.#unsettled.setAwaitsPage(false);
  }

  async #scan(wanted: number, isWanted: () => boolean): Promise<void> {
    const { memory, clock } = this.#options;
    const startedAtMs = clock.now();
    let missing = wanted;
    for (let from = this.keys.firstFrom(""); from !== undefined && this.isRunning;) {
      if (!isWanted()) return this.end();
      if (this.#unsettled.scanned > 0 && (this.#unsettled.scanned > scannedMax || memory.free < memory.bytesMax / 2)) {
        await this.#wakeup.wait(this.quorum.silenceMs);
        continue;
      }
      this.#unsettled.setAwaitsPage(true);
      const page = await this.#scanPage(
        from,
        Math.max(pageEntriesMin, Math.min(pageEntriesMax, missing + this.compared)),
      );
      if (page === undefined) return;
      let { upTo } = page;
      for (const scanned of page.found) {
        if (!this.keys.has(scanned.key)) continue;
        if (this.#recordScanned(scanned) && --missing === 0) return this.#narrow(keyAfter(scanned.key));
        // The rest of the page is scanned again when the differences so far have been resolved.
        if (this.#unsettled.scanned === 0 || memory.free - unsettledBytesOf(scanned.key) > memory.bytesMax / 4)
          continue;
        upTo = scanned.key;
        break;
      }
      this.advancedAtMs = clock.now();
      this.#scanMs = this.advancedAtMs - startedAtMs;
      from = upTo === undefined ? undefined : this.keys.firstFrom(keyAfter(upTo));
    }
  }

  /** Resolves with undefined, and ends the comparison, unless every store of the quorum supplies its page. */
  async #scanPage(from: string, entriesMax: number): Promise<Awaited<ReturnType<Lister["scanOrSkip"]>> | undefined> {
    const { lister, clock, inTurn, ignoreOperationError } = this.#options;
    const { stores } = this.quorum;
    const request = { entriesMax, maySkip: true, needsAll: true, among: (store: StoreId) => stores.includes(store) };
    const scan = () => lister.scanOrSkip({ ...this.keys.cover, from }, request, clock.now() + this.quorum.silenceMs);
    for (
      let attempts = Math.ceil(this.patienceMs / this.quorum.silenceMs);
      attempts > 0 && this.isRunning;
      attempts--
    ) {
      const page = await inTurn(scan).catch(ignoreOperationError);
      if (page?.stores.length === stores.length && this.isRunning) return page;
    }
    if (this.isRunning) this.endWithPeers();
    else this.end();
    return undefined;
  }

  /** Returns whether the key may be live. */
  #recordScanned({ key, ballot, value, chosenBy, holders = chosenBy ?? this.quorum.stores }: ScannedKey): boolean {
    const { self, clock } = this.#options;
    this.compared++;
    const mayBeLive = value === undefined || !isTombstone(value);
    if (mayBeLive) this.#markUsed(key);
    if (value !== undefined && !hasLock(value)) {
      if (chosenBy !== undefined || !this.isSettled) this.#unsettled.report(key, ballot, holders, clock.now(), true);
      if (chosenBy !== undefined) this.#stalled.watch();
      return mayBeLive;
    }
    // Without its value, the local store does not count, because that value may be locked (L3).
    const peers = holders.filter((store) => store !== self);
    this.#unsettled.report(key, ballot, peers, clock.now(), true);
    this.#recordCached(key);
    this.#stalled.watch();
    return true;
  }

  #narrow(end: string): void {
    this.keys = this.keys.within({ from: "", end });
    for (const entry of this.#unsettled.values()) if (!this.keys.has(entry.key)) this.#unsettled.forget(entry);
  }

  /**
   * Fixes a view of the local store, and resolves with it if every store confirms that it had accepted nothing else by
   * then (L4). Call it after the scan, while all keys are settled. `onTick` is called about once per round trip.
   */
  async confirmView(onTick: () => void): Promise<View | undefined> {
    const { views, streams, clock } = this.#options;
    const { quorum } = this;
    const view = views.open(this.keys.within(this.#used));
    const attempt: Attempt = { number: streams.requestAcknowledgement(), isSpoiled: false };
    const untilMs = clock.now() + this.patienceMs;
    const findSilent = () => quorum.stores.filter((store) => !quorum.hasAcknowledged(store, attempt.number));
    this.#attempt = attempt;
    while (this.isRunning && !attempt.isSpoiled && findSilent().length > 0) {
      if (clock.now() >= untilMs) this.end(findSilent());
      else await this.#wakeup.wait(quorum.tripMs);
      onTick();
    }
    this.#attempt = undefined;
    if (this.isRunning && !attempt.isSpoiled) return view;
    view.release();
    return undefined;
  }

  /**
   * Resolves with a view of a state that all voters pass through after this call (L9), or with `followsScan`, after the
   * start of the scan that has just ended. `onTick` is called several times per round trip.
   */
  async findCommonView(followsScan: boolean, onTick: (needsGap: boolean) => void): Promise<View | undefined> {
    const { self, views, streams, clock, memory } = this.#options;
    const { quorum } = this;
    const [view, number, startedAtMs] = [views.open(this.keys), streams.requestAcknowledgement(), clock.now()];
    // The view has the batch that the local store is writing, which only an acknowledgement is sure to cover.
    const peers = followsScan ? quorum.stores.filter((store) => store !== self) : [];
    const scanned = new Map(peers.map((store) => [store, this.#lastBatchOf(store)]));
    const isRecent = (store: StoreId, batch: number): boolean =>
      quorum.hasAcknowledged(store, number) || batch > (scanned.get(store) ?? Infinity);
    const options = { self, stores: quorum.stores, memory, isRecent, isTrusted: quorum.isTrusted.bind(quorum) };
    const search = (this.#search = new CommonState(options, this.#unsettled.values()));
    while (this.isRunning && !search.isFound) {
      const waitedMs = clock.now() - startedAtMs;
      if (search.isRecent && (this.isSettled || waitedMs >= searchTrips * quorum.tripMs)) break;
      if (!search.isRecent && waitedMs >= this.patienceMs)
        this.end(quorum.stores.filter((store) => !quorum.hasAcknowledged(store, number)));
      else await this.#wakeup.wait(quorum.tripMs / 4);
      onTick(search.needsGap);
    }
    if (this.isRunning && search.isFound && !views.advance(view, search.localWrites.values())) this.endWithPeers();
    const isFound = this.isRunning && search.isFound;
    this.#endSearch();
    view.narrow(this.#used);
    if (!isFound) view.release();
    return isFound ? view : undefined;
  }

  #endSearch(): void {
    this.#search?.close();
    this.#search = undefined;
  }

  /**
   * Returns the last batch that a peer has called durable, or Infinity if that is unknown (R19). Its answers so far may
   * also show the batch that it was writing, but no later one.
   */
  #lastBatchOf(store: StoreId): number {
    const { host, peers } = this.#options;
    const sightings = host.seenBatchesOf(store);
    const isKnown = sightings.some(({ process, durable }) => process === peers.processOf(store) && durable > 0);
    return isKnown ? Math.max(...sightings.map(({ durable }) => durable)) : Infinity;
  }

  get #used(): KeyRange {
    return this.#firstUsed === undefined ? { from: "", end: "" } : { from: this.#firstUsed, end: undefined };
  }
}
