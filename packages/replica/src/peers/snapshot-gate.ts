import type { Configuration } from "@quorate/membership";
import { snapshotStoresOf, mayStartRounds } from "@quorate/membership/internal";
import { waitAmong } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { Gate } from "./phase.ts";
import type { Clock } from "../api/ports.ts";

/**
 * Blocks this node's rounds until it knows that all snapshotting stores have adopted the backup configuration (R25).
 */
export class SnapshotGate implements Gate {
  readonly #configuration: Configuration;
  readonly #clock: Pick<Clock, "now" | "after">;
  readonly #adopters: Set<StoreId>;
  readonly #waiting = new Set<() => void>();
  #isOpen = false;
  #isSuperseded = false;

  /** Starts blocking rounds in a backup configuration that `self` has already adopted. */
  constructor(configuration: Configuration, self: StoreId, clock: Pick<Clock, "now" | "after">) {
    this.#configuration = configuration;
    this.#clock = clock;
    this.#adopters = new Set([self]);
    this.recordAdoption(self);
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Records that a store has adopted the configuration, or a later one. */
  recordAdoption(store: StoreId): void {
    this.#adopters.add(store);
    if (mayStartRounds(this.#configuration, this.#adopters)) this.open();
  }

  /** Unblocks rounds, because another node knows that all snapshotting stores have adopted the configuration. */
  open(): void {
    this.#isOpen = true;
    this.#wakeWaiters();
  }

  /** Called when a later configuration is adopted. Waiting rounds must restart. */
  end(): void {
    this.#isSuperseded = true;
    this.#wakeWaiters();
  }

  async waitUntilOpen(untilMs: number): Promise<boolean> {
    if (!this.#isOpen && !this.#isSuperseded) {
      await waitAmong<void>(this.#clock, untilMs - this.#clock.now(), this.#waiting);
    }
    return this.#isOpen && !this.#isSuperseded;
  }

  /** The snapshotting stores that have not confirmed the adoption. */
  get missing(): readonly StoreId[] {
    return snapshotStoresOf(this.#configuration).filter((store) => !this.#adopters.has(store));
  }

  #wakeWaiters(): void {
    for (const wake of this.#waiting) wake();
  }
}
