import { Timer, waitForCallback } from "@quorate/primitives";
import { type Ballot, type StoreId, maxBallot, sameBallot, zeroBallot } from "@quorate/synod";
import type { ResponseBody } from "../api/frame.ts";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { Lock } from "../encoding/transaction-state.ts";
import type { Settler } from "../ranges/settler.ts";
import { storedTransactionState } from "../transactions/lock-resolver.ts";
import type { SubscribedQuorum } from "./subscribed-quorum.ts";
import type { UnsettledKey, UnsettledKeys } from "./unsettled-keys.ts";

export interface StalledKeysOptions
  extends Pick<Dependencies, "self" | "clock" | "exchange" | "limits" | "ignoreOperationError"> {
  readonly settler: Pick<Settler, "rewrite">;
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

type Observed = Extract<ResponseBody, { readonly kind: "observed" }>;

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
  #isWatching = false;
  #isStopped = false;

  constructor(options: StalledKeysOptions, owner: StalledKeysOwner) {
    this.#options = options;
    this.#owner = owner;
    this.#timer = new Timer(options.clock, () => this.#startDue());
  }

  /** Called when a key has become unsettled. */
  watch(): void {
    if (!this.#isWatching) this.#timer.start(this.#owner.quorum.tripMs);
    this.#isWatching = true;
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
    this.#isWatching = false;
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
    if (sameBallot(highest, zeroBallot)) return unsettled.forget(entry);
    const local = held.get(self) as Observed;
    // One by one, the last answers would make the key unsettled again after the first had settled it.
    const holders = [...held].flatMap(([store, { accepted }]) => (sameBallot(accepted, highest) ? [store] : []));
    onHeld(holders, key, highest, local.value);
    if (!this.#isCurrent(entry)) return;
    const lacking = [...held].flatMap(([store, { accepted }]) => (sameBallot(accepted, entry.ballot) ? [] : [store]));
    const lock = storedTransactionState(local)?.lock;
    if (lock !== undefined && lacking.length === 0) return await waitForUnlock(key, lock, clock.now() + timeoutMs);
    if (entry.rewrites >= rewritesMax) return onUnfit(lacking);
    await settler.rewrite(key, local.value?.length, () => {
      if (!this.#isCurrent(entry) || !this.#owner.isAwaited()) return undefined;
      this.#running.set(key, clock.now());
      // A quorum that finds the key absent writes nothing, so every other attempt waits for all members.
      return { needsAllMembers: entry.rewrites++ % 2 === 1 };
    });
  }

  /** Resolves with each store's ballot, and the local value. A store that does not answer in time is missing. */
  async #askQuorum({ key, ballot }: UnsettledKey): Promise<ReadonlyMap<StoreId, Observed>> {
    const { self, clock, exchange } = this.#options;
    const { members, asked, tripMs } = this.#owner.quorum;
    const held = new Map<StoreId, Observed>();
    const untilMs = clock.now() + this.#owner.patienceMs();
    for (let waitMs = 4 * tripMs; held.size < members.length && clock.now() < untilMs; waitMs *= 2) {
      if (this.#isStopped) break;
      const missing = members.filter(({ store }) => !held.has(store));
      await waitForCallback<void>(clock, Math.min(waitMs, untilMs - clock.now()), (finish) => {
        const onResponse = (store: StoreId, body: ResponseBody): void => {
          if (body.kind === "observed") held.set(store, body);
          if (body.kind === "confirmed") held.set(store, { kind: "observed", accepted: ballot, value: undefined });
          if (held.size === members.length) finish();
        };
        const cancels = missing.map((member) => {
          const request =
            member.store === self
              ? ({ kind: "read", key } as const)
              : ({ kind: "confirm", key, ballot, omitsValue: true } as const);
          return exchange.request([member], asked.context, request, onResponse);
        });
        return () => cancels.forEach((cancel) => cancel());
      });
    }
    return held;
  }
}
