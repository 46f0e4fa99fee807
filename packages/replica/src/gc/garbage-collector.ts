import type { NodeId } from "@quorate/membership";
import { suspendedIn } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import { TombstoneCollector, type TombstoneCollectorOptions } from "./collector.ts";
import type { IndexWindow, LocalIndex } from "../api/local-index.ts";
import { decodeBallot, replicaQueues } from "../indexing/items.ts";
import { PromiseSweep } from "./promise-sweep.ts";
import type { Placement } from "../api/placement.ts";
import type { CollectionStatus, ReplicaLimits } from "../api/replica.ts";
import { Tombstones } from "./tombstones.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface GarbageCollectorOptions
  extends Omit<TombstoneCollectorOptions, "tombstones" | "settleMs" | "onSkipped">,
    Pick<Dependencies, "self" | "host" | "store"> {
  readonly placement: Pick<Placement, "rankOf">;
  readonly limits: Pick<ReplicaLimits, "settleMs" | "roundMs">;
  readonly index: LocalIndex;
}

/** The number of round timeouts allowed for another member to collect a tombstone first: one per Paxos phase. */
const takeoverRounds = 2;

/** The extra round timeouts for which a promise without a value is kept, because its round may just be slow. */
const promiseRounds = 4;

/** A tombstone stays in the window for twice `settleMs`, so a window of the usual size would limit the rate. */
const windowFactor = 8;

/**
 * Garbage-collects deleted and absent keys (R14), which it finds in the index. Promises without a value are dropped
 * locally; tombstones are removed together with the other voters.
 */
export class GarbageCollector {
  readonly #options: GarbageCollectorOptions;
  readonly #tombstones: Tombstones;
  readonly #collector: TombstoneCollector;
  readonly #promises: PromiseSweep;
  readonly #window: IndexWindow;
  /** The index position of each key in the window. */
  readonly #positions = new Map<string, string>();
  readonly #unsubscribe: () => void;
  #collected = 0;

  constructor(options: GarbageCollectorOptions) {
    const { clock, currentConfiguration, host, limits, index } = options;
    const { settleMs, roundMs } = limits;
    this.#options = options;
    // A member's turn includes its wait before the removal, which the others do not see.
    const turnMs = settleMs + Math.max(settleMs, takeoverRounds * roundMs);
    this.#tombstones = new Tombstones({ settleMs, turnMs });
    const onSkipped = (key: string): void => {
      const position = this.#positions.get(key);
      if (position !== undefined) this.#window.postpone({ position }, turnMs);
    };
    this.#collector = new TombstoneCollector({ ...options, tombstones: this.#tombstones, settleMs, onSkipped });
    this.#promises = new PromiseSweep({
      clock,
      settleMs: settleMs + promiseRounds * roundMs,
      index,
      entriesMax: windowFactor * index.windowEntriesMax,
      mayDrop: () => options.store.room?.() !== "none",
      drop: (promises) => host.dropPromises(promises),
    });
    this.#window = index.openWindow({
      queue: replicaQueues.tombstones,
      entriesMax: windowFactor * index.windowEntriesMax,
      onEnter: ({ key, position, data }) => {
        this.#positions.set(key, position);
        this.#tombstones.track(key, decodeBallot(data), clock.now());
        this.#collector.startTimer();
      },
      onLeave: ({ key, position }) => {
        // A read may have found the key's next entry before the removal of this one was reported.
        if (this.#positions.get(key) !== position) return;
        this.#positions.delete(key);
        this.#tombstones.untrack(key, clock.now());
      },
    });
    this.#unsubscribe = currentConfiguration.onAdopted(() => this.#updateRanks());
    this.#updateRanks();
  }

  get status(): CollectionStatus {
    // A dismissed tombstone is stale, and waits for repair instead.
    const dismissed = this.#positions.size - this.#tombstones.size;
    const waiting = Math.max(0, this.#options.index.count(replicaQueues.tombstones) - dismissed);
    return { waiting, blockedBy: this.#findBlockingMembers(), collected: this.#collected };
  }

  /**
   * Returns the members that block the collection of waiting tombstones: a suspended voter (W6), or unresponsive
   * voters.
   */
  #findBlockingMembers(): readonly NodeId[] {
    const { configuration, role } = this.#options.currentConfiguration;
    if (role !== "voter" || configuration === undefined || this.#tombstones.size === 0) return [];
    const suspended = suspendedIn(configuration);
    return suspended === undefined ? this.#collector.blockedBy.map(({ node }) => node) : [suspended.node];
  }

  /** Returns the collection state of a deleted key. */
  collectionStateOf(key: string): "unseen" | "waiting" | "trying" {
    if (this.#tombstones.isTaken(key)) return "trying";
    return this.#tombstones.has(key) ? "waiting" : "unseen";
  }

  /** Called when the local store has durably removed a tombstone. */
  onCollected(): void {
    this.#collected++;
  }

  /** Called when a frame arrives from a store. */
  onFrameFrom(store: StoreId): void {
    this.#collector.onFrameFrom(store);
  }

  stop(): void {
    this.#unsubscribe();
    this.#window.close();
    this.#promises.stop();
    this.#collector.stop();
  }

  #updateRanks(): void {
    const { placement, clock } = this.#options;
    this.#tombstones.rank((key) => placement.rankOf(key) ?? 0, clock.now());
    this.#collector.restart();
  }
}
