import type { Member } from "@quorate/membership";
import { Timer, keyWeight } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import { isTombstone } from "../encoding/envelope.ts";
import type { Proposer } from "../proposer/proposer.ts";
import type { RewriteOutcome, Round } from "../proposer/rewrite.ts";
import type { Pauses } from "../list-snapshots/pauses.ts";
import type { Tombstone, Tombstones } from "./tombstones.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface TombstoneCollectorOptions
  extends Pick<Dependencies, "clock" | "currentConfiguration" | "phases" | "onFatal"> {
  readonly proposer: Pick<Proposer, "rewrite">;
  readonly tombstones: Tombstones;
  readonly pauses: Pick<Pauses, "wait">;
  readonly settleMs: number;
  /** Called when a tombstone cannot be collected for a reason that concerns only its key. */
  readonly onSkipped: (key: string) => void;
}

/** The most keys in each of the two steps of R14 at a time. In a page, a long key counts as several. */
const keysMax = 128;

/** The maximum number of times that a removal request is sent while responses are missing. */
const removeAttemptsMax = 3;

/** The bounds of the backoff while a member does not answer. */
const probeMsMin = 250;
const probeMsMax = 5_000;

/** A tombstone that all members have, and that is removed once `settleMs` has passed. */
interface PendingRemoval extends Round {
  readonly tombstone: Tombstone;
  readonly removeAtMs: number;
}

/** The members that block collection, and the backoff state. */
interface Blockage {
  readonly by: ReadonlyMap<StoreId, Member>;
  readonly probeMs: number;
  probeAtMs: number;
}

/**
 * Collects the tombstones that are due (R14), a page at a time: ensures that all members have them, waits for
 * `settleMs`, and asks the members to remove them. While a member is unreachable, only one key is tried at a time, with
 * exponential backoff.
 */
export class TombstoneCollector {
  readonly #options: TombstoneCollectorOptions;
  readonly #pendingRemovals = new Map<string, PendingRemoval>();
  #blockage: Blockage | undefined;
  #isSettling = false;
  #removing = 0;
  readonly #timer: Timer;
  #stopped = false;

  constructor(options: TombstoneCollectorOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, () => {
      this.#startDueWork();
      if (options.tombstones.size > 0 || this.#pendingRemovals.size > 0) this.startTimer();
    });
  }

  /** The members that did not answer the last attempt, while any tombstone is waiting. */
  get blockedBy(): readonly Member[] {
    return this.#options.tombstones.size === 0 ? [] : [...(this.#blockage?.by.values() ?? [])];
  }

  /** Starts the timer that checks for due tombstones, unless it is running. */
  startTimer(): void {
    this.#timer.start(Math.max(1, this.#options.settleMs / 8));
  }

  /** Called when a frame arrives from a store. If that store blocks collection, the next attempt comes sooner. */
  onFrameFrom(store: StoreId): void {
    const blockage = this.#blockage;
    if (blockage?.by.has(store) !== true) return;
    // Keep a minimum delay, because a member may be up and still not answer collection requests.
    const soonMs = Math.max(probeMsMin, blockage.probeMs / 4);
    blockage.probeAtMs = Math.min(blockage.probeAtMs, this.#options.clock.now() + soonMs);
  }

  /** Restarts after a configuration change, because all current members must confirm each tombstone again. */
  restart(): void {
    const { clock, tombstones } = this.#options;
    this.#blockage = undefined;
    this.#requeuePendingRemovals(clock.now());
    if (tombstones.size > 0) this.startTimer();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer.stop();
  }

  #startDueWork(): void {
    if (this.#stopped) return;
    this.#startDueRemovals();
    // Collection pauses in a joint configuration (R14), while a voter is suspended (W6), and if this store is not a voter.
    if (this.#options.currentConfiguration.unanimousQuorumContext() === undefined) return;
    const page = this.#isSettling ? [] : this.#takePage();
    if (page.length > 0) this.#settlePage(page).catch(this.#options.onFatal);
  }

  #takePage(): readonly Tombstone[] {
    const nowMs = this.#options.clock.now();
    const weightMax = this.#blockage === undefined ? keysMax : Number(nowMs >= this.#blockage.probeAtMs);
    const page: Tombstone[] = [];
    for (let weight = 0; weight < weightMax;) {
      const tombstone = this.#options.tombstones.takeDue(nowMs);
      if (tombstone === undefined) break;
      page.push(tombstone);
      weight += keyWeight(tombstone.key);
    }
    return page;
  }

  async #settlePage(page: readonly Tombstone[]): Promise<void> {
    const { currentConfiguration, pauses, proposer } = this.#options;
    const keys = page.map(({ key }) => key);
    this.#isSettling = true;
    // Accepting a tombstone again would keep a list waiting like any other write (L6).
    await pauses.wait(keys);
    const { configuration } = currentConfiguration.context();
    const wasBlocked = this.#blockage !== undefined;
    const outcomes = await proposer.rewrite(keys, { needsAllMembers: true, isWanted: isTombstone });
    this.#isSettling = false;
    if (this.#stopped) return;
    // If the configuration changed during the attempt, missing replies do not mean that members are down.
    const hasConfigurationChanged = currentConfiguration.context().configuration !== configuration;
    for (const [index, outcome] of outcomes.entries()) {
      const isStale = hasConfigurationChanged && outcome.kind === "blocked";
      this.#handleOutcome(page[index] as Tombstone, isStale ? { kind: "suspended" } : outcome, wasBlocked);
    }
    this.#startDueWork();
  }

  #handleOutcome(tombstone: Tombstone, outcome: RewriteOutcome, wasBlocked: boolean): void {
    const { tombstones, clock, settleMs } = this.#options;
    const nowMs = clock.now();
    switch (outcome.kind) {
      case "rewritten":
        if (this.#blockage !== undefined) tombstones.restartWaits(nowMs);
        this.#blockage = undefined;
        // Wait for `settleMs` again, so that in-doubt operations are resolved before the store's minimum promise for
        // absent keys rises above their ballots (R17). Safety does not depend on this wait.
        this.#pendingRemovals.set(tombstone.key, { ...outcome, tombstone, removeAtMs: nowMs + settleMs });
        return;
      case "skipped":
        tombstones.dismiss(tombstone, nowMs);
        return this.#options.onSkipped(tombstone.key);
      case "unfinished":
      case "contested":
        tombstones.release(tombstone, nowMs);
        return this.#options.onSkipped(tombstone.key);
      case "blocked":
        this.#recordBlockingMembers(outcome.by, wasBlocked, nowMs);
        return tombstones.release(tombstone, tombstone.sinceMs);
      case "suspended":
        return tombstones.release(tombstone, tombstone.sinceMs);
    }
  }

  #requeuePendingRemovals(nowMs: number): void {
    for (const { tombstone } of this.#pendingRemovals.values()) this.#options.tombstones.release(tombstone, nowMs);
    this.#pendingRemovals.clear();
  }

  #recordBlockingMembers(by: readonly Member[], wasBlocked: boolean, nowMs: number): void {
    // The keys of one page double the backoff only once.
    const before = this.#blockage?.probeMs ?? probeMsMin / 2;
    const probeMs = wasBlocked || this.#blockage === undefined ? Math.min(probeMsMax, 2 * before) : before;
    // Postpone the pending removals: if a key were removed everywhere except on the unreachable member, the others
    // would have to accept its tombstone again.
    this.#requeuePendingRemovals(nowMs);
    this.#blockage = { by: new Map(by.map((member) => [member.store, member])), probeMs, probeAtMs: nowMs + probeMs };
  }

  #startDueRemovals(): void {
    const nowMs = this.#options.clock.now();
    for (const removal of this.#pendingRemovals.values()) {
      if (this.#removing >= keysMax || removal.removeAtMs > nowMs) return;
      this.#pendingRemovals.delete(removal.tombstone.key);
      this.#removing++;
      this.#remove(removal, removeAttemptsMax);
    }
  }

  /**
   * Asks all members to remove the tombstone (R14, step b). Members that miss the request collect it later by
   * themselves.
   */
  #remove(removal: PendingRemoval, attempts: number): void {
    const { phases, currentConfiguration, tombstones, clock } = this.#options;
    const { tombstone, ballot, quorumContext } = removal;
    if (this.#stopped) return;
    if (attempts > 0 && currentConfiguration.context().configuration === quorumContext.context.configuration) {
      return phases.collect(quorumContext, tombstone.key, ballot, ({ kind }) =>
        this.#remove(removal, kind === "late" ? attempts - 1 : 0),
      );
    }
    tombstones.release(tombstone, clock.now());
    // The next removals start together, so that they share a phase.
    if (--this.#removing === 0) clock.defer(() => this.#startDueRemovals());
  }
}
