import { backoffMs, sleep, waitForCallback } from "@quorate/primitives";
import { storesIn } from "@quorate/membership/internal";
import type { Ballot, StoreId } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { Wakeup } from "../watch/wakeup.ts";
import type { KeyRanges } from "../list/key-ranges.ts";
import { Comparison, type ComparisonOptions } from "./comparison.ts";
import { PauseRequest, type PauseRequestOptions } from "./pause-request.ts";
import { SubscribedQuorum, type SubscribedQuorumOptions, prefersAllVoters, tripMsTo } from "./subscribed-quorum.ts";
import type { View } from "./view.ts";

export interface ComparedRangeOptions
  extends Omit<ComparisonOptions, "peers">,
    SubscribedQuorumOptions,
    PauseRequestOptions,
    Pick<Dependencies, "onFatal"> {
  /** Whether a peer is believed to have all data, and space for more. */
  readonly isFit: (store: StoreId) => boolean;
  readonly estimateTailStart: (range: KeyRange, entriesMax: number) => Promise<string>;
}

/** The keys that a list needs. */
export interface Selection {
  readonly keys: KeyRanges;
  /** How many live keys suffice, or Infinity. */
  readonly wanted: number;
  /** Whether those are the last ones. */
  readonly reverse: boolean;
}

/** The state of the selected keys at a single point in time. Its receiver must release the view. */
export interface ConfirmedView {
  readonly view: View;
  /** Whether the view covers only the first keys of the selection. */
  readonly isPartial: boolean;
}

interface Waiter {
  readonly sinceMs: number;
  readonly resolve: (confirmed: ConfirmedView | undefined) => void;
}

/** After this many restarts without a view, a comparison no longer counts as advancing, so its lists time out. */
const restartsMax = 4;
const restartMsMin = 5;

/** After this many pauses that reached their limit, another quorum is tried. */
const failedPausesMax = 2;

/** The round trips for which a comparison is kept for the next list, and a better quorum is awaited. */
const lingerTrips = 4;

/** A comparison of distant voters takes longer to start again, and is kept for longer. */
const distantLingerMs = 10_000;

/** A comparison of the nearest quorum that has run for this many times its patience gives way to one of all voters. */
const retryAllFactor = 8;

/** Serves the lists of one selection: restarts their comparison when it ends, and pauses the writes if they must. */
export class ComparedRange {
  readonly selection: Selection;
  readonly #options: ComparedRangeOptions;
  readonly #wakeup: Wakeup;
  readonly #waiters = new Set<Waiter>();
  #comparison: Comparison | undefined;
  #unfit: readonly StoreId[] = [];
  #scannedAtMs: number | undefined;
  #keptUntilMs = 0;
  #lingersUntilMs = 0;
  #restarts = 0;
  #failedPauses = 0;
  /** When the work for the next view began, and when an earlier comparison last advanced it. */
  #startedAtMs: number;
  #advancedAtMs: number = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(options: ComparedRangeOptions, selection: Selection) {
    this.#options = options;
    this.selection = selection;
    this.#wakeup = new Wakeup(options.clock);
    this.#startedAtMs = options.clock.now();
  }

  /** The number of keys that the current scan has passed. */
  get compared(): number {
    return this.#comparison?.compared ?? 0;
  }

  /**
   * Whether a list that has waited since then should keep waiting: the scan has advanced meanwhile, or has taken longer
   * than the view has been missing since.
   */
  isPromising(sinceMs: number): boolean {
    const advancedAtMs = Math.max(
      this.#advancedAtMs,
      this.#restarts > restartsMax ? -Infinity : (this.#comparison?.advancedAtMs ?? -Infinity),
    );
    return advancedAtMs >= sinceMs || this.#options.clock.now() - advancedAtMs < advancedAtMs - this.#startedAtMs;
  }

  /** Whether it is kept only in case another list follows. */
  get isLingering(): boolean {
    return this.#waiters.size === 0 && this.#lingersUntilMs > this.#keptUntilMs;
  }

  /** Whether a single scan is unlikely to succeed now (L5). */
  get isBusy(): boolean {
    const comparison = this.#comparison;
    if (comparison === undefined || this.#scannedAtMs === undefined || !comparison.isSettled) return true;
    return this.#options.clock.now() - comparison.reportedAtMs < lingerTrips * comparison.quorum.tripMs;
  }

  /**
   * Resolves with a view that was fixed after this call. Resolves with undefined at the deadline, if `shouldLeave`
   * returns true at one of its checks every `checkMs`, or if the comparison is stopped.
   */
  async waitForView(deadline: number, checkMs: number, shouldLeave: () => boolean): Promise<ConfirmedView | undefined> {
    const { clock } = this.#options;
    return await waitForCallback<ConfirmedView | undefined>(clock, deadline - clock.now(), (resolve) => {
      const waiter = { sinceMs: clock.now(), resolve };
      const check = (): void => (shouldLeave() ? resolve(undefined) : void (cancel = clock.after(checkMs, check)));
      let cancel = clock.after(checkMs, check);
      this.#waiters.add(waiter);
      this.#wakeup.wake();
      return () => {
        cancel();
        this.#waiters.delete(waiter);
        const quorum = this.#comparison?.quorum;
        this.#lingersUntilMs =
          clock.now() + (quorum?.isComplete === true ? distantLingerMs : lingerTrips * (quorum?.tripMs ?? 0));
      };
    });
  }

  /** Keeps comparing without a waiting request, so that the next one need not start again. */
  keepFor(durationMs: number): void {
    this.#keptUntilMs = Math.max(this.#keptUntilMs, this.#options.clock.now() + durationMs);
  }

  onAccepted(store: StoreId, key: string, ballot: Ballot, value?: Uint8Array): void {
    this.#comparison?.onAccepted(store, key, ballot, value);
  }

  onReportedUpTo(store: StoreId, batch: number): void {
    this.#comparison?.onReportedUpTo(store, batch);
  }

  /** Called when a store has acknowledged a request, or a notification was missed. */
  wake(): void {
    this.#wakeup.wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.#comparison?.end();
    for (const { resolve } of this.#waiters) resolve(undefined);
    this.#wakeup.wake();
  }

  readonly #isWanted = (): boolean =>
    !this.#isStopped && (this.#waiters.size > 0 || this.#options.clock.now() < this.#endMs);

  get #endMs(): number {
    return Math.max(this.#keptUntilMs, this.#lingersUntilMs);
  }

  /** Compares until no list needs it, and then calls `onEnd` at once. The subscription must already cover the keys. */
  async run(onEnd: () => void): Promise<void> {
    const { clock, roundMs } = this.#options;
    try {
      while (this.#isWanted()) {
        await this.#compare();
        if (this.#isWanted()) await sleep(clock, backoffMs(restartMsMin, this.#restarts, roundMs));
      }
    } finally {
      onEnd();
    }
  }

  async #compare(): Promise<void> {
    const { keys, wanted, reverse } = this.selection;
    const compared = reverse && wanted < Infinity ? await this.#findTail() : keys;
    const quorum = await this.#subscribe();
    if (quorum === undefined) return;
    const owner = { wakeup: this.#wakeup, isAwaited: () => this.#waiters.size > 0 };
    const comparison = new Comparison(this.#options, quorum, compared, owner);
    this.#comparison = comparison;
    try {
      const early = [...this.#waiters];
      await comparison.scan(reverse ? Infinity : wanted, this.#isWanted);
      this.#scannedAtMs = this.#options.clock.now();
      await this.#serve(comparison, this.#scannedAtMs, early);
    } finally {
      comparison.end();
      if (this.#restarts++ <= restartsMax) this.#advancedAtMs = Math.max(this.#advancedAtMs, comparison.advancedAtMs);
      this.#unfit = comparison.unfit;
      [this.#comparison, this.#scannedAtMs] = [undefined, undefined];
    }
  }

  /** Stores scan only forwards, so the local store estimates where the last keys start. */
  async #findTail(): Promise<KeyRanges> {
    const { keys, wanted } = this.selection;
    const from = await this.#options.estimateTailStart(keys.cover, wanted);
    return from === keys.cover.from ? keys : keys.within({ from, end: undefined });
  }

  /** Resolves with a quorum that has acknowledged the subscription. The scan must not start earlier (L1). */
  async #subscribe(): Promise<SubscribedQuorum | undefined> {
    const { streams, clock, self, roundMs, currentConfiguration } = this.#options;
    const isFit = (store: StoreId) => store === self || (!this.#unfit.includes(store) && this.#options.isFit(store));
    const number = streams.requestAcknowledgement();
    for (let untilMs = Infinity; this.#isWanted();) {
      const quorum = SubscribedQuorum.choose(this.#options, number, isFit);
      const { members } = currentConfiguration.dataQuorumContext();
      if (quorum !== undefined) {
        const awaitsAll = prefersAllVoters(this.#options, isFit);
        const waitMs = awaitsAll ? tripMsTo(this.#options, storesIn(members)) : lingerTrips * quorum.tripMs;
        untilMs = Math.min(untilMs, clock.now() + waitMs);
        const runs = streams.runs(number);
        const isMissing = members.some(({ store }) => !runs.has(store) && isFit(store));
        const mayImprove = isMissing && (awaitsAll || !quorum.stores.every(isFit));
        if (!mayImprove || clock.now() >= untilMs) return quorum;
      }
      await this.#wakeup.wait(quorum === undefined ? roundMs : untilMs - clock.now());
    }
    return undefined;
  }

  /** Finds views for the waiting lists. `early` are those that were waiting when the scan began. */
  async #serve(comparison: Comparison, scannedAtMs: number, early: readonly Waiter[]): Promise<void> {
    const { clock, isFit } = this.#options;
    const { quorum, keys } = comparison;
    const onFailure = (): void => {
      const isPatient = clock.now() - scannedAtMs < comparison.patienceMs;
      if (++this.#failedPauses % failedPausesMax === 0 && !isPatient) comparison.endWithPeers();
    };
    const pause = new PauseRequest(this.#options, comparison, { failures: () => this.#failedPauses, onFailure });
    const updatePause = (needsGap = false): void => {
      const [oldest] = this.#waiters;
      pause.update(oldest && Math.max(oldest.sinceMs, scannedAtMs), needsGap);
    };
    let followsScan = quorum.isComplete && early.some((waiter) => this.#waiters.has(waiter));
    while (comparison.isRunning && this.#isWanted()) {
      if (this.#waiters.size === 0 || !(quorum.isComplete || comparison.isSettled)) {
        updatePause();
        await this.#wakeup.wait(this.#waiters.size > 0 ? quorum.tripMs : this.#endMs - clock.now());
        continue;
      }
      // A list that arrives from now on may follow a write that this view lacks (L4).
      const served = followsScan ? early : [...this.#waiters];
      const view = await (quorum.isComplete
        ? comparison.findCommonView(followsScan, updatePause)
        : comparison.confirmView(updatePause));
      followsScan = false;
      if (view === undefined) continue;
      pause.end();
      [this.#startedAtMs, this.#restarts, this.#failedPauses] = [clock.now(), 0, 0];
      const isPartial = keys !== this.selection.keys;
      for (const waiter of served) if (this.#waiters.has(waiter)) waiter.resolve({ view: view.retain(), isPartial });
      view.release();
      const mayChange = !quorum.isComplete && clock.now() - scannedAtMs > retryAllFactor * comparison.patienceMs;
      if (mayChange && prefersAllVoters(this.#options, isFit)) comparison.end();
    }
    pause.end();
  }
}
