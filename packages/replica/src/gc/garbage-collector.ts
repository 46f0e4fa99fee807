import { type NodeId, suspendedIn } from "@quorate/membership";
import type { Ballot, Register, StoreId } from "@quorate/synod";
import { TombstoneCollector, type TombstoneCollectorOptions } from "./collector.ts";
import { isTombstone } from "../encoding/envelope.ts";
import { isReserved } from "../encoding/keys.ts";
import { PromiseSweep } from "./promise-sweep.ts";
import type { Placement } from "../api/placement.ts";
import type { CollectionStatus, ReplicaLimits } from "../api/replica.ts";
import { StoreScan } from "./store-scan.ts";
import { Tombstones } from "./tombstones.ts";
import type { Dependencies } from "../membership/dependencies.ts";

export interface GarbageCollectorOptions
  extends Omit<TombstoneCollectorOptions, "tombstones" | "settleMs">,
    Pick<Dependencies, "self" | "host" | "store"> {
  readonly placement: Pick<Placement, "rankOf">;
  readonly limits: Pick<ReplicaLimits, "settleMs" | "roundMs" | "pageEntriesMax" | "pageBytesMax">;
  /** Called for each register that a scan of the store finds, except reserved ones. */
  readonly onFound: (key: string, register: Register) => void;
}

/** The number of round timeouts allowed for another member to collect a tombstone first: one per Paxos phase. */
const takeoverRounds = 2;

/** The extra round timeouts for which a promise without a value is kept, because its round may just be slow. */
const promiseRounds = 4;

/** The maximum number of tombstones, and of promises without a value, that are tracked. Later scans find the rest. */
const trackedMax = 65_536;

/**
 * Garbage-collects deleted and absent keys (R14). It tracks them as they are written, and scans the store for older
 * ones. Promises without a value are dropped locally; tombstones are removed together with the other voters.
 */
export class GarbageCollector {
  readonly #options: GarbageCollectorOptions;
  readonly #tombstones: Tombstones;
  readonly #collector: TombstoneCollector;
  readonly #promises: PromiseSweep;
  readonly #scan: StoreScan;
  readonly #unsubscribe: () => void;
  #collected = 0;

  constructor(options: GarbageCollectorOptions) {
    const { clock, currentConfiguration, host, limits } = options;
    const { settleMs, roundMs } = limits;
    this.#options = options;
    const turnMs = Math.max(settleMs, takeoverRounds * roundMs);
    this.#tombstones = new Tombstones({ max: trackedMax, settleMs, turnMs });
    this.#collector = new TombstoneCollector({ ...options, tombstones: this.#tombstones, settleMs });
    this.#promises = new PromiseSweep({
      clock,
      settleMs: settleMs + promiseRounds * roundMs,
      max: trackedMax,
      mayDrop: () => options.store.room?.() !== "none",
      drop: (promises) => host.dropPromises(promises),
    });
    this.#scan = new StoreScan({
      ...limits,
      ...options,
      hasCapacity: () => Math.max(this.#tombstones.size, this.#promises.size) < trackedMax / 2,
      onFound: (key, register) => this.#onScanned(key, register),
    });
    this.#unsubscribe = currentConfiguration.onAdopted(() => this.#updateRanks());
    this.#updateRanks();
    this.#scan.begin(settleMs);
  }

  get status(): CollectionStatus {
    return { waiting: this.#tombstones.size, blockedBy: this.#findBlockingMembers(), collected: this.#collected };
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

  /** Called when the local store has durably written or removed a register. */
  onWritten(key: string, register: Register | undefined): void {
    this.#scan.onWritten(key);
    if (register === undefined) {
      const wasDeleted = this.#tombstones.untrack(key, this.#options.clock.now());
      if (!this.#promises.untrack(key) || wasDeleted) this.#collected++;
      return;
    }
    const { value, accepted, promised } = register;
    if (value === undefined) return this.#rescanIfUntracked(this.#promises.track(key, promised));
    this.#promises.untrack(key);
    if (isTombstone(value)) this.#trackTombstone(key, accepted);
    else this.#tombstones.untrack(key, this.#options.clock.now());
  }

  /** Called when a frame arrives from a store. */
  onFrameFrom(store: StoreId): void {
    this.#collector.onFrameFrom(store);
  }

  stop(): void {
    this.#unsubscribe();
    this.#scan.stop();
    this.#promises.stop();
    this.#collector.stop();
  }

  #onScanned(key: string, register: Register): void {
    if (isReserved(key)) return;
    this.#options.onFound(key, register);
    const { value, accepted, promised } = register;
    if (this.#tombstones.has(key) || this.#promises.has(key)) return;
    if (value === undefined) this.#rescanIfUntracked(this.#promises.track(key, promised));
    else if (isTombstone(value)) this.#trackTombstone(key, accepted);
  }

  #trackTombstone(key: string, accepted: Ballot): void {
    this.#rescanIfUntracked(this.#tombstones.track(key, accepted, this.#options.clock.now()));
    this.#collector.startTimer();
  }

  /** If a key could not be tracked, schedules another scan to find it later. */
  #rescanIfUntracked(isTracked: boolean): void {
    if (!isTracked) this.#scan.begin(this.#options.limits.settleMs);
  }

  #updateRanks(): void {
    const { placement, clock } = this.#options;
    this.#tombstones.rank((key) => placement.rankOf(key) ?? 0, clock.now());
    this.#collector.restart();
  }
}
