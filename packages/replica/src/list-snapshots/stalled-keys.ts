import { Timer } from "@quorate/primitives";
import { type Ballot, type Observed, type StoreId, isZeroBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { Lock } from "../encoding/transaction-state.ts";
import { type FetchOptions, type Held, type Silence, askForBallot, holdersOf } from "../ranges/fetch.ts";
import type { Settler } from "../ranges/settler.ts";
import { storedTransactionState } from "../transactions/lock-resolver.ts";
import type { SubscribedQuorum } from "./subscribed-quorum.ts";
import type { UnsettledKey, UnsettledKeys } from "./unsettled-keys.ts";

export interface StalledKeysOptions
  extends Pick<Dependencies, "self" | "limits" | "ignoreOperationError">,
    FetchOptions {
  readonly settler: Pick<Settler, "copy" | "rewrite">;
  readonly waitForUnlock: (key: string, lock: Lock, deadline: number) => Promise<void>;
}

/** The comparison whose keys are watched. */
export interface StalledKeysOwner {
  readonly quorum: SubscribedQuorum;
  readonly unsettled: UnsettledKeys;
  /** Whether a request waits for a view. Otherwise the list may be abandoned, and its values are left to repair. */
  readonly isAwaited: () => boolean;
  /** How long a store may take to answer. */
  readonly patienceMs: () => number;
  /** These stores hold this ballot. `value` is that of the local store. */
  readonly onHeld: (stores: readonly StoreId[], key: string, ballot: Ballot, value: Uint8Array | undefined) => void;
  /** Called after each attempt to settle a key. */
  readonly onAttempted: (entry: UnsettledKey) => void;
  /** These stores do not answer, or do not accept the rewritten values. */
  readonly onUnfit: (stores: readonly StoreId[]) => void;
}

const concurrentMax = 64;
const rewritesMax = 4;
const timeoutMs = 5_000;

/** Settles the keys that stay unsettled for longer than a write is in flight (L2, L3). */
export class StalledKeys {
  readonly #options: StalledKeysOptions;
  readonly #owner: StalledKeysOwner;
  readonly #timer: Timer;
  /** The keys that are being settled, and since when each waits for its stores. Infinity while it waits for anything else. */
  readonly #running = new Map<string, number>();
  #isStopped = false;

  constructor(options: StalledKeysOptions, owner: StalledKeysOwner) {
    this.#options = options;
    this.#owner = owner;
    this.#timer = new Timer(options.clock, () => this.#startDue());
  }

  /** Called when a key has become unsettled. */
  watch(): void {
    this.#timer.start(this.#owner.quorum.tripMs);
  }

  /** Whether a key has waited this long for its stores, usually because one is down or a message was lost. */
  isStuckFor(durationMs: number): boolean {
    const beforeMs = this.#options.clock.now() - durationMs;
    const { unsettled } = this.#owner;
    return this.#running.entries().some(([key, sinceMs]) => sinceMs < beforeMs && unsettled.get(key) !== undefined);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer.stop();
  }

  #isCurrent(entry: UnsettledKey): boolean {
    return !this.#isStopped && this.#owner.unsettled.get(entry.key) === entry;
  }

  #startDue(): void {
    const { clock, limits, ignoreOperationError } = this.#options;
    const { quorum, unsettled, isAwaited, onAttempted } = this.#owner;
    const [dueMs, runningMax] = [clock.now() - quorum.tripMs, unsizedReadsMax(limits, concurrentMax)];
    for (const entry of unsettled.values()) {
      if (entry.sinceMs > dueMs || this.#running.size >= runningMax || !isAwaited()) break;
      if (this.#running.has(entry.key)) continue;
      this.#running.set(entry.key, clock.now());
      void this.#settle(entry)
        .catch(ignoreOperationError)
        .then(() => {
          this.#running.delete(entry.key);
          onAttempted(entry);
          // A backlog continues at once. A key that is still unsettled waits, so that a failure cannot spin.
          if (!this.#isStopped && unsettled.get(entry.key) === undefined) this.#timer.fireBy(clock.now());
        });
    }
    if (unsettled.size > 0) this.watch();
  }

  /**
   * Asks the stores first. That gives an accept time to arrive, whereas a round would take its writer's promise, and it
   * settles a key whose reports were merely repeated or reordered.
   */
  async #settle(entry: UnsettledKey): Promise<void> {
    const { self, clock, settler, waitForUnlock } = this.#options;
    const { quorum, unsettled, onHeld, onUnfit } = this.#owner;
    const { key } = entry;
    const held = await this.#askQuorum(entry);
    // The answers may be older than the reports that have settled or replaced the entry.
    if (held.size === quorum.stores.length && !this.#isCurrent(entry)) return;
    this.#running.set(key, Number.POSITIVE_INFINITY);
    if (this.#isStopped) return;
    if (held.size < quorum.stores.length) return onUnfit(quorum.stores.filter((store) => !held.has(store)));
    const highest = held
      .values()
      .map(({ accepted }) => accepted)
      .reduce(maxBallot);
    // Garbage collection has removed the tombstone, which no store reports (R14).
    if (isZeroBallot(highest)) return unsettled.forget(entry);
    const local = held.get(self) as Observed;
    // One by one, the last answers would make the key unsettled again after the first had settled it.
    const holders = holdersOf(held, highest);
    onHeld(holders, key, highest, local.value);
    if (!this.#isCurrent(entry)) return;
    const lacking = quorum.stores.filter((store) => !holdersOf(held, entry.ballot).includes(store));
    const lock = storedTransactionState(local)?.lock;
    if (lock !== undefined && lacking.length === 0) return await waitForUnlock(key, lock, clock.now() + timeoutMs);
    if (entry.rewrites >= rewritesMax) return onUnfit(lacking);
    const begin = (): boolean => {
      const isWanted = this.#isCurrent(entry) && this.#owner.isAwaited();
      this.#running.set(key, isWanted ? clock.now() : Number.POSITIVE_INFINITY);
      return isWanted;
    };
    const missing = { key, ballot: highest, isAbsent: local.value === undefined, valueBytes: local.value?.length };
    if (!holders.includes(self) && (await settler.copy(missing, holders, begin))) return;
    this.#running.set(key, Number.POSITIVE_INFINITY);
    const isAbsentSomewhere = holdersOf(held, zeroBallot).length > 0;
    // A quorum that finds the key absent writes nothing, so every other attempt waits for all members.
    await settler.rewrite(key, missing.valueBytes, () =>
      begin() ? { needsAllMembers: entry.rewrites++ % 2 === 0, isAbsentSomewhere } : undefined,
    );
  }

  /** A store that does not answer in time is missing from the result. */
  #askQuorum(entry: UnsettledKey): Promise<Held> {
    const { clock } = this.#options;
    const { members, asked, tripMs } = this.#owner.quorum;
    const { patienceMs } = this.#owner;
    const untilMs = clock.now() + patienceMs();
    const extend = ({ waits }: Pick<Silence, "waits">): number | undefined =>
      clock.now() < untilMs && !this.#isStopped ? Math.min(4 * tripMs * 2 ** waits, untilMs - clock.now()) : undefined;
    return askForBallot(this.#options, asked.context, members, entry, { waitMs: extend({ waits: 0 }) ?? 0, extend });
  }
}
