import { type NodeId, suspendedIn } from "@quorate/membership";
import type { Ballot, Register, StoreId } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { Collector, type CollectorOptions } from "./collector.ts";
import { isTombstone } from "../content/envelope.ts";
import { isReserved } from "../content/keys.ts";
import type { AcceptorStore } from "../api/ports.ts";
import { PromiseSweep } from "./promise-sweep.ts";
import { rendezvous } from "./rendezvous.ts";
import type { CollectionStatus, ReplicaLimits } from "../api/replica.ts";
import { StoreScan } from "./store-scan.ts";
import { Tombstones } from "./tombstones.ts";

export interface CollectionOptions extends Omit<CollectorOptions, "tombstones" | "settleMs" | "onBroken"> {
  readonly self: StoreId;
  readonly host: AcceptorHost;
  readonly store: AcceptorStore;
  readonly limits: Pick<ReplicaLimits, "settleMs" | "roundMs" | "pageEntriesMax" | "pageBytesMax">;
  readonly onFatal: (error: Error) => void;
  /** Called for each register that a scan of the store finds, except reserved ones. */
  readonly onFound: (key: string, register: Register) => void;
}

/** The number of round timeouts allowed for another member's attempt: one per phase. */
const turnRounds = 2;

/** The extra round timeouts for which a promise without a value is kept, because its round may just be slow. */
const promiseRounds = 4;

/** The maximum number of tombstones, and of promises without a value, that are tracked. Later scans find the rest. */
const knownMax = 65_536;

/**
 * Garbage-collects deleted and absent keys (R14). It tracks them as they are written, and scans the store for older
 * ones. Promises without a value are dropped locally; tombstones are removed together with the other voters.
 */
export class Collection {
  readonly #options: CollectionOptions;
  readonly #tombstones: Tombstones;
  readonly #collector: Collector;
  readonly #promises: PromiseSweep;
  readonly #scan: StoreScan;
  readonly #endListening: () => void;
  #collected = 0;

  constructor(options: CollectionOptions) {
    const { clock, inForce, host, limits } = options;
    const { settleMs, roundMs } = limits;
    const onFatal = (error: unknown) => options.onFatal(error instanceof Error ? error : new Error(String(error)));
    this.#options = options;
    this.#tombstones = new Tombstones({ max: knownMax, settleMs, turnMs: Math.max(settleMs, turnRounds * roundMs) });
    this.#collector = new Collector({
      ...options,
      tombstones: this.#tombstones,
      settleMs,
      onBroken: onFatal,
    });
    this.#promises = new PromiseSweep({
      clock,
      settleMs: settleMs + promiseRounds * roundMs,
      max: knownMax,
      mayDrop: () => options.store.room?.() !== "none",
      drop: (promises) => host.dropPromises(promises),
    });
    this.#scan = new StoreScan({
      ...limits,
      store: options.store,
      clock,
      hasRoom: () => Math.max(this.#tombstones.size, this.#promises.size) < knownMax / 2,
      onFound: (key, register) => this.#found(key, register),
      onFatal,
    });
    this.#endListening = inForce.onAdopted(() => this.#rank());
    this.#rank();
    this.#scan.begin(settleMs);
  }

  get status(): CollectionStatus {
    return {
      waiting: this.#tombstones.size,
      blockedBy: this.#blockedBy(),
      collected: this.#collected,
    };
  }

  /**
   * Returns the members that block the collection of waiting tombstones: a suspended voter (W6), or unresponsive
   * voters.
   */
  #blockedBy(): readonly NodeId[] {
    const { configuration, role } = this.#options.inForce;
    if (role !== "voter" || configuration === undefined || this.#tombstones.size === 0) return [];
    const suspended = suspendedIn(configuration);
    return suspended === undefined ? this.#collector.blockedBy.map(({ node }) => node) : [suspended.node];
  }

  /** Returns the collection state of a deleted key. */
  stateOf(key: string): "unseen" | "waiting" | "trying" {
    if (this.#tombstones.holds(key)) return "trying";
    return this.#tombstones.has(key) ? "waiting" : "unseen";
  }

  /** Called when the local store has durably written or removed a register. */
  written(key: string, register: Register | undefined): void {
    this.#scan.written(key);
    if (register === undefined) {
      const wasDeleted = this.#tombstones.forget(key, this.#options.clock.now());
      if (!this.#promises.forget(key) || wasDeleted) this.#collected++;
      return;
    }
    const { value, accepted, promised } = register;
    if (value === undefined) return this.#room(this.#promises.note(key, promised));
    this.#promises.forget(key);
    if (isTombstone(value)) this.#tombstone(key, accepted);
    else this.#tombstones.forget(key, this.#options.clock.now());
  }

  /** Called when a frame arrives from a store. */
  hears(store: StoreId): void {
    this.#collector.hears(store);
  }

  stop(): void {
    this.#endListening();
    this.#scan.stop();
    this.#promises.stop();
    this.#collector.stop();
  }

  #found(key: string, register: Register): void {
    if (isReserved(key)) return;
    this.#options.onFound(key, register);
    const { value, accepted, promised } = register;
    if (this.#tombstones.has(key) || this.#promises.has(key)) return;
    if (value === undefined) this.#room(this.#promises.note(key, promised));
    else if (isTombstone(value)) this.#tombstone(key, accepted);
  }

  #tombstone(key: string, accepted: Ballot): void {
    this.#room(this.#tombstones.note(key, accepted, this.#options.clock.now()));
    this.#collector.wake();
  }

  /** If a key could not be tracked, schedules another scan to find it later. */
  #room(hadRoom: boolean): void {
    if (!hadRoom) this.#scan.begin(this.#options.limits.settleMs);
  }

  #rank(): void {
    const { inForce, self, clock } = this.#options;
    const stores = inForce.unanimousElectorate()?.members.map(({ store }) => store) ?? [];
    this.#tombstones.rank(rendezvous(stores, self), clock.now());
    this.#collector.restart();
  }
}
