import type { Ballot } from "@quorate/synod";
import type { IndexWindow, LocalIndex } from "../api/local-index.ts";
import type { Clock } from "../api/ports.ts";
import { decodeBallot, replicaQueues } from "../indexing/items.ts";

export interface PromiseSweepOptions {
  readonly clock: Clock;
  readonly settleMs: number;
  readonly index: Pick<LocalIndex, "openWindow">;
  readonly entriesMax: number;
  /** Whether the disk has space for a write. */
  readonly mayDrop: () => boolean;
  readonly drop: (promises: ReadonlyMap<string, Ballot>) => Promise<void>;
}

/** The maximum number of promises dropped in one batch. */
const batchMax = 1024;

/**
 * Drops the registers that still hold only a promise after `settleMs`, so that absent keys use no space (R14). No other
 * store is involved, because the store's minimum promise for absent keys replaces the dropped promises.
 */
export class PromiseSweep {
  readonly #options: PromiseSweepOptions;
  readonly #window: IndexWindow;
  /** The promises in the window, oldest first. */
  readonly #tracked = new Map<string, { readonly promised: Ballot; readonly sinceMs: number }>();
  #cancelTick: (() => void) | undefined;
  #stopped = false;

  constructor(options: PromiseSweepOptions) {
    this.#options = options;
    this.#window = options.index.openWindow({
      queue: replicaQueues.promises,
      entriesMax: options.entriesMax,
      onEnter: ({ key, data }) => {
        this.#tracked.delete(key);
        this.#tracked.set(key, { promised: decodeBallot(data), sinceMs: options.clock.now() });
        this.#scheduleSweep();
      },
      onLeave: ({ key }) => this.#tracked.delete(key),
    });
  }

  stop(): void {
    this.#window.close();
    this.#stopped = true;
    this.#cancelTick?.();
  }

  #scheduleSweep(): void {
    if (this.#cancelTick !== undefined || this.#stopped) return;
    const { clock, settleMs } = this.#options;
    this.#cancelTick = clock.after(Math.max(1, settleMs / 2), () => {
      void this.#dropExpiredPromises().then(() => {
        this.#cancelTick = undefined;
        if (this.#tracked.size > 0) this.#scheduleSweep();
      });
    });
  }

  async #dropExpiredPromises(): Promise<void> {
    while (!this.#stopped) {
      const expired = this.#findExpiredPromises();
      if (expired.size === 0) return;
      // A failure means that the acceptor has stopped. It reports the reason itself, so the sweep just stops too.
      await this.#options.drop(expired).catch(() => this.stop());
      // Promises that changed meanwhile were tracked again with a later time, so they stay.
      for (const [key, promised] of expired)
        if (this.#tracked.get(key)?.promised === promised) this.#tracked.delete(key);
    }
  }

  #findExpiredPromises(): ReadonlyMap<string, Ballot> {
    const { clock, settleMs, mayDrop } = this.#options;
    const expired = new Map<string, Ballot>();
    if (!mayDrop()) return expired;
    for (const [key, { promised, sinceMs }] of this.#tracked) {
      if (sinceMs + settleMs > clock.now() || expired.size >= batchMax) break;
      expired.set(key, promised);
    }
    return expired;
  }
}
